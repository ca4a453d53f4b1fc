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

    /** It leaves nine times as long again until commands are refused. The existing rows of a captured table stay below it. */
    private static final int FILLING_PERCENT = 10;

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
            findings.addAll(warnings(shard, backlog));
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

    /** They quote no reason, because that is a consumer's text and may hold stored values. */
    private static List<ClusterFinding> warnings(ShardId shard, Backlog backlog) {
        String outbox = "outbox " + backlog.outbox() + " of " + shard;
        List<ClusterFinding> findings = new ArrayList<>();
        if (backlog.setAside() > 0) {
            String events = backlog.setAside() == 1 ? "1 event" : backlog.setAside() + " events";
            findings.add(new ClusterFinding(
                    Code.EVENTS_SET_ASIDE,
                    "",
                    shard.value(),
                    outbox + " has set aside " + events + " that its consumers could not handle"));
        }
        if (backlog.fullPercent() >= FILLING_PERCENT) {
            String state = backlog.fullPercent() >= 100
                    ? " is full, so the commands that emit to it are refused, and such timers and messages wait"
                    : " has used " + backlog.fullPercent()
                            + "% of its limit, at which the commands that emit to it are refused";
            findings.add(new ClusterFinding(Code.OUTBOX_FILLING, "", shard.value(), outbox + state));
        }
        return findings.stream()
                .map(finding -> finding.with("{outbox}", backlog.outbox()))
                .toList();
    }
}
