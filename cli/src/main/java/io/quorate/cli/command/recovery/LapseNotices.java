package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Output;
import io.quorate.failover.operations.rejoin.EndingProtection;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.List;

/** Tells the operator which protection a shard loses when it stops being the primary. */
final class LapseNotices {
    private LapseNotices() {}

    /** Announces what ends. A failure is only noted, because the command must report that the shard takes no more writes. */
    static void afterDemotion(ClusterAdmin admin, ShardId shard, Output output) {
        try {
            new EndingProtection(admin, output::note).announce(shard);
        } catch (AdminException e) {
            output.note(
                    "if shard " + shard + " has an archive, that ends; its slots cannot be read: " + e.getMessage());
        }
    }

    /** Returns what the status says about a shard's archive. */
    static List<String> ofArchive(ClusterAdmin admin, ShardId shard) {
        try {
            return admin.typed().status().stream()
                    .flatMap(node -> node.lapses().stream())
                    .filter(lapse -> lapse.shard().equals(shard) && lapse.kind().equals("archive"))
                    .map(lapse -> "shard " + shard + ": " + lapse.text())
                    .distinct()
                    .toList();
        } catch (AdminException shownByTheNextStatus) {
            return List.of();
        }
    }

    /** Returns what the status says about the standbys of a shard that have not confirmed their detachment. */
    static List<String> ofDetachment(ClusterAdmin admin, ShardId shard) {
        try {
            return admin.typed().status().stream()
                    .flatMap(node -> node.findings().stream())
                    .filter(finding -> finding.shard().equals(shard.value())
                            && finding.code().equals(ClusterFinding.Code.DETACHMENT_UNCONFIRMED.toString()))
                    .map(finding -> "warning: " + finding.message())
                    .distinct()
                    .toList();
        } catch (AdminException shownByTheNextStatus) {
            return List.of();
        }
    }

    /** Withdraws the note on an ended archive, and returns whether there was one. */
    static boolean withdraw(ClusterAdmin admin, ShardId shard, Output output) {
        return new EndingProtection(admin, output::note).withdraw(shard);
    }
}
