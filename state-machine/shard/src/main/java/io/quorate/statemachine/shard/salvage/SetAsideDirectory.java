package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code set-aside} of a node. A replica appears there by one rename, after it was synced. Thread-safe.
 *
 * <pre>
 * ID/REPLICA        "QUORATE-SET-ASIDE 1", a line end, and a {@link Manifest} in JSON
 * ID/state/         a checkpoint of the state that the whole log leads to
 * ID/entries.jsonl  the entries that were applied to the replica's last checkpoint for that
 * ID/original/      the replica's checkpoints and logs as they were
 * ID/held           of a damaged Raft or Paxos replica: u32 CRC32C of the rest, u8 version 1, and its {@link HeldWrites}
 * ID/detached       empty; the node no longer has the replica itself
 * ID/export                  what 'quorate salvage read' saves; made at its first use
 * </pre>
 */
public final class SetAsideDirectory {
    /** The name of this directory in a data directory. */
    public static final String NAME = "set-aside";

    static final String STATE = "state";
    static final String ENTRIES = "entries.jsonl";

    private static final Logger log = LoggerFactory.getLogger(SetAsideDirectory.class);
    private static final String HELD = "held";
    private static final int HELD_VERSION = 1;
    private static final String DETACHED = "detached";
    private static final String MANIFEST = "REPLICA";
    private static final String MAGIC = "QUORATE-SET-ASIDE 1\n";

    /** @param contacts the addresses of the nodes that this one knew, where it reports the replica even if it serves nothing */
    public record Manifest(SetAsideReplica replica, List<String> contacts) {
        public Manifest {
            Objects.requireNonNull(replica, "replica");
            contacts = List.copyOf(contacts);
        }
    }

    private final Path root;

    public SetAsideDirectory(Path dataDirectory) {
        this.root = dataDirectory.resolve(NAME);
    }

    /** Returns an empty directory in which to prepare a replica. The caller prepares one at a time. */
    Path stage() throws IOException {
        Path staging = root.resolve("staging");
        DurableFiles.deleteTree(staging);
        DurableFiles.createDirectories(staging);
        return staging;
    }

    void publish(Path staging, Manifest manifest) throws IOException {
        Files.writeString(staging.resolve(MANIFEST), MAGIC + Json.MAPPER.writeValueAsString(manifest) + "\n");
        DurableFiles.syncTree(staging);
        DurableFiles.move(staging, pathOf(manifest.replica().id()));
    }

    static void writeHeld(Path staging, HeldWrites held) throws IOException {
        Bytes body = held.write(new Encoder().u8(HELD_VERSION)).toBytes();
        Files.write(
                staging.resolve(HELD),
                ByteBuffer.allocate(Integer.BYTES + body.length())
                        .putInt(body.crc32c())
                        .put(body.buffer())
                        .array());
    }

    /** Returns what a copy holds; empty if it has no intact record of that. */
    public Optional<HeldWrites> heldBy(String id) throws IOException {
        Path file = pathOf(id).resolve(HELD);
        Bytes all = Files.exists(file) ? Bytes.wrap(Files.readAllBytes(file)) : Bytes.EMPTY;
        int length = all.length() - Integer.BYTES;
        if (length < 1 || all.crc32c(Integer.BYTES, length) != all.intAt(0) || all.at(Integer.BYTES) != HELD_VERSION) {
            return Optional.empty();
        }
        return Optional.of(Decoder.decode(file.toString(), all.slice(Integer.BYTES + 1, length - 1), HeldWrites::read));
    }

    /** Notes that the replica of which this is a copy was removed. If the note is lost, later damage is only copied later. */
    public synchronized void detach(String id) {
        try {
            Files.write(pathOf(id).resolve(DETACHED), new byte[0]);
        } catch (IOException e) {
            log.debug("cannot mark {} as detached: {}", id, e.toString());
        }
    }

    /** Returns the directory with a copy's original {@code log} and {@code checkpoints}. */
    public Path originalsOf(String id) {
        return pathOf(id).resolve("original");
    }

    public boolean isDetached(String id) {
        return Files.exists(pathOf(id).resolve(DETACHED));
    }

    private Path pathOf(String id) {
        return root.resolve(SetAsideReplica.checkId(id));
    }

    public boolean holds(String id) {
        return Files.isDirectory(pathOf(id));
    }

    public List<String> ids() {
        return Stream.ofNullable(root.toFile().list())
                .flatMap(Stream::of)
                .filter(SetAsideReplica::isId)
                .sorted()
                .toList();
    }

    /** Lists all replicas, including those whose manifest is damaged. */
    public List<Manifest> manifests() {
        return ids().stream()
                .map(this::describe)
                .filter(manifest -> holds(manifest.replica().id()))
                .toList();
    }

    public List<SetAsideReplica> list() {
        return manifests().stream().map(Manifest::replica).toList();
    }

    private Manifest describe(String id) {
        try {
            return read(id);
        } catch (IOException e) {
            SetAsideReplica.Source unknown = new SetAsideReplica.Source(id, 0, "unknown", "unknown");
            return new Manifest(
                    new SetAsideReplica(id, "unknown", unknown, 0, "its description cannot be read", e.toString()),
                    List.of());
        }
    }

    private Manifest read(String id) throws IOException {
        Path file = pathOf(id).resolve(MANIFEST);
        String text = Files.readString(file);
        if (!text.startsWith(MAGIC)) {
            throw new IOException(file + " is damaged, or was written by a newer build");
        }
        Manifest manifest = Json.parse(text.substring(MAGIC.length()), Manifest.class);
        if (!manifest.replica().id().equals(id)) {
            throw new IOException(file + " describes " + manifest.replica().id() + "; give the directory that name");
        }
        return manifest;
    }

    /** Returns the file with a replica's writes. The first call makes it, which reads the whole state. */
    public synchronized Path export(String id, StateStoreFactory stores) throws IOException {
        Path file = pathOf(id).resolve("export");
        if (Files.notExists(file)) {
            SetAsideReplica replica = read(id).replica();
            Path scratch = Files.createTempDirectory(pathOf(id), "scratch");
            try {
                Path partial = scratch.resolve("export");
                try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
                    new SalvageExport(replica.shard(), pathOf(id)).write(stores, scratch.resolve("live"), out);
                }
                DurableFiles.syncFile(partial);
                DurableFiles.move(partial, file);
            } finally {
                DurableFiles.deleteTree(scratch);
            }
        }
        return file;
    }

    /** Deletes a replica because an operator has asked for that; may be repeated. */
    public void discard(String id) throws IOException {
        discard(id, Warrant.ordered());
    }

    /** Deletes a replica; may be repeated. */
    public synchronized void discard(String id, Warrant warrant) throws IOException {
        Path trash = root.resolve("discarded");
        DurableFiles.deleteTree(trash);
        if (holds(id)) {
            log.info("the set-aside replica {} is deleted, because {}", id, warrant);
            DurableFiles.move(pathOf(id), trash);
            DurableFiles.deleteTree(trash);
        }
    }
}
