package io.quorate.cli.demo;

import java.util.List;
import java.util.function.Supplier;

/**
 * What the demonstration found.
 *
 * @param sent entries appended
 * @param acknowledged entries answered as committed
 * @param found the fewest acknowledged entries that a voter holds byte for byte under their LSN
 * @param longestGapMillis longest time without an acknowledgement while entries were outstanding
 * @param killed the leader that was killed and started again
 * @param added the peer that was added
 * @param removed the peer that was removed
 * @param equal true if nothing is missing, nothing was applied twice, and all voters are equal
 * @param voters each current voter
 * @param directory where the nodes' logs and data are, if they were kept
 */
public record DemoReport(
        int sent,
        int acknowledged,
        int found,
        long longestGapMillis,
        Killed killed,
        String added,
        String removed,
        boolean equal,
        List<Voter> voters,
        String directory) {
    public DemoReport {
        voters = List.copyOf(voters);
    }

    /** How many voters there are once one was added and one removed. */
    private static final int VOTERS = 3;

    private static final int MAX_READINGS = 5;

    /** The fewest acknowledged entries that one of them holds; 0 without voters. */
    static int found(List<Voter> voters) {
        return voters.stream().mapToInt(Voter::found).min().orElse(0);
    }

    /** Reads the voters again while their LSNs differ, because an idle writer's keep-alive can be applied between two of the reads. */
    static List<Voter> atOneLsn(Supplier<List<Voter>> reading) {
        List<Voter> voters = reading.get();
        for (int i = 1; i < MAX_READINGS && !haveOneLsn(voters); i++) {
            voters = reading.get();
        }
        return voters;
    }

    private static boolean haveOneLsn(List<Voter> voters) {
        return voters.stream().map(Voter::lsn).distinct().count() == 1;
    }

    /** True if everything sent was acknowledged, every voter holds all of it and nothing else, and all have one state. */
    static boolean equal(int sent, int acknowledged, List<Voter> voters) {
        return voters.size() == VOTERS
                && acknowledged == sent
                && voters.stream().allMatch(voter -> voter.entries() == sent && voter.found() == acknowledged)
                && voters.stream().noneMatch(voter -> voter.digest().isEmpty())
                && voters.stream().map(Voter::digest).distinct().count() == 1
                && haveOneLsn(voters);
    }

    /**
     * The leader that was killed.
     *
     * @param node its name
     * @param exitStatus of its process: 137 where SIGKILL ended it
     * @param acknowledged entries answered as committed by the end of its process
     */
    public record Killed(String node, int exitStatus, int acknowledged) {}

    /**
     * One voter.
     *
     * @param entries entries that it holds in all
     * @param found acknowledged entries that it holds byte for byte under their LSN
     */
    public record Voter(String node, long lsn, String digest, int entries, int found) {}
}
