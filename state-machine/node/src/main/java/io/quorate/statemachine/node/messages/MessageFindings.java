package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Reports a shard's messages that wait, and those that it has refused. */
final class MessageFindings {
    /** A failover or a split takes less. */
    private static final long BACKLOG_SECONDS = 10;

    private static final int MAX_OBSTACLES = 3;

    /** What a courier knows: why receivers take no messages, which requests cause the backlog, and which are refused. */
    record Reasons(List<String> obstacles, List<String> causes, List<String> refused) {}

    private MessageFindings() {}

    static List<ClusterFinding> of(ShardId shard, MessageCounts counts, Reasons reasons, long nowMillis) {
        List<String> obstacles = reasons.obstacles();
        List<ClusterFinding> findings = new ArrayList<>();
        long seconds = counts.ageSeconds(nowMillis);
        if (seconds >= BACKLOG_SECONDS) {
            String causes = obstacles.isEmpty()
                    ? "a receiver is slow, or the route sends a key to no shard"
                    : StoredText.of(
                            shard, String.join("; ", obstacles.subList(0, Math.min(obstacles.size(), MAX_OBSTACLES))));
            findings.add(new ClusterFinding(
                    Code.MESSAGES_PENDING,
                    "",
                    shard.value(),
                    shard + " has " + counts.pending() + " undelivered messages, and the oldest was sent " + seconds
                            + " s ago: " + causes
                            + reasons.causes().stream()
                                    .limit(MAX_OBSTACLES)
                                    .map(cause -> "; " + cause)
                                    .collect(Collectors.joining())));
        }
        if (counts.refused() > 0) {
            findings.add(new ClusterFinding(
                    Code.MESSAGES_REFUSED,
                    "",
                    shard.value(),
                    shard + " keeps " + counts.refused() + " messages that their handlers have refused"
                            + reasons.refused().stream()
                                    .findFirst()
                                    .map(name -> ", mostly " + name)
                                    .orElse("")));
        }
        return findings;
    }
}
