package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.Generation;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.recovery.LogExtent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records what a recovery has merged into the next generations of this node's replicas. A missing or damaged record only causes a replica
 * to be kept. Thread-safe.
 *
 * <pre>
 * merged/OLD_GROUP-NEXT_GENERATION    QUORATE-MERGED 2 crc32c chain      the {@link LogChain} of the merged log, both in hexadecimal
 *                                     QUORATE-MERGED 1 last-merged-index  if the recovery has reported no chain
 * </pre>
 */
record MergedLogs(Path dataDirectory) {

    private static final String MAGIC = "QUORATE-MERGED 1 ";
    private static final String CHAIN_MAGIC = "QUORATE-MERGED 2 ";
    private static final Pattern CONTENT = Pattern.compile(MAGIC + "(-?[0-9]{1,18})\n");
    private static final Pattern CHAIN = Pattern.compile(CHAIN_MAGIC + "[0-9a-f]{8} ([0-9a-f]+)\n");

    private Path directory() {
        return dataDirectory.resolve("merged");
    }

    private Path file(UUID group, Generation next) {
        return directory().resolve(group + "-" + next);
    }

    void record(UUID group, Generation next, long index) throws IOException {
        write(group, next, MAGIC + index + "\n");
    }

    void record(UUID group, Generation next, LogChain merged) throws IOException {
        write(group, next, lineOf(LogChain.write(new Encoder(), merged).toBytes()));
    }

    private static String lineOf(Bytes chain) {
        HexFormat hex = HexFormat.of();
        return CHAIN_MAGIC + hex.toHexDigits(chain.crc32c()) + " " + hex.formatHex(chain.toArray()) + "\n";
    }

    private void write(UUID group, Generation next, String line) throws IOException {
        DurableFiles.createDirectories(directory());
        DurableFiles.writeAtomically(file(group, next), Bytes.utf8(line).buffer());
    }

    private String read(UUID group, Generation next) throws IOException {
        Path file = file(group, next);
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    /** Returns true if only an index is recorded for this log, and that reaches its end. */
    boolean covers(UUID group, Generation next, LogExtent log) throws IOException {
        Matcher content = CONTENT.matcher(read(group, next));
        return content.matches() && log.last() <= Long.parseLong(content.group(1));
    }

    /** Returns the chain of the log from which the generation's first state was made. */
    Optional<LogChain> chain(UUID group, Generation next) throws IOException {
        Matcher content = CHAIN.matcher(read(group, next));
        if (!content.matches() || content.group(1).length() % 2 != 0) {
            return Optional.empty();
        }
        Bytes chain = Bytes.wrap(HexFormat.of().parseHex(content.group(1)));
        try {
            return Optional.of(Decoder.decode("a merged chain", chain, LogChain::read))
                    .filter(found -> lineOf(chain).equals(content.group()));
        } catch (CorruptFormatException damaged) {
            return Optional.empty();
        }
    }

    void clear() throws IOException {
        DurableFiles.deleteTree(directory());
    }
}
