package io.quorate.statemachine.messages;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;

/** Reports a shard's messages that wait, and those that it has refused. */
final class MessageFindings {
    /** A failover or a split takes less. */
    private static final long BACKLOG_SECONDS = 10;

    private static final int MAX_OBSTACLES = 3;

    private MessageFindings() {}

    static List<ClusterFinding> of(ShardId shard, MessageCounts counts, List<String> obstacles, long nowMillis) {
        List<ClusterFinding> findings = new ArrayList<>();
        long seconds = counts.ageSeconds(nowMillis);
        if (seconds >= BACKLOG_SECONDS) {
            String causes = obstacles.isEmpty()
                    ? "a receiver is slow, or the route sends a key to no shard"
                    : String.join("; ", obstacles.subList(0, Math.min(obstacles.size(), MAX_OBSTACLES)));
            findings.add(new ClusterFinding(
                    Code.MESSAGES_PENDING,
                    "",
                    shard.value(),
                    shard + " has " + counts.pending() + " undelivered messages, and the oldest was sent " + seconds
                            + " s ago: " + causes));
        }
        if (counts.refused() > 0) {
            findings.add(new ClusterFinding(
                    Code.MESSAGES_REFUSED,
                    "",
                    shard.value(),
                    shard + " keeps " + counts.refused() + " messages that their handlers have refused"));
        }
        return findings;
    }
}
