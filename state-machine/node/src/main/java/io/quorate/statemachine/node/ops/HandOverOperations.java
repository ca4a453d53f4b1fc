package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.DemotionTicket;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.Optional;

/** A shard leader's part in a split or a switchover. Blocking. */
final class HandOverOperations {
    private HandOverOperations() {}

    static LogState state(ManagedShard shard, Duration timeout) {
        VersionOperations.confirmLeads(shard, timeout);
        FollowedLog.Standing standing = shard.shipping().standing();
        StoredTimers.Summary timers = shard.shipping().timers();
        LogStatus status = shard.status();
        Optional<String> obstacle = UserFiles.warning(UserFiles.of(shard.objects()))
                .map(warning -> warning + ", and delete them ('quorate raid delete')")
                .or(() -> standing.problem().map(why -> "has halted: " + why));
        return new LogState(
                status.applied().value(),
                standing.history().encode(),
                standing.standby(),
                standing.fork().isPresent(),
                standing.succeeded(),
                standing.guard().restriction() != ShardGuard.Restriction.NONE,
                status.versions().featureLevel(),
                timers.pending(),
                timers.dividedAtLsn(),
                obstacle,
                Optional.of(shard.shipping().ownedKeys())
                        .filter(keys -> !keys.isAll())
                        .map(OwnedKeys::encode),
                Optional.of(standing.ticket().encode())
                        .filter(any -> status.versions().featureLevel() >= VersionSupport.OWNERSHIP),
                Optional.of(true).filter(yes -> shard.hostedApplication().namesKeys()),
                shard.hostedApplication()
                        .inspection()
                        .map(report -> report.messages().inUse())
                        .filter(inUse -> inUse && !shard.shipping().ownedKeys().isAll()));
    }

    static AdminReplies.Logged demote(ManagedShard shard, HandOverOps.Demotion request, Duration timeout) {
        DemotionTicket ticket;
        try {
            ticket = DemotionTicket.decode(request.ticket());
        } catch (CorruptFormatException e) {
            throw new AdminException(AdminError.INVALID, e.getMessage(), e);
        }
        VersionOperations.checkLeads(shard);
        StandbyOperations.checkIsNotMetadata(shard);
        if (!request.cancels()) {
            StandbyOperations.checkHasNoFiles(shard);
            StandbyOperations.checkHasTimelines(shard);
        }
        AppendOutcome outcome = shard.shipping()
                .applyTicket(new DemotionTicket.Command(ticket, request.cancels()), timeout)
                .join();
        if (outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.OTHER_HISTORY) {
            throw new AdminException(
                    AdminError.CHANGED, "shard " + request.shard() + " was not demoted: " + rejected.message());
        }
        return new AdminReplies.Logged(new Lsn(VersionOperations.committed(
                outcome, request.cancels() ? "the demotion was cancelled" : "the shard became a standby")));
    }

    static HandOverOps.Trims trims(ManagedShard shard) {
        return new HandOverOps.Trims(shard.hostedApplication().instance().trimsSinceVersion().stream()
                .boxed()
                .findAny());
    }

    static AdminReplies.Logged changeKeys(ManagedShard shard, HandOverOps.ChangeKeys request, Duration timeout) {
        KeysCommand command;
        try {
            command = KeysCommand.decode(request.command());
        } catch (CorruptFormatException e) {
            throw new AdminException(AdminError.INVALID, e.getMessage(), e);
        }
        VersionOperations.checkLeads(shard);
        if (shard.descriptor().shard().equals(ShardId.METADATA)) {
            throw new AdminException(AdminError.REFUSED, "shard meta is the cluster's own, and keeps all its keys");
        }
        AppendOutcome outcome = shard.shipping().changeKeys(command, timeout).join();
        return new AdminReplies.Logged(new Lsn(VersionOperations.committed(outcome, "the shard's keys were changed")));
    }

    static AdminReplies.Logged inherit(ManagedShard shard, HandOverOps.Inherit request, Duration timeout) {
        Inheritance inheritance;
        try {
            inheritance = Inheritance.decode(request.inheritance());
        } catch (CorruptFormatException e) {
            throw new AdminException(AdminError.INVALID, e.getMessage(), e);
        }
        LogState now = state(shard, timeout);
        if (now.standby() && (now.lsn() != request.lsn() || !now.history().equals(request.history()))) {
            throw new AdminException(
                    AdminError.INCOMPLETE,
                    "standby " + request.shard() + " ends with entry " + now.lsn()
                            + ", which is not its primary's last entry " + request.lsn());
        }
        AppendOutcome outcome = shard.shipping().inherit(inheritance, timeout).join();
        return new AdminReplies.Logged(new Lsn(VersionOperations.committed(outcome, "the standby was promoted")));
    }
}
