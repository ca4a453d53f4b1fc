package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ArchiveTarget;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;

/** Tells the operator which protection a shard loses when it stops being the primary. */
final class LapseNotices {
    private LapseNotices() {}

    /** The shard's leader notes an ended archive too, but may not see it before the shard follows its successor or is removed. */
    static void announce(ClusterAdmin admin, ShardId shard, Output output) {
        List<String> standbys = new ArrayList<>();
        for (SlotInfo slot : admin.typed().slots(shard)) {
            String target = slot.target();
            if (ArchiveTarget.isOne(target)) {
                ProtectionLapses.EndedArchive note = new ProtectionLapses.EndedArchive(
                        shard.value(), ArchiveTarget.parse(target).place());
                output.note("shard " + shard + ": " + note.describe());
                send(admin, note, output);
            } else if (!target.isEmpty()) {
                standbys.add(slot.name());
            }
        }
        if (standbys.size() > 1) {
            output.note("shard " + shard + " has the standbys " + String.join(", ", standbys)
                    + ": attach the others to the one that is promoted");
        }
    }

    /** As {@link #announce}, but a failure is only noted, because the command must report that the shard takes no more writes. */
    static void afterDemotion(ClusterAdmin admin, ShardId shard, Output output) {
        try {
            announce(admin, shard, output);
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

    /** Withdraws the note on an ended archive, and returns whether there was one. */
    static boolean withdraw(ClusterAdmin admin, ShardId shard, Output output) {
        return send(admin, new ProtectionLapses.EndedArchive(shard.value(), ""), output);
    }

    /** Commands on a shard must work while the metadata has no leader. */
    private static boolean send(ClusterAdmin admin, ProtectionLapses.EndedArchive note, Output output) {
        try {
            return note.send(NodeModules.calls(admin));
        } catch (AdminException e) {
            output.note("'quorate status' may not show this change of the archive: " + e.getMessage());
            return false;
        }
    }
}
