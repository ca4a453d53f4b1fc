package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Switchover;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.statemachine.node.lineage.core.Successor;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardShipping.PrimaryNews;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.TimelineReserve;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Making a primary of a standby, and the reverse; on the shard's leader. Blocking. */
final class StandbyOperations {
    private StandbyOperations() {}

    static Switchover promote(
            ManagedShard shard, LogOps.Promote request, Duration timeout, Optional<LineageKeeper> lineage) {
        VersionOperations.checkLeads(shard);
        ShardView view = new HostedView(shard);
        if (request.besides()) {
            lineage.flatMap(keeper -> keeper.holdRestored(view)).ifPresent(why -> {
                throw new AdminException(LineageOperations.RESTORE_FENCED, why);
            });
        } else {
            lineage.ifPresent(keeper -> HostedView.ofAny(shard).ifPresent(keeper::record));
            lineage.flatMap(keeper -> keeper.objectionToPromotion(view)).ifPresent(why -> {
                throw new AdminException(
                        AdminError.REFUSED, "shard " + shard.descriptor().shard() + " cannot be promoted: " + why);
            });
        }
        Optional<PrimaryNews> primary = shard.shipping().primary();
        Optional<String> halves = lineage.flatMap(
                        keeper -> keeper.neighborsOf(view).successor())
                .filter(successor -> !request.besides() && successor.split())
                .map(successor -> successor.side()
                        + " had taken its place, and was split; no half has answered, and "
                        + (successor.halves() == Successor.Halves.FENCEABLE
                                ? "the halves stop when they hear of this promotion, unless they were switched over to another cluster"
                                : "nothing fences the halves"));
        boolean diverged = shard.shipping().standing().diverged();
        boolean held = !request.besides()
                && lineage.filter(keeper -> keeper.neighborsOf(view).state() == SideState.HELD)
                        .isPresent();
        AppendOutcome outcome = (held
                        ? shard.shipping().promoteRestored(timeout)
                        : shard.shipping().promote(request.besides(), timeout))
                .join();
        long lsn = VersionOperations.committed(outcome, "the standby was promoted");
        List<String> notCarriedOver = lineage.filter(keeper -> !request.besides())
                .map(keeper -> keeper.promoted(view))
                .orElse(List.of());
        return report(
                shard,
                lsn,
                Optional.of(diverged),
                primary,
                Stream.concat(halves.stream(), notCarriedOver.stream()).toList());
    }

    /**
     * The ban is a record in the shard's own log, so each promotion is either before it or refused. It takes the place of an arbiter's guard,
     * because the arbiter still grants leases if another standby was promoted. A shard below feature level 8 can have none.
     */
    static AdminOperation.Empty banPromotion(ManagedShard shard, Duration timeout) {
        VersionOperations.checkLeads(shard);
        try {
            shard.shipping().fencing().catchUp(timeout).join();
        } catch (CompletionException e) {
            throw new AdminException(AdminError.NOT_LEADER, e.getCause().getMessage(), e);
        }
        Standing standing = shard.shipping().standing();
        if (standing.fork().isEmpty()
                && !FamilyMember.of(shard.descriptor(), standing).isDemoted()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "shard " + shard.descriptor().shard() + " was promoted or attached meanwhile; nothing was changed");
        }
        if (!standing.guard().forbidsPromotion()
                && shard.status().versions().featureLevel() >= VersionSupport.FAILOVER) {
            VersionOperations.committed(
                    shard.shipping()
                            .fencing()
                            .change(new ShardGuard.Swap(standing.guard(), ShardGuard.IN_DOUBT), timeout)
                            .join(),
                    "its promotion was banned");
        }
        return AdminOperation.EMPTY;
    }

    /**
     * {@code {shard, successor?, forGood?}}, with the history of who took its place: it takes no more appends, or never again; what follows it
     * gets the rest. Refused if the successor's log does not go on where this one was, or striped files would be left behind.
     */
    static Switchover demote(
            ManagedShard shard, LogOps.Demote request, Duration timeout, Optional<LineageKeeper> lineage) {
        VersionOperations.checkLeads(shard);
        checkIsNotMetadata(shard);
        Optional<LogHistory> successor =
                DescriptorJson.parse(() -> request.successor().map(LogHistory::decode));
        checkHasNoFiles(shard);
        List<String> warnings = List.of();
        if (successor.isEmpty()) {
            checkHasTimelines(shard);
            warnings = lineage.flatMap(keeper -> HostedView.ofAny(shard).map(keeper::beforeDemotion))
                    .orElse(List.of());
        }
        boolean forGood = successor.isPresent() && request.forGood().orElse(false);
        AppendOutcome outcome = (forGood
                        ? shard.shipping().succeed(successor.get(), timeout)
                        : shard.shipping().demote(successor, timeout))
                .join();
        long lsn = VersionOperations.committed(outcome, "the shard became a standby");
        return report(shard, lsn, Optional.empty(), Optional.empty(), warnings);
    }

    static void checkIsNotMetadata(ManagedShard shard) {
        if (shard.descriptor().shard().equals(ShardId.METADATA)) {
            throw new AdminException(
                    "REFUSED", "shard meta is the cluster's own; as a standby it would stop all administration");
        }
    }

    /** The demotion of a standby changes nothing, so an operation that has begun can continue. */
    static void checkHasTimelines(ManagedShard shard) {
        Standing standing = shard.shipping().standing();
        TimelineReserve.objectionToDemotion(standing.history())
                .filter(why -> !standing.standby())
                .ifPresent(why -> {
                    throw new AdminException(
                            AdminError.REFUSED, "shard " + shard.descriptor().shard() + " " + why);
                });
    }

    /** One that is published just behind this look is not lost either: a standby that has files follows nobody, and is not split. */
    static void checkHasNoFiles(ManagedShard shard) {
        UserFiles.warning(UserFiles.of(shard.objects())).ifPresent(warning -> {
            String then = shard.shipping().standing().standby()
                    ? "; docs/standby.md says how to go on with a standby that has files"
                    : ", delete them ('quorate raid delete'), and put them where the writes go afterwards";
            throw new AdminException("HAS_FILES", "shard " + shard.descriptor().shard() + " " + warning + then);
        });
    }

    private static Switchover report(
            ManagedShard shard,
            long lsn,
            Optional<Boolean> diverged,
            Optional<PrimaryNews> primary,
            List<String> notCarriedOver) {
        Standing standing = shard.shipping().standing();
        boolean guarded = standing.guard().restriction() != ShardGuard.Restriction.NONE;
        boolean fenced =
                guarded && !standing.standby() && shard.shipping().fencing().isFenced();
        return new Switchover(
                guarded,
                guarded ? Optional.of(fenced) : Optional.empty(),
                standing.standby(),
                standing.copying(),
                standing.history().life(),
                standing.history().encode(),
                standing.fork().map(Lsn::value),
                lsn,
                diverged,
                primary.map(news -> news.lsn().value()),
                primary.map(news -> news.age().toMillis()),
                notCarriedOver);
    }
}
