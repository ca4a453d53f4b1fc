package io.quorate.statemachine.shard.salvage;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.io.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The directory {@code set-aside} of a node. A replica appears there by one rename, after it was synced. Thread-safe.
 *
 * <pre>
 * ID/REPLICA        "QUORATE-SET-ASIDE 1", a line end, and a {@link Manifest} in JSON
 * ID/state/         a checkpoint of the state that the whole log leads to
 * ID/entries.jsonl  the entries that were applied to the replica's last checkpoint for that
 * ID/original/      the replica's checkpoints and logs as they were
 * ID/export         what 'quorate salvage read' saves; made at its first use
 * </pre>
 */
public final class SetAsideDirectory {
    /** The name of this directory in a data directory. */
    public static final String NAME = "set-aside";

    static final String STATE = "state";
    static final String ENTRIES = "entries.jsonl";

    private static final String MANIFEST = "REPLICA";
    private static final String MAGIC = "QUORATE-SET-ASIDE 1\n";
    private static final ObjectMapper JSON = new ObjectMapper();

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
        Files.writeString(staging.resolve(MANIFEST), MAGIC + JSON.writeValueAsString(manifest) + "\n");
        DurableFiles.syncTree(staging);
        DurableFiles.move(staging, pathOf(manifest.replica().id()));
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
        Manifest manifest = JSON.readValue(text.substring(MAGIC.length()), Manifest.class);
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

    /** Deletes a replica; may be repeated. */
    public synchronized void discard(String id) throws IOException {
        Path trash = root.resolve("discarded");
        DurableFiles.deleteTree(trash);
        if (holds(id)) {
            DurableFiles.move(pathOf(id), trash);
            DurableFiles.deleteTree(trash);
        }
    }
}
