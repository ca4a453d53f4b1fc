package io.quorate.server.users;

import com.nimbusds.jose.jwk.JWKSet;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys at one address or in one file. The last set that was read stays in use for as long as reading fails. A copy on the node's
 * disk, in the same format, stands in from a start until the first read has succeeded. Thread-safe; no method blocks.
 */
final class IssuerKeys {
    /** The longest time for which a key that the provider has withdrawn is still accepted. */
    static final Duration PERIOD = Duration.ofMinutes(1);

    /** The shortest pause between reads, which limits the requests that strangers can cause. A file is read this often. */
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;

    private final URI address;
    private final Path copy;
    private final Executor executor;
    private final LongSupplier nanos;

    /** It is replaced only by a different set, so that comparing references shows a change. */
    private volatile JWKSet known = new JWKSet();

    private volatile Optional<String> failure = Optional.empty();

    /** Whether the copy has the known keys. Only the running read uses it. */
    private boolean saved;

    // Guarded by this.
    private Optional<CompletableFuture<Void>> wanted = Optional.empty();
    private boolean reading;
    private long endedNanos;

    /** @param executor runs the reads, which block */
    IssuerKeys(URI address, Path directory, Executor executor, LongSupplier nanos) {
        this.address = address;
        this.copy = directory.resolve(HexFormat.of().formatHex(Sha256.of(Bytes.utf8(address.toString()))) + ".json");
        this.executor = executor;
        this.nanos = nanos;
        this.endedNanos = nanos.getAsLong() - PERIOD.toNanos();
    }

    JWKSet known() {
        return known;
    }

    /** Returns true if the last read has failed. */
    boolean isFailing() {
        return failure.isPresent();
    }

    /** Returns a future that completes after a read which begins after this call, whether that succeeds or not. */
    synchronized CompletableFuture<Void> readAgain() {
        CompletableFuture<Void> next = wanted.orElseGet(CompletableFuture::new);
        wanted = Optional.of(next);
        poll();
        return next.copy();
    }

    /** Begins a read if one is due. The owner calls this several times in each {@link #PAUSE}. */
    synchronized void poll() {
        Duration pause = wanted.isPresent() || isFile() ? PAUSE : isFailing() ? PERIOD.dividedBy(6) : PERIOD;
        if (!reading && nanos.getAsLong() - endedNanos >= pause.toNanos()) {
            Optional<CompletableFuture<Void>> waiting = wanted;
            wanted = Optional.empty();
            reading = true;
            executor.execute(() -> {
                try {
                    read();
                } finally {
                    ended();
                    waiting.ifPresent(future -> future.complete(null));
                }
            });
        }
    }

    private synchronized void ended() {
        reading = false;
        endedNanos = nanos.getAsLong();
    }

    private boolean isFile() {
        return address.getScheme().equalsIgnoreCase("file");
    }

    private void read() {
        if (known.isEmpty()) {
            useCopy();
        }
        try {
            use(isFile() ? readFile(Path.of(address)) : JWKSet.parse(download()));
            failure.ifPresent(_ -> log.info("the keys at {} can be read again", address));
            failure = Optional.empty();
        } catch (IOException | ParseException | RuntimeException e) {
            if (!failure.equals(Optional.of(e.toString()))) {
                log.warn(
                        "the keys at {} cannot be read, so {} known ones stay in use: {}",
                        address,
                        known.size(),
                        e.toString());
            }
            failure = Optional.of(e.toString());
        }
    }

    /** The timeout covers the whole answer, so a provider that sends it slowly cannot hold up the later reads. */
    private String download() throws IOException {
        try (HttpClient client = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .version(HttpClient.Version.HTTP_1_1)
                .build()) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            ended.orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, _) -> client.shutdownNow());
            try {
                HttpResponse<String> response = client.send(
                        HttpRequest.newBuilder(address).build(),
                        BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), MAX_BYTES));
                if (response.statusCode() != 200) {
                    throw new IOException("the provider answers with status " + response.statusCode());
                }
                return response.body();
            } catch (IOException e) {
                throw ended.isDone() ? new IOException("no whole answer within " + TIMEOUT.toSeconds() + " s", e) : e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the node is stopping");
            } finally {
                ended.complete(null);
            }
        }
    }

    static JWKSet readFile(Path file) throws IOException, ParseException {
        try (InputStream in = Files.newInputStream(file)) {
            return JWKSet.parse(TextInput.decodeLeniently(in.readNBytes(MAX_BYTES)));
        }
    }

    /** A set without keys is taken for a fault of the provider. To shut all its users out, an operator removes the issuer. */
    static JWKSet publicKeysOf(JWKSet read) throws ParseException {
        JWKSet keys = read.toPublicJWKSet();
        if (keys.isEmpty()) {
            throw new ParseException("the set has no public key", 0);
        }
        return keys;
    }

    private void use(JWKSet read) throws ParseException {
        JWKSet keys = publicKeysOf(read);
        if (!keys.getKeys().equals(known.getKeys())) {
            known = keys;
            saved = false;
            log.info("read {} keys from {}", keys.size(), address);
        }
        if (!saved && !isFile()) {
            save();
        }
    }

    private void save() {
        try {
            DurableFiles.createDirectories(copy.getParent());
            DurableFiles.replace(copy, Bytes.utf8(known.toString()).buffer());
            saved = true;
        } catch (IOException e) {
            log.warn("the keys at {} cannot be saved for a start during the provider's outage", address, e);
        }
    }

    private void useCopy() {
        try {
            if (Files.exists(copy)) {
                known = readFile(copy);
            }
        } catch (IOException | ParseException e) {
            log.warn("the saved keys in {} cannot be read: {}", copy, e.toString());
        }
    }
}
