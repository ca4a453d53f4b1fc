package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.Generation;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogExtent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records how far a recovery has merged this node's logs into their next generations. A missing or damaged record only causes a replica
 * to be kept. Thread-safe.
 *
 * <pre>
 * merged/OLD_GROUP-NEXT_GENERATION    QUORATE-MERGED 1 last-merged-index
 * </pre>
 */
record MergedLogs(Path dataDirectory) {
    private static final String MAGIC = "QUORATE-MERGED 1 ";
    private static final Pattern CONTENT = Pattern.compile(MAGIC + "(-?[0-9]{1,18})\n");

    private Path directory() {
        return dataDirectory.resolve("merged");
    }

    private Path file(UUID group, Generation next) {
        return directory().resolve(group + "-" + next);
    }

    void record(UUID group, Generation next, long index) throws IOException {
        DurableFiles.createDirectories(directory());
        DurableFiles.writeAtomically(
                file(group, next), Bytes.utf8(MAGIC + index + "\n").buffer());
    }

    /** Returns true if the generation's first state was merged from this log, and reaches its end. */
    boolean covers(UUID group, Generation next, LogExtent log) throws IOException {
        Path file = file(group, next);
        Matcher content =
                CONTENT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        return content.matches() && log.last() <= Long.parseLong(content.group(1));
    }

    void clear() throws IOException {
        DurableFiles.deleteTree(directory());
    }
}
