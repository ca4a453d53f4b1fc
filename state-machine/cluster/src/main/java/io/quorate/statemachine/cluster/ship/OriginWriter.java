package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveNotes;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an archive's note of its origin up to date, on the thread of its {@link Archiver}. A failure never stops the archiving of entries. */
final class OriginWriter {
    private static final Logger log = LoggerFactory.getLogger(OriginWriter.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final String name;
    private final Supplier<Optional<Bytes>> origin;

    /** What the last attempt has tried to write. */
    private Optional<Bytes> content = Optional.empty();

    /** The number that it got, or -1 if it failed. */
    private long number;

    private long dueNanos = System.nanoTime();

    OriginWriter(String name, Supplier<Optional<Bytes>> origin) {
        this.name = name;
        this.origin = origin;
    }

    /** Takes a new listing. The note is written again if it is missing there, or another writer has replaced it. */
    void listed(ArchiveNotes notes) {
        if (notes.newestOrigin() != number) {
            content = Optional.empty();
        }
    }

    boolean isDue() {
        return System.nanoTime() - dueNanos >= 0;
    }

    /** Writes the note if the origin has changed. */
    void update(Archive archive) {
        dueNanos = System.nanoTime() + PAUSE.toNanos();
        Optional<Bytes> now = origin.get();
        if (now.isEmpty() || now.equals(content)) {
            return;
        }
        content = now;
        try {
            number = archive.noteOrigin(now.get());
        } catch (IOException e) {
            if (number >= 0) {
                log.warn("[{}] cannot note in its archive where it runs, and keeps trying: {}", name, e.getMessage());
            }
            number = -1;
        }
    }
}
