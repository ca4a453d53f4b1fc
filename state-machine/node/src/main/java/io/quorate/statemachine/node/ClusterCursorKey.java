package io.quorate.statemachine.node;

import io.quorate.statemachine.app.CursorKeySource;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The secret with which a cluster seals cursors. The first node that needs it draws it, and stores it in the metadata. Each node keeps a copy in
 * its data directory, so pages do not depend on the metadata after a restart. Neither exists before a shard has feature level 14. Thread-safe.
 */
final class ClusterCursorKey implements CursorKeySource {
    private static final String DOCUMENT = "cursor-key";

    /** It holds the key in hexadecimal. */
    private static final String FILE = "CURSOR-KEY";

    private static final Logger log = LoggerFactory.getLogger(ClusterCursorKey.class);
    private static final long TIMEOUT_SECONDS = 3;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** @param key in hexadecimal */
    record Document(String key) {}

    private final Path file;
    private final Supplier<QuorateClient> clients;
    private volatile Optional<Bytes> known = Optional.empty();

    // Guarded by this.
    private boolean confirmed;
    private long notBeforeNanos = System.nanoTime();

    /** @param clients makes a client for one reading */
    ClusterCursorKey(Path dataDirectory, Supplier<QuorateClient> clients) {
        this.file = dataDirectory.resolve(FILE);
        this.clients = clients;
    }

    @Override
    public Optional<Bytes> key(boolean create) {
        return known.isPresent() ? known : load(create);
    }

    private synchronized Optional<Bytes> load(boolean create) {
        known = known.or(this::readFile);
        if (known.isEmpty()) {
            confirm(create);
        }
        return known;
    }

    /**
     * Compares the copy with the metadata, and returns true once that has succeeded. Metadata that has lost the key in a recovery gets it back.
     * Blocking.
     */
    synchronized boolean confirm(boolean create) {
        if (confirmed || System.nanoTime() - notBeforeNanos < 0) {
            return confirmed;
        }
        known = known.or(this::readFile);
        try (QuorateClient client = clients.get()) {
            Optional<Bytes> stored = readOrCreate(KvClient.of(client.shard(ShardId.METADATA)), create)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (stored.isPresent() && !stored.equals(known)) {
                known = stored;
                DurableFiles.replace(
                        file, ByteBuffer.wrap(Bytes.utf8(hex(stored.get())).toArray()));
            }
            confirmed = stored.isPresent();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | IOException | IllegalStateException e) {
            log.debug("the key for cursors cannot be read or stored now", e);
        }
        notBeforeNanos = System.nanoTime() + RETRY_NANOS;
        return confirmed;
    }

    private CompletableFuture<Optional<Bytes>> readOrCreate(KvClient metadata, boolean create) {
        Bytes name = Bytes.utf8(DOCUMENT);
        return metadata.getAsync(name)
                .thenCompose(found -> found.isPresent() || !create
                        ? CompletableFuture.completedFuture(found)
                        : metadata.compareAndSetAsync(name, Optional.empty(), Optional.of(newDocument()))
                                .thenCompose(decided -> metadata.getAsync(name)))
                .thenApply(found -> found.map(ClusterCursorKey::keyIn));
    }

    private Bytes newDocument() {
        byte[] drawn = new byte[CursorKeySource.KEY_BYTES];
        new SecureRandom().nextBytes(drawn);
        return AdminJson.encode(AdminJson.write(new Document(hex(known.orElse(Bytes.wrap(drawn))))));
    }

    private static Bytes keyIn(KvEntry entry) {
        return Bytes.wrap(HexFormat.of()
                .parseHex(AdminJson.read(RouteListenerModule.parse(entry), Document.class)
                        .key()));
    }

    private static String hex(Bytes key) {
        return HexFormat.of().formatHex(key.toArray());
    }

    private Optional<Bytes> readFile() {
        try {
            return Optional.of(Bytes.wrap(HexFormat.of().parseHex(Files.readString(file))))
                    .filter(key -> key.length() == CursorKeySource.KEY_BYTES);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            log.warn("{} cannot be read, and is replaced by the key in the metadata: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
