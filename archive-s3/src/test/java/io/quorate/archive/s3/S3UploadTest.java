package io.quorate.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.s3.ScriptedAws.Exchange;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads against a server that fails in the ways that S3 documents. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3UploadTest {
    private static final String PLACE = "s3://bucket/p";
    private static final Bytes CONTENT = Bytes.utf8("content");

    private final AtomicInteger puts = new AtomicInteger();
    private ScriptedAws server;

    private S3Access serve(ScriptedAws.Script script) throws IOException {
        server = new ScriptedAws(script);
        return new S3Access(
                Optional.of(server.endpoint()), "us-east-1", Optional.of(new S3Access.Credentials("user", "secret")));
    }

    private S3ArchiveStore store(ScriptedAws.Script script) throws IOException {
        return new S3ArchiveStore(PLACE, serve(script), bytes -> Duration.ofMinutes(1), Duration.ofMillis(200));
    }

    private static void accept(Exchange exchange) throws IOException {
        exchange.body();
        exchange.answer(200, "");
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void anUploadCarriesTheDigestThatObjectLockRequires() throws IOException {
        assertThat(store(S3UploadTest::accept).putIfAbsent("a", CONTENT)).isTrue();
        assertThat(server.exchanges().get(0).header("Content-MD5")).isEqualTo("mgNkuembtIDdJeHwKEyFVQ==");
    }

    @ParameterizedTest
    @CsvSource({"content, true", "of another writer, false"})
    void afterALostAnswerTheObjectShowsWhoWroteIt(String stored, boolean written) throws IOException {
        S3ArchiveStore store = store(exchange -> {
            exchange.body();
            if (exchange.is("GET")) {
                exchange.answer(200, stored);
            } else if (puts.incrementAndGet() == 1) {
                exchange.socket().close();
            } else {
                exchange.fail(412, "PreconditionFailed", "It exists");
            }
        });
        assertThat(store.putIfAbsent("a", CONTENT)).isEqualTo(written);
    }

    @Test
    void anObjectThatWasThereBeforeTheFirstAttemptIsAConflictWhateverItHolds() throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.fail(412, "PreconditionFailed", "It exists"));
        assertThat(store.putIfAbsent("a", CONTENT)).isFalse();
        assertThat(server.exchanges()).hasSize(1);
    }

    @Test
    void aConcurrentOperationIsRetried() throws IOException {
        S3ArchiveStore store = store(exchange -> {
            if (puts.incrementAndGet() == 1) {
                exchange.fail(409, "ConditionalRequestConflict", "Try again");
            } else {
                accept(exchange);
            }
        });
        assertThat(store.putIfAbsent("a", CONTENT)).isTrue();
    }

    @Test
    void aLastingConflictIsAFailureAndNotAnExistingObject() throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.fail(409, "ConditionalRequestConflict", "Try again"));
        assertThatThrownBy(() -> store.putIfAbsent("a", CONTENT)).hasMessageContaining("Try again");
    }

    @Test
    void aRefusalBeforeTheBodyKeepsItsReason() throws IOException {
        S3ArchiveStore store = store(exchange -> exchange.fail(403, "AccessDenied", "The policy forbids it"));
        assertThatThrownBy(() -> store.putIfAbsent("a", Bytes.wrap(new byte[4 << 20])))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("AccessDenied", "The policy forbids it");
    }

    @Test
    void anUploadThatTheServerStopsReadingTimesOut() throws IOException {
        S3ArchiveStore store =
                new S3ArchiveStore(PLACE, serve(Exchange::proceed), bytes -> Duration.ofMillis(1500), S3Retries.WINDOW);
        assertThatThrownBy(() -> store.putIfAbsent("a", Bytes.wrap(new byte[32 << 20])))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("timeout");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void anInterruptedUploadIsRemoved() throws IOException {
        Thread writer = Thread.currentThread();
        S3ArchiveStore store = store(exchange -> {
            exchange.body();
            if (exchange.is("PUT")) {
                writer.interrupt();
            }
            exchange.answer(200, exchange.is("GET") ? "<ListBucketResult/>" : "");
        });
        Archive archive = Archive.open(store, new ShardId("orders"), "kv");
        assertThatThrownBy(() -> archive.begin(Kind.LOG, "a").put(CONTENT)).isInstanceOf(IOException.class);
        archive.abandon();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(server.exchanges()).extracting(Exchange::line).contains("DELETE /bucket/p/log/a HTTP/1.1");
    }

    @ParameterizedTest
    @CsvSource({
        "env#2/daily, env%232/daily",
        "what?x=1, what%3Fx%3D1",
        "100%, 100%25",
        "a%20b, a%2520b",
        "a b+c, a%20b%2Bc",
        "//a/b//, a/b"
    })
    void aPrefixStaysAsTyped(String prefix, String sent) throws IOException {
        S3Access access = serve(S3UploadTest::accept);
        S3ArchiveStore store = S3ArchiveStore.at("s3://bucket/" + prefix, access);
        store.putIfAbsent("a", CONTENT);
        S3ArchiveStore.at(store.toString(), access).putIfAbsent("a", CONTENT);
        assertThat(server.exchanges()).extracting(Exchange::line).containsOnly("PUT /bucket/" + sent + "/a HTTP/1.1");
    }

    @Test
    void aUriIsDecodedButNeverCut() throws IOException {
        S3Access access = serve(S3UploadTest::accept);
        assertThat(new S3ArchiveStore(URI.create("s3://bucket/a%23b"), access)).hasToString("s3://bucket/a#b");
        for (String cut : List.of("s3://bucket/env#2", "s3://bucket/env?2")) {
            assertThatThrownBy(() -> new S3ArchiveStore(URI.create(cut), access))
                    .hasMessageContainingAll("%23", "'s3://bucket/env'");
        }
        for (String wrong : List.of("s3://", "s3:///p", "s3://bucket#2/p", "s3://user@bucket/p")) {
            assertThatThrownBy(() -> S3ArchiveStore.at(wrong, access)).hasMessageContaining("is no place");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backups.2026", "2026.backups", "old_backups"})
    void aBucketNameNeedNotBeAHostName(String bucket) throws IOException {
        new S3ArchiveStore(URI.create("s3://" + bucket + "/p"), serve(S3UploadTest::accept)).putIfAbsent("a", CONTENT);
        assertThat(server.exchanges().get(0).line()).isEqualTo("PUT /" + bucket + "/p/a HTTP/1.1");
    }
}
