package io.quorate.topology;

import io.quorate.topology.api.Stable;

/**
 * The life of a shard: raised each time that one of its name is made anew, as by a restore. A message or entry of a lower generation
 * changes nothing (fencing compares generation first, then epoch).
 *
 * @param value from 1
 */
@Stable
public record Generation(long value) implements Comparable<Generation> {
    /** The first life of a shard. */
    public static final Generation FIRST = new Generation(1);

    /** What a recovery from a lost majority adds. Creating a shard again adds 1, so the two never yield the same generation. */
    private static final long RECOVERY_STEP = 1_000_000;

    public Generation {
        if (value < 1) {
            throw new IllegalArgumentException("generation < 1: " + value);
        }
    }

    /** The life behind this one. */
    public Generation next() {
        return new Generation(Math.addExact(value, 1));
    }

    /** Returns the generation in which the shard continues after a recovery from a lost majority. */
    public Generation recovered() {
        return new Generation(Math.addExact(value, RECOVERY_STEP));
    }

    /** Returns this generation without its recoveries. It changes only when the shard is created again. */
    public Generation created() {
        return new Generation((value - 1) % RECOVERY_STEP + 1);
    }

    @Override
    public int compareTo(Generation other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
