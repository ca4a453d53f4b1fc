package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A set of writes that holds, for each origin, all writes up to a sequence number. Immutable. */
public final class VersionVector {
    /** Holds no write. */
    public static final VersionVector EMPTY = new VersionVector(new Origin[0], new long[0]);

    /** Sorted and distinct. Vectors with the same origins may share the array. */
    private final Origin[] origins;
    /** All are positive. */
    private final long[] sequences;

    private VersionVector(Origin[] origins, long[] sequences) {
        this.origins = origins;
        this.sequences = sequences;
    }

    /** Returns the smallest vector that covers the dots. */
    public static VersionVector of(Dot... dots) {
        VersionVector vector = EMPTY;
        for (Dot dot : dots) {
            vector = vector.with(dot);
        }
        return vector;
    }

    /** Reads what {@link #writeTo} wrote. */
    public static VersionVector readFrom(Decoder in) {
        List<Dot> dots = in.list(Dot::readFrom);
        for (int i = 1; i < dots.size(); i++) {
            if (dots.get(i - 1).origin().compareTo(dots.get(i).origin()) >= 0) {
                throw in.corrupt("the origins of a version vector are not in order");
            }
        }
        return ofSorted(dots);
    }

    private static VersionVector ofSorted(List<Dot> dots) {
        Origin[] origins = new Origin[dots.size()];
        long[] sequences = new long[dots.size()];
        for (int i = 0; i < origins.length; i++) {
            origins[i] = dots.get(i).origin();
            sequences[i] = dots.get(i).sequence();
        }
        return new VersionVector(origins, sequences);
    }

    /** Writes the last dot of each origin, in order. Equal vectors give equal bytes. */
    public void writeTo(Encoder out) {
        out.list(dots(), (to, dot) -> dot.writeTo(to));
    }

    /** Returns the highest sequence number of an origin, or 0. */
    public long get(Origin origin) {
        int at = Arrays.binarySearch(origins, origin);
        return at < 0 ? 0 : sequences[at];
    }

    /** Returns the last dot of each origin, in the order of the origins. */
    public List<Dot> dots() {
        List<Dot> dots = new ArrayList<>(origins.length);
        for (int i = 0; i < origins.length; i++) {
            dots.add(new Dot(origins[i], sequences[i]));
        }
        return dots;
    }

    /** Returns whether it holds no write. */
    public boolean isEmpty() {
        return origins.length == 0;
    }

    /** Returns the number of writes that it holds. */
    public long count() {
        return Arrays.stream(sequences).sum();
    }

    /** Returns whether it holds a write. */
    public boolean covers(Dot dot) {
        return get(dot.origin()) >= dot.sequence();
    }

    /** Returns whether it holds all writes of another vector. */
    public boolean covers(VersionVector other) {
        for (int i = 0; i < other.origins.length; i++) {
            if ((origins == other.origins ? sequences[i] : get(other.origins[i])) < other.sequences[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns a vector that also holds a write and the earlier ones of its origin. */
    public VersionVector with(Dot dot) {
        int at = Arrays.binarySearch(origins, dot.origin());
        if (at < 0) {
            List<Dot> dots = dots();
            dots.add(-at - 1, dot);
            return ofSorted(dots);
        }
        if (sequences[at] >= dot.sequence()) {
            return this;
        }
        long[] raised = sequences.clone();
        raised[at] = dot.sequence();
        return new VersionVector(origins, raised);
    }

    /** Returns a vector that holds no write of an origin. */
    public VersionVector without(Origin origin) {
        return ofSorted(
                dots().stream().filter(dot -> !dot.origin().equals(origin)).toList());
    }

    /** Returns the union: the higher number for each origin. */
    public VersionVector join(VersionVector other) {
        if (covers(other)) {
            return this;
        }
        List<Dot> dots = new ArrayList<>();
        int mine = 0;
        for (Dot dot : other.dots()) {
            long sequence = dot.sequence();
            for (; mine < origins.length && origins[mine].compareTo(dot.origin()) <= 0; mine++) {
                if (origins[mine].equals(dot.origin())) {
                    sequence = Math.max(sequence, sequences[mine]);
                } else {
                    dots.add(new Dot(origins[mine], sequences[mine]));
                }
            }
            dots.add(new Dot(dot.origin(), sequence));
        }
        dots.addAll(dots().subList(mine, origins.length));
        return ofSorted(dots);
    }

    /** Returns the intersection: the lower number for each origin. */
    public VersionVector meet(VersionVector other) {
        if (other.covers(this)) {
            return this;
        }
        List<Dot> dots = new ArrayList<>();
        for (int i = 0; i < origins.length; i++) {
            long common = Math.min(sequences[i], other.get(origins[i]));
            if (common > 0) {
                dots.add(new Dot(origins[i], common));
            }
        }
        return ofSorted(dots);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VersionVector vector
                && Arrays.equals(sequences, vector.sequences)
                && Arrays.equals(origins, vector.origins);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(origins) + Arrays.hashCode(sequences);
    }

    @Override
    public String toString() {
        return dots().toString();
    }
}
