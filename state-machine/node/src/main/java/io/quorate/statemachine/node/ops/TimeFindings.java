package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardTimes;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the {@link ShardTimes} of the shards that a node leads into findings. */
final class TimeFindings {
    private static final Duration KEY_LIFETIME = Duration.ofHours(24);

    /** Well above the difference between synchronized clocks. */
    private static final Duration DATE_TOLERANCE = Duration.ofMinutes(1);

    private TimeFindings() {}

    static List<ClusterFinding> of(LocalNode node) {
        NodeId self = node.identity().node();
        List<ClusterFinding> findings = new ArrayList<>();
        for (ManagedShard replica : node.host().map(ShardHost::all).orElse(List.of())) {
            ShardId shard = replica.descriptor().shard();
            replica.recentFailures().times().ifPresent(times -> findings.addAll(of(self, shard, times)));
        }
        return findings;
    }

    static List<ClusterFinding> of(NodeId leader, ShardId shard, ShardTimes times) {
        List<ClusterFinding> findings = new ArrayList<>();
        times.oldestKeyMillis().ifPresent(oldest -> {
            Duration kept = Duration.ofMillis(Math.max(0, times.clusterMillis() - oldest));
            if (kept.compareTo(KEY_LIFETIME) < 0) {
                findings.add(new ClusterFinding(
                        Code.IDEMPOTENCY_KEYS_EVICTED,
                        "",
                        shard.value(),
                        "the idempotency keys of " + shard + " fill their room, so a repeat after more than "
                                + describe(kept) + " may be applied again"));
            }
        });
        timeAhead(leader, shard, times)
                .ifPresent(message ->
                        findings.add(new ClusterFinding(Code.TIME_AHEAD, leader.value(), shard.value(), message)));
        return findings;
    }

    /** Cluster time is left out, because it only measures durations, and nothing could bring it back to the clock. */
    private static Optional<String> timeAhead(NodeId leader, ShardId shard, ShardTimes times) {
        Duration ahead = Duration.ofMillis(times.dateMillis().orElse(times.clockMillis()) - times.clockMillis());
        return ahead.compareTo(DATE_TOLERANCE) > 0
                ? Optional.of("the dates of " + shard + " are " + describe(ahead) + " ahead of the clock of its leader "
                        + leader + ", and stand still until that reaches them")
                : Optional.empty();
    }

    private static String describe(Duration time) {
        return (time.toHours() > 0 ? time.toHours() + " h " : "") + time.toMinutesPart() + " min";
    }
}
