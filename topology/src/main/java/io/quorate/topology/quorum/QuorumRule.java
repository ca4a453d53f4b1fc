package io.quorate.topology.quorum;

/**
 * How many of a configuration's voters must have an entry on their disks. Any two such write quorums share a voter. In a change of
 * configuration the rule holds for the old and for the new voters: see {@link VoterSets#isWriteQuorum}.
 *
 * @param voters voters of the configuration, from 1
 * @param write voters of a write quorum: more than half
 */
public record QuorumRule(int voters, int write) {
    public QuorumRule {
        if (write > voters) {
            throw new IllegalArgumentException("no rule for " + voters + " voters: write quorum " + write);
        }
        if (2 * write <= voters) {
            throw new IllegalArgumentException(
                    "two write quorums of " + write + " among " + voters + " voters need not share one");
        }
    }

    /**
     * Write concern QUORUM(n). A Raft group elects by majority all the same.
     *
     * @param n voters that a write waits for; raised to a majority, lowered to all where there are fewer
     */
    public static QuorumRule flexible(int voters, int n) {
        return new QuorumRule(voters, Math.max(VoterSets.majority(voters), Math.min(n, voters)));
    }
}
