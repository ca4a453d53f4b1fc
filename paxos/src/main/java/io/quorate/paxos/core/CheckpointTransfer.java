package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the log by a checkpoint, this replica's own or a peer's. A peer's checkpoint is installed only after its prefix is on disk, so
 * that a restart in between finds the epoch and the members that belong to it.
 */
final class CheckpointTransfer {
    /** The pause between the requests of a halted replica, in election timeouts. */
    private static final int HEALING_PAUSE = 4;

    private final Context context;
    private final Journal journal;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final Delivery delivery;
    private boolean copying;

    /** The checkpoint that is being installed; null if there is none. */
    private Prefix installing;

    private long endedAt = Long.MIN_VALUE;
    private int healingAttempts;

    CheckpointTransfer(Context context, Journal journal, SlotLog log, Acceptor acceptor, Delivery delivery) {
        this.context = context;
        this.journal = journal;
        this.log = log;
        this.acceptor = acceptor;
        this.delivery = delivery;
    }

    boolean isBusy() {
        return copying || installing != null;
    }

    void request(PeerId from, long minIndex) {
        if (!isBusy()) {
            copying = true;
            context.emit(new Action.FetchCheckpoint(from, minIndex));
        }
    }

    /** A halted replica asks the other members in turn for a checkpoint that covers the entry it refused. */
    void healIfDue() {
        if (!wantsHealing() || !context.elapsed(endedAt, HEALING_PAUSE * context.settings.paceMillis())) {
            return;
        }
        List<PeerId> others = context.others(log.configuration());
        request(others.get(Math.floorMod(healingAttempts++, others.size())), delivery.delivered() + 1);
    }

    boolean wantsHealing() {
        return delivery.isHalted()
                && !isBusy()
                && !context.others(log.configuration()).isEmpty();
    }

    void received(Prefix prefix) {
        endCopy();
        if (prefix.index() > delivery.delivered()) {
            installing = prefix;
            delivery.suspend();
            acceptor.expect(Optional.of(prefix));
            journal.afterSync(new Action.InstallCheckpoint(prefix));
            return;
        }
        context.emit(new Action.DiscardCheckpoint());
        if (prefix.index() > log.committed()) {
            // The replica started from a checkpoint that is at least as new, and lacked only the prefix.
            log.rebase(prefix);
            acceptor.save();
            trim();
        }
    }

    void endCopy() {
        if (!copying) {
            throw context.bug("a checkpoint's copy has ended, but none was requested");
        }
        copying = false;
        endedAt = context.now;
    }

    void installed(boolean healthy) {
        if (installing == null) {
            throw context.bug("a checkpoint is installed, but none was received");
        }
        log.rebase(installing);
        delivery.resumeAfter(installing.index(), healthy);
        installing = null;
        acceptor.expect(Optional.empty());
        trim();
    }

    /** The expected prefix stays on disk, because the checkpoint may have been left in place for a restart. */
    void installFailed() {
        if (installing == null) {
            throw context.bug("a checkpoint's installation has failed, but none was received");
        }
        installing = null;
        endedAt = context.now;
        delivery.haltSuspended();
    }

    void compact(long upTo) {
        long index = Math.min(upTo, Math.min(log.stored(), delivery.delivered()));
        if (index > log.base()) {
            log.rebase(log.history().covering(index).at(index));
            acceptor.save();
        }
        trim();
    }

    private void trim() {
        journal.afterSync(new Action.Trim(log.base()));
    }
}
