package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.Objects;

/**
 * The identity of one write. The order of dots is the same on all replicas and says nothing about causality.
 *
 * @param origin the replica that took the write
 * @param sequence counts that origin's writes from 1, without gaps
 */
public record Dot(Origin origin, long sequence) implements Comparable<Dot> {
    public Dot {
        Objects.requireNonNull(origin, "origin");
        if (sequence < 1) {
            throw new IllegalArgumentException("sequence < 1: " + sequence);
        }
    }

    /** Reads what {@link #writeTo} wrote. */
    public static Dot readFrom(Decoder in) {
        return new Dot(Origin.readFrom(in), in.counter());
    }

    /** Writes the origin and the sequence number. */
    public void writeTo(Encoder out) {
        origin.writeTo(out);
        out.number(sequence);
    }

    @Override
    public int compareTo(Dot other) {
        int byOrigin = origin.compareTo(other.origin);
        return byOrigin != 0 ? byOrigin : Long.compare(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return origin + ":" + sequence;
    }
}
