package io.quorate.topology.quorum;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/**
 * The voters of one configuration: one set normally, two while the configuration changes (joint consensus, Raft thesis,
 * section 4.3).
 *
 * @param current voters now, or the new voters during a change; at least one
 * @param previous the old voters during a change, otherwise empty
 * @param <P> type of peer id
 */
public record VoterSets<P extends Comparable<? super P>>(Set<P> current, Set<P> previous) {
    public VoterSets {
        current = Set.copyOf(current);
        previous = Set.copyOf(previous);
        if (current.isEmpty()) {
            throw new IllegalArgumentException("no voter");
        }
    }

    /**
     * Voters of a configuration that is not being changed.
     *
     * @throws IllegalArgumentException if there are none
     */
    public static <P extends Comparable<? super P>> VoterSets<P> of(Set<P> current) {
        return new VoterSets<>(current, Set.of());
    }

    /** Smallest number of a set of {@code voters} that any two such subsets intersect in. */
    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /** True if the acknowledging peers hold a majority of the current and, in a change, of the previous voters. */
    public boolean isMajority(Set<P> acknowledged) {
        return holds(acknowledged, VoterSets::majority);
    }

    /**
     * True if the acknowledging peers are a write quorum of the current and, in a change, of the previous voters.
     *
     * @param rule the rule for a number of voters
     */
    public boolean isWriteQuorum(Set<P> acknowledged, IntFunction<QuorumRule> rule) {
        return holds(acknowledged, voters -> rule.apply(voters).write());
    }

    /** Voters, old and new, that are not among the acknowledging peers; in order. */
    public TreeSet<P> missing(Set<P> acknowledged) {
        TreeSet<P> missing = new TreeSet<>(current);
        missing.addAll(previous);
        missing.removeAll(acknowledged);
        return missing;
    }

    /** All voters, old and new, in order. */
    public TreeSet<P> all() {
        return missing(Set.of());
    }

    private boolean holds(Set<P> peers, IntUnaryOperator quorum) {
        return count(current, peers) >= quorum.applyAsInt(current.size())
                && (previous.isEmpty() || count(previous, peers) >= quorum.applyAsInt(previous.size()));
    }

    private static <P> long count(Set<P> voters, Set<P> peers) {
        return voters.stream().filter(peers::contains).count();
    }
}
