package io.quorate.cli.logging;

import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A text file in the data directory with the audit records that a stalled output has not taken, one a line. The next
 * start logs them. After a crash it may do so twice. Thread-safe.
 */
final class UnwrittenAudit {
    static final String FILE = "unwritten-audit.log";

    private static final Logger log = LoggerFactory.getLogger(UnwrittenAudit.class);
    private static final Logger audit = LoggerFactory.getLogger(LogSetup.AUDIT);

    private final Path file;
    private final Collection<LogOutput> outputs;

    /** Whether all that the file holds has also been given to the outputs, so that it may be replaced. */
    private boolean replayed;

    /** How many records were waiting or lost at the last call of {@link #follow} that saved them. */
    private long followed;

    UnwrittenAudit(Path dataDirectory, Collection<LogOutput> outputs) {
        this.file = dataDirectory.resolve(FILE);
        this.outputs = outputs;
    }

    synchronized void replay() {
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                        .forEach(line -> audit.info("before the last stop: {}", line));
                if (unwritten().isEmpty()) {
                    Files.delete(file);
                }
            }
            replayed = true;
        } catch (IOException e) {
            log.warn("cannot log and delete the audit records in {}", file, e);
        }
    }

    /** Keeps the file up to date while an output is at least this far behind, so that a kill does not lose what waits. */
    synchronized void follow(Duration delay) {
        long pending = outputs.stream()
                .map(output -> output.queue().state())
                .filter(state -> state.delay().compareTo(delay) >= 0)
                .mapToLong(state -> state.waitingAuditRecords() + state.lost().auditRecords())
                .sum();
        if (replayed && pending != followed) {
            followed = pending;
            save();
        }
    }

    synchronized void save() {
        List<String> records = unwritten();
        try {
            if (replayed && records.isEmpty()) {
                Files.deleteIfExists(file);
            } else if (replayed) {
                DurableFiles.writeAtomically(file, StandardCharsets.UTF_8.encode(String.join("\n", records) + "\n"));
            } else if (!records.isEmpty()) {
                Files.write(file, records, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            log.error("cannot save {} waiting audit records in {}", records.size(), file, e);
        }
    }

    /** Returns what the output that lags most has not taken. */
    private List<String> unwritten() {
        return outputs.stream()
                .map(UnwrittenAudit::unwritten)
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static List<String> unwritten(LogOutput output) {
        List<String> records = new ArrayList<>(output.queue().unwrittenAuditRecords());
        long lost = output.queue().unannounced().auditRecords();
        if (lost > 0) {
            records.add(Instant.now() + " " + lost + " audit records were dropped");
        }
        return records;
    }
}
