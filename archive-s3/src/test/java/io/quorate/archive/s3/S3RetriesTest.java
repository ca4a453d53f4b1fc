package io.quorate.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.s3.ScriptedAws.Exchange;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.exception.SdkException;

/** Requests against a server that fails for a while, or permanently. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3RetriesTest {
    private static final Bytes CONTENT = Bytes.utf8("content");
    private static final Duration SHORT_WINDOW = Duration.ofSeconds(5);

    private final AtomicInteger requests = new AtomicInteger();
    private ScriptedAws server;

    private S3Access serve(ScriptedAws.Script script) throws IOException {
        server = new ScriptedAws(script);
        return new S3Access(
                Optional.of(server.endpoint()), "us-east-1", Optional.of(new S3Access.Credentials("user", "secret")));
    }

    private S3ArchiveStore store(ScriptedAws.Script script) throws IOException {
        return new S3ArchiveStore("s3://bucket/p", serve(script), bytes -> Duration.ofMinutes(1), SHORT_WINDOW);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private static String replyTo(Exchange exchange) {
        if (exchange.line().contains("list-type")) {
            return "<ListBucketResult><Contents><Key>p/a</Key></Contents></ListBucketResult>";
        }
        return exchange.is("GET") ? CONTENT.utf8() : "";
    }

    private static int attemptsOfFailed(S3ArchiveStore store) {
        try {
            throw new AssertionError("listed " + store.list(""));
        } catch (IOException e) {
            return ((SdkException) e.getCause()).numAttempts();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "503, SlowDown",
        "500, InternalError",
        "502, BadGateway",
        "429, TooManyRequests",
        "400, RequestTimeout",
        "408, Timeout",
        "0, hang up",
        "0, cut the body"
    })
    void eachKindOfRequestOutlastsAPassingFailure(int status, String failure) throws IOException {
        int attempts = S3Retries.MIN_ATTEMPTS + 2;
        S3ArchiveStore store = store(exchange -> {
            exchange.body();
            String reply = replyTo(exchange);
            if (requests.incrementAndGet() % attempts == 0) {
                exchange.answer(200, reply);
            } else if (status > 0) {
                exchange.fail(status, failure, failure);
            } else {
                if (failure.equals("cut the body") && !reply.isEmpty()) {
                    exchange.write("HTTP/1.1 200 OK\r\nContent-Length: " + reply.length() + "\r\n\r\n"
                            + reply.substring(0, reply.length() / 2));
                }
                exchange.socket().close();
            }
        });
        assertThat(store.putIfAbsent("a", CONTENT)).isTrue();
        assertThat(store.list("")).isEqualTo(List.of("a"));
        assertThat(store.get("a")).isEqualTo(CONTENT);
        store.delete("a");
        assertThat(requests).hasValue(4 * attempts);
    }

    @Test
    void theDefaultsOutlastTenSecondsOfThrottling() throws IOException {
        long[] end = new long[1];
        S3Access access = serve(exchange -> {
            exchange.body();
            if (requests.incrementAndGet() == 1) {
                end[0] = System.nanoTime() + Duration.ofSeconds(10).toNanos();
            }
            if (System.nanoTime() - end[0] < 0) {
                exchange.fail(503, "SlowDown", "Reduce your request rate");
            } else {
                exchange.answer(200, "");
            }
        });
        assertThat(S3ArchiveStore.at("s3://bucket/p", access).putIfAbsent("a", CONTENT))
                .isTrue();
    }

    @Test
    void lastingThrottlingEndsWithItsReason() throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.fail(503, "SlowDown", "Reduce your request rate"));
        assertThatThrownBy(() -> store.get("a")).isInstanceOf(IOException.class).hasMessageContaining("SlowDown");
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidAccessKeyId", "403, SignatureDoesNotMatch", "404, NoSuchBucket", "501, NotImplemented"})
    void aRefusalIsNotRetried(int status, String code) throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.fail(status, code, "No"));
        assertThatThrownBy(() -> store.list("")).hasMessageContaining(code);
        assertThat(server.exchanges()).hasSize(1);
    }

    @Test
    void anEndpointThatHasNeverAnsweredGetsFewAttempts() throws IOException {
        S3ArchiveStore store = store(exchange -> {});
        server.close();
        assertThat(attemptsOfFailed(store)).isEqualTo(S3Retries.MIN_ATTEMPTS);
    }

    @Test
    void anEndpointThatHasAnsweredIsAwaited() throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.answer(200, replyTo(exchange)));
        store.list("");
        server.close();
        assertThat(attemptsOfFailed(store)).isGreaterThan(S3Retries.MIN_ATTEMPTS);
    }

    @Test
    void aLostReplyIsNoConflictEvenIfItsCheckIsThrottled() throws IOException {
        S3ArchiveStore store = store(exchange -> {
            exchange.body();
            switch (requests.incrementAndGet()) {
                case 1 -> exchange.socket().close();
                case 5 -> exchange.fail(412, "PreconditionFailed", "It exists");
                case 10 -> exchange.answer(200, CONTENT.utf8());
                default -> exchange.fail(503, "SlowDown", "Reduce your request rate");
            }
        });
        assertThat(store.putIfAbsent("a", CONTENT)).isTrue();
    }

    @Test
    void aLostReplyWhoseObjectIsGoneHasAnUnknownOutcome() throws IOException {
        S3ArchiveStore store = store(exchange -> {
            exchange.body();
            switch (requests.incrementAndGet()) {
                case 1 -> exchange.socket().close();
                case 2 -> exchange.fail(412, "PreconditionFailed", "It exists");
                default -> exchange.fail(404, "NoSuchKey", "It is gone");
            }
        });
        assertThatThrownBy(() -> store.putIfAbsent("a", CONTENT))
                .isNotInstanceOf(NoSuchFileException.class)
                .hasMessageContaining("its writer is unknown");
    }
}
