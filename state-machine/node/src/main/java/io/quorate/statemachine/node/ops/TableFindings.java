package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.statemachine.app.Inspectable.Report;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import java.util.ArrayList;
import java.util.List;

/** Reports the backlogs of events, and the indexes that duplicates keep unready, in the shards that a node leads. */
final class TableFindings {
    /** A relay that keeps up stays below both. */
    private static final long BACKLOG_EVENTS = 1000;

    private static final long BACKLOG_SECONDS = 10;

    private TableFindings() {}

    static List<ClusterFinding> of(LocalNode node) {
        long nowMillis = System.currentTimeMillis();
        return node.host().stream()
                .flatMap(host -> host.all().stream())
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .flatMap(replica -> replica.hostedApplication().inspection().stream()
                        .flatMap(report -> of(replica.descriptor().shard(), report, nowMillis).stream()))
                .toList();
    }

    static List<ClusterFinding> of(ShardId shard, Report report, long nowMillis) {
        List<ClusterFinding> findings = new ArrayList<>();
        for (String index : report.blockedIndexes()) {
            findings.add(new ClusterFinding(
                    Code.INDEX_UNREADY,
                    "",
                    shard.value(),
                    "the unique index " + index + " of " + shard
                            + " cannot be read, because some rows are duplicates"));
        }
        report.badRow()
                .ifPresent(problem -> findings.add(new ClusterFinding(
                        Code.ROW_INCOMPATIBLE,
                        "",
                        shard.value(),
                        "in " + shard + ", " + StoredText.of(shard, problem))));
        for (Backlog backlog : report.backlogs()) {
            long seconds = backlog.ageSeconds(nowMillis).orElse(0L);
            if (backlog.events() >= BACKLOG_EVENTS || seconds >= BACKLOG_SECONDS) {
                findings.add(new ClusterFinding(
                        Code.EVENTS_PENDING,
                        "",
                        shard.value(),
                        "outbox " + backlog.outbox() + " of " + shard + " has " + (backlog.more() ? "at least " : "")
                                + backlog.events() + " pending events, and the oldest has waited at least " + seconds
                                + " s"));
            }
        }
        return findings;
    }
}
