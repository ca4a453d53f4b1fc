package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides how long an archive is kept if the operator has not said. The default bounds a new archive, but it never shortens a running one,
 * and never deletes history that was kept for longer. Blocking.
 */
public final class DefaultKeep {
    public static final Duration OF_NEW_ARCHIVE = Duration.ofDays(30);

    private DefaultKeep() {}

    /** @throws AdminException {@code REFUSED} if the operator has to choose */
    public static Duration of(ClusterCalls calls, ShardId shard, String place) {
        return calls.onLeader(LogOps.SLOTS, new LogOps.Of(shard)).slots().stream()
                .filter(slot -> ArchiveTarget.isOne(slot.target()))
                .map(slot -> ArchiveTarget.parse(slot.target()))
                .filter(running -> running.place().equals(place))
                .map(ArchiveTarget::keep)
                .findAny()
                .orElseGet(() -> forPlace(
                        place,
                        calls.onLeader(
                                shard,
                                LogOps.CHECK_ARCHIVE,
                                new LogOps.Probe(place, Optional.empty(), Optional.of(shard)),
                                calls.deadline())));
    }

    static Duration forPlace(String place, LogOps.Probed found) {
        String choose = "; say how far back a restore must reach, with --keep TIME or --keep forever";
        if (found.problem().isPresent()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the leader cannot tell whether " + place + " has an archive: "
                            + found.problem().get() + choose);
        }
        if (found.ageSeconds().isEmpty()) { // A leader of release 0.9 does not look, and keeps everything by default.
            return ArchiveTarget.FOREVER;
        }
        Duration age = Duration.ofSeconds(found.ageSeconds().get());
        if (age.compareTo(OF_NEW_ARCHIVE) > 0) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the archive at " + place + " reaches back " + age.toDays() + " days, and the default keeps only "
                            + OF_NEW_ARCHIVE.toDays() + choose);
        }
        return OF_NEW_ARCHIVE;
    }
}
