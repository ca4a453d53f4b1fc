package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.SliceLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * When a batch leaves for a standby: with so many entries, so many bytes, or after so long, whichever comes first.
 *
 * @param entries from 1 to {@value #MOST_ENTRIES}
 * @param bytes of payload, from 1 to {@value #MOST_BYTES}; an entry that has more goes alone
 * @param linger that its first entry waits for others, in whole milliseconds up to 5 s; with zero a batch is what came since the last one
 */
public record Batching(int entries, int bytes, Duration linger) {
    /** With {@link #MOST_BYTES} they fit a Raft entry of a standby with the default limits. */
    public static final int MOST_ENTRIES = 8192;

    /** Of payload. */
    public static final int MOST_BYTES = 1 << 20;

    /** Well below the silence that a standby may take for the end of its primary. */
    private static final Duration LONGEST = Duration.ofSeconds(5);

    /** Fits with the smallest limits that a standby may have. */
    public static final Batching DEFAULT = new Batching(1024, 256 << 10, Duration.ZERO);

    public Batching {
        linger = Duration.ofMillis(linger.toMillis());
        if (entries < 1 || entries > MOST_ENTRIES || bytes < 1 || bytes > MOST_BYTES) {
            throw new IllegalArgumentException("a batch has 1 to " + MOST_ENTRIES + " entries and 1 to " + MOST_BYTES
                    + " bytes, not " + entries + " and " + bytes);
        }
        if (linger.isNegative() || linger.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "a batch lingers for 0 to " + LONGEST.toMillis() + " ms, not " + linger.toMillis());
        }
    }

    /** @throws IllegalArgumentException if it is not what {@link #toString} gives */
    static Batching parse(String text) {
        if (!text.matches("\\d{1,9}(,\\d{1,9}){2}")) {
            throw new IllegalArgumentException("'" + text + "' is not ENTRIES,BYTES,MILLISECONDS of a batch");
        }
        String[] numbers = text.split(",");
        return new Batching(
                Integer.parseInt(numbers[0]),
                Integer.parseInt(numbers[1]),
                Duration.ofMillis(Long.parseLong(numbers[2])));
    }

    Batching halved() {
        return new Batching(Math.max(1, entries / 2), Math.max(1, bytes / 2), linger);
    }

    SliceLimits limits() {
        return new SliceLimits(entries, bytes);
    }

    /** Where the rest of a batch comes from. */
    interface More {
        /** Entries behind one, within the limits but for the first; none if the time is over. */
        List<LogEntry> behind(LogEntry last, SliceLimits room);
    }

    /** Adds to the beginning of a batch, which is within the limits, until it is full or no more comes. */
    List<LogEntry> fill(List<LogEntry> beginning, More more) {
        List<LogEntry> batch = new ArrayList<>(beginning);
        int room = bytes - bytesOf(beginning);
        while (!batch.isEmpty() && batch.size() < entries && room > 0) {
            List<LogEntry> next =
                    more.behind(batch.get(batch.size() - 1), new SliceLimits(entries - batch.size(), room));
            room -= bytesOf(next);
            if (next.isEmpty() || room < 0) {
                break;
            }
            batch.addAll(next);
        }
        return batch;
    }

    private static int bytesOf(List<LogEntry> entries) {
        return entries.stream().mapToInt(entry -> entry.payload().length()).sum();
    }

    @Override
    public String toString() {
        return entries + "," + bytes + "," + linger.toMillis();
    }
}
