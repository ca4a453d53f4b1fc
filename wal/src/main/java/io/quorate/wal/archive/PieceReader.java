package io.quorate.wal.archive;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.BackgroundRead;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

/** Compares queued pieces with their checksums, a few objects at a time. It decodes nothing. Blocking; not thread-safe. */
final class PieceReader {
    private static final long STEP_BYTES = 8 << 20;
    private static final long STEP_MILLIS = 250;
    /** A piece that the storage refuses this often counts as damaged. */
    private static final int MAX_FAILURES = 3;

    private static final long RETRY_MILLIS = 10_000;

    /** @param missing whether the damage is an object that is not there */
    record Result(ArchivePiece piece, Optional<String> damage, boolean missing) {}

    /** A piece of which some objects are read. */
    private static final class Cursor {
        private final ArchivePiece piece;
        private final CRC32C checksum = new CRC32C();
        private int next;

        Cursor(ArchivePiece piece) {
            this.piece = piece;
        }
    }

    private final ReadAllowance allowance;
    private final LongSupplier clockMillis;
    private final Deque<ArchivePiece> queue = new ArrayDeque<>();
    private final Map<ArchivePiece, Integer> failures = new HashMap<>();
    private Optional<Cursor> cursor = Optional.empty();
    private long failedMillis;
    private long readBytes;

    PieceReader(ReadAllowance allowance, LongSupplier clockMillis) {
        this.allowance = allowance;
        this.clockMillis = clockMillis;
    }

    void addFirst(ArchivePiece piece) {
        queue.remove(piece);
        if (cursor.filter(at -> at.piece.equals(piece)).isEmpty()) {
            queue.addFirst(piece);
        }
    }

    void addLast(ArchivePiece piece) {
        if (!queue.contains(piece)) {
            queue.addLast(piece);
        }
    }

    void retain(Set<ArchivePiece> pieces) {
        queue.retainAll(pieces);
        failures.keySet().retainAll(pieces);
        cursor = cursor.filter(at -> pieces.contains(at.piece));
    }

    boolean isIdle() {
        return cursor.isEmpty() && queue.isEmpty();
    }

    /** Reads at least one object if it may read now, and returns the pieces that it has finished. */
    List<Result> step(Archive archive) {
        long begin = clockMillis.getAsLong();
        List<Result> results = new ArrayList<>();
        if (isIdle() || isPaused() || !allowance.tryAcquire(begin)) {
            return results;
        }
        readBytes = 0;
        try {
            retain(Set.copyOf(archive.manifest().pieces()));
            while (!isIdle()
                    && !isPaused()
                    && (readBytes == 0 || readBytes < STEP_BYTES && clockMillis.getAsLong() - begin < STEP_MILLIS)) {
                Cursor at = cursor.orElseGet(() -> new Cursor(queue.removeFirst()));
                Optional<Result> result = advance(archive, at);
                result.ifPresent(results::add);
                cursor = result.isPresent() ? Optional.empty() : Optional.of(at);
            }
        } finally {
            allowance.release(readBytes);
        }
        return results;
    }

    /** Reads a piece without waiting for the allowance. The result is empty if the storage has failed, and may not do so again. */
    Optional<Result> readWhole(Archive archive, ArchivePiece piece) {
        Cursor at = new Cursor(piece);
        Optional<Result> result = Optional.empty();
        while (result.isEmpty() && !isPaused()) {
            result = advance(archive, at);
        }
        return result;
    }

    private boolean isPaused() {
        return Math.abs(clockMillis.getAsLong() - failedMillis) < RETRY_MILLIS;
    }

    /** Reads one object. A failure is never thrown, because an old object must not keep new entries out of the archive. */
    private Optional<Result> advance(Archive archive, Cursor at) {
        ArchivePiece piece = at.piece;
        String object = piece.object(at.next);
        readBytes += BackgroundRead.MIN_REQUEST_BYTES;
        try {
            Optional<List<Bytes>> slices = archive.findSlices(object);
            if (slices.isEmpty()) {
                return Optional.of(new Result(piece, Optional.of("object " + object + " is missing"), true));
            }
            slices.get().forEach(slice -> slice.addTo(at.checksum));
            readBytes += slices.get().stream().mapToLong(Bytes::length).sum();
        } catch (ArchiveDamagedException e) {
            return damaged(piece, e.getMessage());
        } catch (IOException e) {
            failedMillis = clockMillis.getAsLong();
            return failures.merge(piece, 1, Integer::sum) < MAX_FAILURES
                    ? Optional.empty()
                    : damaged(piece, "object " + object + " cannot be read (" + e + ")");
        }
        if (++at.next < piece.objects()) {
            return Optional.empty();
        }
        failures.remove(piece);
        return (int) at.checksum.getValue() == piece.crc()
                ? Optional.of(new Result(piece, Optional.empty(), false))
                : damaged(piece, "piece " + piece.name() + " does not match its checksum");
    }

    private static Optional<Result> damaged(ArchivePiece piece, String cause) {
        return Optional.of(new Result(piece, Optional.of(cause), false));
    }
}
