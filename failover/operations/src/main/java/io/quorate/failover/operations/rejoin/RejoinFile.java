package io.quorate.failover.operations.rejoin;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.LogEntry;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** The file with what only a former primary has, one JSON object per line. It appears only when it is complete and durable. */
record RejoinFile(Path path) {
    /** Writes the lines. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Returns the number of lines. An existing file is never replaced, and is accepted only if it has the same content, as after a crash
     * just before the removal.
     *
     * @param ownerOnly whether only the caller may read the file, as with {@code quorate salvage read}
     */
    long save(Content content, boolean ownerOnly) {
        Path target = path.toAbsolutePath();
        try {
            Path partial = ownerOnly
                    ? Files.createTempFile(target.getParent(), "rejoin", ".partial")
                    : Files.createFile(target.resolveSibling("rejoin" + UUID.randomUUID() + ".partial"));
            try {
                try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
                    content.writeTo(out);
                }
                publish(partial, target);
            } finally {
                Files.deleteIfExists(partial);
            }
            try (Stream<String> lines = Files.lines(target)) {
                return lines.count();
            }
        } catch (IOException e) {
            throw new RejoinException(
                    Reason.NOT_SAVED, "cannot write " + path + ": " + e.getMessage() + "; the shard is unchanged", e);
        }
    }

    private void publish(Path partial, Path target) throws IOException {
        if (Files.notExists(target, LinkOption.NOFOLLOW_LINKS)) {
            DurableFiles.syncFile(partial);
            DurableFiles.move(partial, target);
        } else if (Files.isRegularFile(target) && Files.mismatch(partial, target) < 0) {
            DurableFiles.syncFile(target);
            DurableFiles.syncDirectory(target.getParent());
        } else {
            throw new RejoinException(Reason.FILE_EXISTS, path + " exists already; nothing was changed");
        }
    }

    /** Returns an entry's line. A payload that is not UTF-8 is in Base64, under another name. */
    static byte[] lineOf(LogEntry entry) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("lsn", entry.lsn().value());
        json.put("timestampMillis", entry.timestampMillis());
        try {
            json.put(
                    "entry",
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(entry.payload().buffer())
                            .toString());
        } catch (CharacterCodingException e) {
            json.put(
                    "entryBase64",
                    Base64.getEncoder().encodeToString(entry.payload().toArray()));
        }
        return (AdminJson.write(json) + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
