package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.node.ops.NoteBoard.Note;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code OUTBOX}, which is absent while the {@link NoteOutbox} is empty.
 *
 * <pre>
 * QUORATE-OUTBOX CRC32C-of-the-following-lines-in-8-hex-digits
 * 1
 * {"entries":[{"note":{"key":...,"json":...},"sinceMillis":...,"storedIn":...}]}
 * </pre>
 *
 * The checksum covers the version, so that damage is never taken for a later release. Releases 0.4 and 0.5 kept undelivered losses in the
 * file {@code LOSSES}, as {@code {"version":1,"losses":[...]}}. It is read too, and deleted after its losses were written here.
 */
public final class OutboxFile {
    private static final String NAME = "OUTBOX";
    private static final String LOSSES = "LOSSES";
    private static final String VERSION = "1";
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-OUTBOX");
    private static final Pattern LINES = Pattern.compile("(\\d+)\n(.*)", Pattern.DOTALL);

    /**
     * @param sinceMillis when this node wrote or first copied the note, by its wall clock
     * @param storedIn the generation of the metadata that has had the note; 0 until it is delivered
     */
    record Entry(Note note, long sinceMillis, long storedIn) {}

    private record Entries(List<Entry> entries) {}

    private record Losses(int version, List<PossibleLoss> losses) {}

    private final Path directory;

    public OutboxFile(Path dataDirectory) {
        this.directory = dataDirectory;
    }

    /** Throws what a start would throw. It changes nothing, and may run beside the node. */
    public void check() throws IOException {
        readLosses();
        Optional<Bytes> content = contentOf(NAME);
        if (content.isPresent()) {
            parse(content.get());
        }
    }

    /** Returns the entries. A damaged file is copied aside, and is returned as a possible loss, because it may have named one. */
    List<Entry> read(NodeId node, long nowMillis) throws IOException {
        List<Entry> entries = new ArrayList<>();
        Optional<Bytes> content = contentOf(NAME);
        if (content.isPresent()) {
            Optional<List<Entry>> intact = parse(content.get());
            entries.addAll(intact.isPresent() ? intact.get() : List.of(setAside(content.get(), node, nowMillis)));
        }
        readLosses().forEach(loss -> entries.add(new Entry(NoteKind.LOSS.encode(loss), loss.timeMillis(), 0)));
        return entries;
    }

    void write(List<Entry> entries) throws IOException {
        boolean deleted = false;
        if (entries.isEmpty()) {
            deleted = Files.deleteIfExists(directory.resolve(NAME));
        } else {
            String rest = VERSION + "\n" + AdminJson.write(new Entries(entries)).toString() + "\n";
            DurableFiles.writeAtomically(
                    directory.resolve(NAME), HEADER.wrap(rest).buffer());
        }
        if (Files.deleteIfExists(directory.resolve(LOSSES)) || deleted) {
            DurableFiles.syncDirectory(directory);
        }
    }

    private Optional<Bytes> contentOf(String name) throws IOException {
        try {
            return Optional.of(Bytes.wrap(Files.readAllBytes(directory.resolve(name))));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    /** Returns nothing if the content is damaged. */
    private Optional<List<Entry>> parse(Bytes content) throws IOException {
        Matcher lines = LINES.matcher(HEADER.unwrap(content.utf8()).orElse(""));
        if (!lines.matches()) {
            return Optional.empty();
        }
        requireVersion(NAME, lines.group(1));
        try {
            return Optional.of(bind(lines.group(2), Entries.class).entries());
        } catch (IOException | AdminException damaged) {
            return Optional.empty();
        }
    }

    private Entry setAside(Bytes content, NodeId node, long nowMillis) throws IOException {
        String copy = NAME + ".damaged-" + checksum(content);
        DurableFiles.writeAtomically(directory.resolve(copy), content.buffer());
        PossibleLoss loss = new PossibleLoss(
                ShardId.METADATA + "-" + checksum(Bytes.utf8(node.value())) + checksum(content),
                ShardId.METADATA,
                Optional.empty(),
                Optional.empty(),
                "the file " + NAME + " of node " + node
                        + " was damaged, and may have named losses that the metadata lacks; read " + copy
                        + " in its data directory, and then delete it",
                nowMillis);
        return new Entry(NoteKind.LOSS.encode(loss), nowMillis, 0);
    }

    private List<PossibleLoss> readLosses() throws IOException {
        Optional<Bytes> content = contentOf(LOSSES);
        if (content.isEmpty()) {
            return List.of();
        }
        Losses stored;
        try {
            stored = bind(content.get().utf8(), Losses.class);
        } catch (IOException | AdminException e) {
            throw new IOException(
                    directory.resolve(LOSSES)
                            + " is damaged; it named shards that may have lost writes, so read it, and then delete it: "
                            + e.getMessage(),
                    e);
        }
        requireVersion(LOSSES, Integer.toString(stored.version()));
        return stored.losses();
    }

    private void requireVersion(String name, String version) throws IOException {
        if (!version.equals(VERSION)) {
            throw new IOException(directory.resolve(name) + " has version " + version
                    + ", but this build reads only version " + VERSION);
        }
    }

    private static <T> T bind(String json, Class<T> type) throws IOException {
        return AdminJson.read(Json.parse(json), type);
    }

    private static String checksum(Bytes bytes) {
        return HexFormat.of().toHexDigits(bytes.crc32c());
    }
}
