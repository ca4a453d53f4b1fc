package io.quorate.failover.operations.rejoin;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.UserFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Tells the operator and the metadata which protection a shard loses when it stops being the primary. Blocking. */
public record EndingProtection(ClusterAdmin admin, Consumer<String> notes) {
    /** The shard's leader notes an ended archive too, but may not see it before the shard follows its successor or is removed. */
    public void announce(ShardId shard) {
        List<String> standbys = new ArrayList<>();
        for (SlotInfo slot : admin.typed().slots(shard)) {
            String target = slot.target();
            if (ArchiveTarget.isOne(target)) {
                ProtectionLapses.EndedArchive note = new ProtectionLapses.EndedArchive(
                        shard.value(), ArchiveTarget.parse(target).place());
                notes.accept("shard " + shard + ": " + note.describe());
                send(note);
            } else if (!target.isEmpty()) {
                standbys.add(slot.name());
            }
        }
        if (standbys.size() > 1) {
            notes.accept("shard " + shard + " has the standbys " + String.join(", ", standbys)
                    + ": attach the others to the one that is promoted");
        }
    }

    /** Warns if a shard has both a standby and striped files, which a promotion would lose. */
    public void warnOfFiles(ShardId shard) {
        try {
            if (admin.typed().slots(shard).stream()
                    .allMatch(slot -> slot.target().isEmpty() || ArchiveTarget.isOne(slot.target()))) {
                return;
            }
            String group = admin.typed()
                    .leader(shard)
                    .descriptor()
                    .orElseThrow()
                    .groupId()
                    .toString();
            LogOps.ObjectQuery query = new LogOps.ObjectQuery(shard, group, Optional.empty(), true);
            if (UserFiles.hasAny(
                    NodeModules.calls(admin).onLeader(LogOps.OBJECTS, query).listing())) {
                notes.accept("warning: no standby receives the striped files of shard " + shard
                        + ", so only a backup protects them against the loss of this cluster");
            }
        } catch (AdminException e) {
            notes.accept("no standby receives striped files, if shard " + shard + " has any: " + e.getMessage());
        }
    }

    /** Withdraws the note on an ended archive, and returns whether there was one. */
    public boolean withdraw(ShardId shard) {
        return send(new ProtectionLapses.EndedArchive(shard.value(), ""));
    }

    /** Commands on a shard must work while the metadata has no leader. */
    private boolean send(ProtectionLapses.EndedArchive note) {
        try {
            return note.send(NodeModules.calls(admin));
        } catch (AdminException e) {
            notes.accept("'quorate status' may not show this change of the archive: " + e.getMessage());
            return false;
        }
    }
}
