package io.quorate.paxos.core;

/**
 * Identifies one attempt of one voter to lead. Ballots are ordered by their components, so every ballot of a configuration is higher
 * than all ballots of its predecessors.
 *
 * @param configuration the {@linkplain MemberSet#number number} of the configuration
 * @param round from 1; no voter uses round 0
 * @param seat the voter's position among the configuration's voters
 */
public record Ballot(long configuration, long round, int seat) implements Comparable<Ballot> {
    /** Lower than every ballot that a voter uses. */
    public static final Ballot ZERO = new Ballot(0, 0, 0);

    public Ballot {
        if (configuration < 0 || round < 0 || seat < 0) {
            throw new IllegalArgumentException("negative ballot " + configuration + "." + round + "." + seat);
        }
    }

    /** Returns true if this ballot is higher than the other. */
    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    Ballot max(Ballot other) {
        return other.isAbove(this) ? other : this;
    }

    @Override
    public int compareTo(Ballot other) {
        if (configuration != other.configuration) {
            return Long.compare(configuration, other.configuration);
        }
        return round != other.round ? Long.compare(round, other.round) : Integer.compare(seat, other.seat);
    }

    // The generated equals and hashCode are slow without the optimizing compiler.
    @Override
    public boolean equals(Object other) {
        return other instanceof Ballot that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Long.hashCode(configuration) + Long.hashCode(round)) + seat;
    }

    @Override
    public String toString() {
        return configuration + "." + round + "." + seat;
    }
}
