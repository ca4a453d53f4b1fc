package io.quorate.statemachine.shard.standby;

import io.quorate.statemachine.shard.read.PrimaryWatch;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipRequest;
import java.util.Optional;

/**
 * Keeps former leaders of a primary from a standby's leader: refuses an epoch below the highest that has sent something, or that of the last entry
 * here. Epochs count within one life of the log.
 *
 * <p>The fence comes down for a sender whose majority confirmed it as leader after the fence went up, which no deposed one achieves. Else a primary that
 * was put back to an earlier image of its disks would never have its log compared, and one forged epoch would end all shipping. Thread-safe.
 */
final class EpochFence {
    private final PrimaryWatch primary;

    /** Of the senders whose epochs are meant. */
    private LogHistory history = LogHistory.NONE;

    private long epoch;
    /** Of the time at which {@link #epoch} was set. */
    private long sinceToken;
    /** That of the last entry, when it was looked at last: it raises the fence once. */
    private long loggedEpoch;

    EpochFence(PrimaryWatch primary) {
        this.primary = primary;
    }

    /**
     * Why a request is not taken; empty if its epoch is nothing against it.
     *
     * @param sender history of a log that this one may follow
     * @param asksOnly whether it carries neither entries nor a state: that raises nothing, lest it keep out a farewell that nobody repeats
     */
    synchronized Optional<Rejected> objectionTo(
            ShipRequest request, LogHistory sender, boolean asksOnly, Standing own) {
        if (request.epoch() == 0) {
            return Optional.empty();
        }
        learn(sender, own);
        // a sender says how far it is only behind a linearizable read, which it began when it had the token
        boolean confirmed = request.current().value() > 0 && primary.isLater(request.token(), sinceToken);
        if (request.epoch() < epoch && !confirmed) {
            return Optional.of(new Rejected(
                    RejectReason.STALE_EPOCH,
                    "the sender led in epoch " + request.epoch() + ", and this standby knows of epoch " + epoch));
        }
        if (request.epoch() != epoch && (confirmed || !asksOnly)) {
            set(request.epoch());
        }
        return Optional.empty();
    }

    private void learn(LogHistory sender, Standing own) {
        if (!sender.equals(history)) {
            history = sender;
            loggedEpoch = 0;
            set(0);
        }
        if (sender.equals(own.history()) && own.epoch() != loggedEpoch) {
            loggedEpoch = own.epoch();
            if (loggedEpoch > epoch) {
                set(loggedEpoch);
            }
        }
    }

    private void set(long next) {
        epoch = next;
        sinceToken = primary.token();
    }
}
