package io.quorate.failover.detector;

import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * What a replica says about itself. It holds no log position, so it stays equal while the replica keeps up with its writes.
 *
 * @param lagEntries rounded as in {@link ReplicaAssessment}
 * @param problem empty if there is none; long texts are cut
 */
public record ReplicaVitals(
        ShardId shard,
        Generation generation,
        long epoch,
        Optional<PeerId> leader,
        List<Peer> members,
        long lagEntries,
        boolean receivesCheckpoint,
        boolean halted,
        String problem) {
    private static final int MIN_LAG_ENTRIES = 64;
    private static final int MAX_PROBLEM_LENGTH = 500;

    public ReplicaVitals {
        members = List.copyOf(members);
        lagEntries = lagEntries < MIN_LAG_ENTRIES ? 0 : Long.highestOneBit(lagEntries);
        if (problem.codePointCount(0, problem.length()) > MAX_PROBLEM_LENGTH) {
            problem = problem.substring(0, problem.offsetByCodePoints(0, MAX_PROBLEM_LENGTH));
        }
    }
}
