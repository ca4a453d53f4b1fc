package io.quorate.failover.operations.handover;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** Decides what becomes of the arbiter, the standbys and the archives of a shard that is split. */
final class SplitDependents {
    private SplitDependents() {}

    /** A sealed shard cannot detach a standby any more, which could later be promoted beside the halves. */
    static void check(ShardLeader source, LogState state, List<SlotInfo> slots, Optional<String> archives) {
        if (state.guarded()) {
            throw source.refusal(
                    "has an arbiter; run 'quorate standby arbiter remove' and 'standby detach', and protect each half after the split");
        }
        for (SlotInfo slot : slots) {
            if (ArchiveTarget.isOne(slot.target())) {
                source.checkArchive(slot);
                if (archives.isEmpty()) {
                    throw source.refusal(
                            "is archived, and each half needs an archive of its own; give a location with --archive");
                }
            } else if (!slot.target().isEmpty() && !ShipTarget.SPLIT_SLOTS.contains(slot.name())) {
                throw source.refusal("has the standby '" + slot.name()
                        + "', which cannot follow two shards; run 'quorate standby detach',"
                        + " and attach one to each half after the split");
            }
        }
    }

    static List<SlotInfo> archives(List<SlotInfo> slots) {
        return slots.stream().filter(slot -> ArchiveTarget.isOne(slot.target())).toList();
    }

    static ArchiveTarget archiveOf(ShardId half, SlotInfo slot, Optional<String> root) {
        ArchiveTarget old = ArchiveTarget.parse(slot.target());
        String place = root.orElseThrow().replaceAll("/+$", "") + "/" + half
                + (slot.name().equals("archive") ? "" : "." + slot.name());
        if ((place + "/").startsWith(old.place().replaceAll("/+$", "") + "/")) {
            throw new IllegalArgumentException(
                    place + " is inside its present archive; give another location with --archive");
        }
        return new ArchiveTarget(place, old.compression(), old.flush(), old.state(), old.keep(), old.maxBacklogBytes())
                .withMarker(old.marked() && !place.startsWith("s3://"));
    }
}
