package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.ship.RunningArchives;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.wal.archive.ArchiveDamage;
import java.util.ArrayList;
import java.util.List;

/** What the status says about an archive that is written, but is damaged or has a gap. Pure. */
final class ArchiveFindings {
    private ArchiveFindings() {}

    static ClusterFinding of(RunningArchives.Damaged archive) {
        ArchiveDamage damage = archive.damage();
        String shard = archive.shard().value();
        String message = "shard " + shard + ": " + describe(archive.place(), damage);
        List<NextAction> actions = new ArrayList<>();
        if (damage.needsState()) {
            actions.add(NextAction.WAIT);
        }
        actions.add(NextAction.inspect("Check the storage, and put the objects back if you have a copy of them."));
        boolean demoted = archive.standing().standby(); // Its slots cannot be changed.
        if (archive.standing().succeeded()) {
            actions.add(NextAction.giveUp("shards", "remove", shard)
                    .explained("If you cannot, remove this shard, whose successors take the writes."));
        } else if (archive.slot().equals("archive") && !demoted) {
            actions.add(NextAction.run("archive", "stop", shard)
                    .explained("If you cannot, end this archive. It still restores its other entries."));
            actions.add(NextAction.run("archive", "start", shard, "{place}").explained("Begin a new one."));
        } else if (!demoted) {
            actions.add(NextAction.run("slots", "drop", shard, archive.slot())
                    .explained("If you cannot, end this archive, and begin one at a new place."));
        }
        return new ClusterFinding(ClusterFinding.Code.ARCHIVE_STOPPED, "", shard, message, actions);
    }

    static String describe(String place, ArchiveDamage damage) {
        return "its archive at " + place + " is damaged: " + damage.cause()
                + damage.lostEntries()
                        .map(entries -> ". It can no longer restore " + entries)
                        .orElse(". Its other pieces still cover all entries")
                + (damage.needsState()
                        ? ", and no later entry until the leader has written a new copy of the state"
                        : ", and its end can be restored");
    }
}
