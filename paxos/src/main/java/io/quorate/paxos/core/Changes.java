package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.Optional;

/**
 * Carries out one change of members or one transfer at a time. A stop sign is proposed only when the newcomer and a majority of the next
 * configuration have the log, with full copies of all coded slots. The change succeeds when that configuration has committed an entry.
 */
final class Changes {
    /** How long a transfer waits for an unreachable target before it has paused proposals, in election timeouts. */
    private static final int UNREACHABLE_TIMEOUTS = 4;

    private enum Stage {
        /** Nothing is to change, but that is only certain if this replica still leads. */
        CONFIRMING,
        CATCHING_UP,
        PAUSING,
        /** The stop sign is proposed. */
        SEALED,
        /** Proposals are paused, and the target of a transfer gets the last ones. */
        DRAINING,
        /** The target of a transfer was asked to campaign. */
        HANDED_OVER
    }

    private static final class Request {
        long id;
        long startedAt;
        long subjectSeenAt;
        long timeoutMillis;
        Stage stage;
        Leadership leadership;
        MemberSet next;

        /** The peer that is added, promoted or to lead; null for a removal. */
        PeerId subject;

        Optional<Peer> newcomer = Optional.empty();
        boolean isTransfer;
        long probe;
        long neededDurable;
        long neededWhole = -1;
        long askedAt = Long.MIN_VALUE;
    }

    private final Context context;
    private final SlotLog log;
    private final Roles roles;
    private final Learner learner;

    /** Null if no change is under way. */
    private Request request;

    Changes(Context context, SlotLog log, Roles roles, Learner learner) {
        this.context = context;
        this.log = log;
        this.roles = roles;
        this.learner = learner;
    }

    boolean isIdle() {
        return request == null;
    }

    Optional<Peer> newcomer() {
        return request == null || request.leadership != roles.leadership() ? Optional.empty() : request.newcomer;
    }

    void begin(long id, Change change, long timeoutMillis) {
        try {
            request = plan(change);
            request.id = id;
            request.startedAt = context.now;
            request.subjectSeenAt = context.now;
            request.timeoutMillis = timeoutMillis;
        } catch (MembershipException refused) {
            context.emit(
                    new Action.Finished(id, Optional.of(new Action.Failure(refused.fate(), refused.getMessage()))));
        }
    }

    private Request plan(Change change) {
        Leadership leadership = roles.leadership();
        if (request != null || leadership != null && leadership.isSealed()) {
            throw new MembershipException(Fate.BUSY, "another change of members or leadership is under way");
        }
        Request planned = new Request();
        if (change instanceof Change.Transfer transfer) {
            planned.isTransfer = true;
            planned.subject = transfer.target();
            if (leadership == null && planned.subject.equals(roles.leader())) {
                planned.stage = Stage.HANDED_OVER;
                return planned;
            }
        }
        if (leadership == null || !leadership.isReady()) {
            throw new MembershipException(Fate.PASSING, context.self + " does not lead, or not yet; ask the leader");
        }
        planned.leadership = leadership;
        planned.next = ChangeRules.after(change, log.configuration());
        planned.neededDurable = log.committed();
        if (planned.isTransfer ? planned.subject.equals(context.self) : planned.next == log.configuration()) {
            planned.stage = Stage.CONFIRMING;
            planned.probe = leadership.reads.probe();
            return planned;
        }
        planned.stage = Stage.CATCHING_UP;
        if (change instanceof Change.Put put) {
            planned.subject = put.peer().id();
            if (log.configuration().member(planned.subject).isEmpty()) {
                planned.newcomer = Optional.of(put.peer());
                leadership.replication.addNewcomer(planned.subject);
            }
        }
        if (!planned.isTransfer) {
            planned.neededWhole = leadership.suspendCoding();
        }
        // Only fresh answers count, because a follower may have closed its replica while the group was idle.
        leadership.replication.pollAfresh();
        return planned;
    }

    void paused(long id) {
        if (request == null || request.id != id || request.stage != Stage.PAUSING || !stillLeads()) {
            return;
        }
        if (request.isTransfer) {
            request.stage = Stage.DRAINING;
        } else {
            request.stage = Stage.SEALED;
            request.leadership.seal(request.next);
        }
    }

    void advance() {
        if (request == null) {
            return;
        }
        if (request.stage == Stage.SEALED) {
            awaitSuccessor();
        } else if (request.stage == Stage.HANDED_OVER && !stillLeads()) {
            awaitNewLeader();
        } else if (!stillLeads()) {
            fail(Fate.PASSING, context.self + " lost leadership before the change began; ask the new leader");
        } else {
            continueAsLeader();
        }
        if (request != null && context.elapsed(request.startedAt, request.timeoutMillis)) {
            timeOut();
        }
    }

    private boolean stillLeads() {
        return request.leadership != null && request.leadership == roles.leadership();
    }

    private void continueAsLeader() {
        request.leadership.replication.hurry();
        if (request.isTransfer && isTargetLost()) {
            Fate fate = request.stage == Stage.HANDED_OVER ? Fate.INDETERMINATE : Fate.PASSING;
            fail(fate, request.subject + " cannot be reached, so it did not take over");
        } else if (request.stage == Stage.CONFIRMING && request.leadership.reads.isConfirmed(request.probe)) {
            finish(Optional.empty());
        } else if (request.stage == Stage.CATCHING_UP) {
            awaitCatchUp();
        } else if (request.stage == Stage.DRAINING || request.stage == Stage.HANDED_OVER) {
            handOverIfDrained();
        }
    }

    private boolean isTargetLost() {
        long grace = request.stage == Stage.CATCHING_UP ? UNREACHABLE_TIMEOUTS : 0;
        return !context.reaches(request.subject)
                && context.elapsed(request.startedAt, grace * context.settings.paceMillis());
    }

    /** A change may have minutes for its catch-up, and a peer that died must not block all other changes for that long. */
    private void awaitCatchUp() {
        if (isSubjectCaughtUp() || context.reaches(request.subject)) {
            request.subjectSeenAt = context.now;
        }
        if (context.elapsed(request.subjectSeenAt, context.settings.stallTimeoutMillis())) {
            fail(Fate.PASSING, request.subject + " cannot be reached, so it did not catch up");
        } else {
            pauseIfCaughtUp();
        }
    }

    private void pauseIfCaughtUp() {
        if (request.isTransfer && subject().answered && !subject().electable) {
            fail(Fate.REFUSED, request.subject + " cannot lead now: it is halted or not electable");
        } else if (isSubjectCaughtUp() && (request.isTransfer || request.next.hasMajority(this::isCaughtUp))) {
            request.stage = Stage.PAUSING;
            context.emit(new Action.Pause(request.id));
            if (request.isTransfer) {
                // Writers wait from here on, so a target that hangs gets no more than the stall timeout.
                long limit = context.now - request.startedAt + context.settings.stallTimeoutMillis();
                request.timeoutMillis = Math.min(request.timeoutMillis, limit);
            }
        }
    }

    private Follower subject() {
        return request.leadership.replication.follower(request.subject).orElseThrow();
    }

    /** A member whose address changes cannot be reached before the change, so it need not have caught up. */
    private boolean isSubjectCaughtUp() {
        if (request.subject == null) {
            return true;
        }
        boolean keepsRole = !request.isTransfer
                && log.configuration()
                        .member(request.subject)
                        .map(Peer::role)
                        .equals(request.next.member(request.subject).map(Peer::role));
        return keepsRole || isCaughtUp(request.subject);
    }

    private boolean isCaughtUp(PeerId peer) {
        if (peer.equals(context.self)) {
            return learner.delivery.whole() >= request.neededWhole;
        }
        Replication replication = request.leadership.replication;
        return replication
                .follower(peer)
                .filter(follower -> follower.answered && replication.streamsTo(follower))
                .filter(follower -> follower.durable >= request.neededDurable && follower.whole >= request.neededWhole)
                .isPresent();
    }

    private void handOverIfDrained() {
        long last = request.leadership.replication.last();
        if (log.committed() == last
                && subject().durable >= last
                && context.isOverdue(request.askedAt, context.settings.retryMillis(), request.subject)) {
            request.stage = Stage.HANDED_OVER;
            request.askedAt = context.now;
            request.leadership.handOver(request.subject);
        }
    }

    private void awaitNewLeader() {
        if (roles.leader() == null || !roles.isInEpoch()) {
            return;
        }
        if (request.subject.equals(roles.leader())) {
            finish(Optional.empty());
        } else {
            fail(Fate.PASSING, roles.leader() + " was elected in place of " + request.subject);
        }
    }

    private void awaitSuccessor() {
        // Until a later ballot has chosen something, or the stop sign itself is chosen, the outcome is open.
        if (!log.history().head().origin().isAbove(request.leadership.ballot)
                || roles.status() == View.Status.ELECTED) {
            return;
        }
        MemberSet current = log.configuration();
        if (current.number() < request.next.number()) {
            fail(
                    Fate.PASSING,
                    "another leader replaced the stop sign, so the members are unchanged; ask the new leader");
        } else if (!current.equals(request.next)) {
            fail(Fate.INDETERMINATE, "another leader has changed the members meanwhile");
        } else if (!log.history().head().awaitsFirstLeader() || learner.catchUp.announced() > log.committed()) {
            finish(Optional.empty());
        }
    }

    private void timeOut() {
        String within = " within " + request.timeoutMillis + " ms";
        switch (request.stage) {
            case CONFIRMING -> fail(Fate.PASSING, "no majority confirmed the leader" + within);
            case CATCHING_UP ->
                fail(
                        Fate.PASSING,
                        (isSubjectCaughtUp() ? "a majority of the new voters" : request.subject) + " did not catch up"
                                + within);
            case PAUSING, DRAINING -> fail(Fate.PASSING, "the proposals in flight did not end" + within);
            case SEALED -> fail(Fate.INDETERMINATE, "the new members did not elect a leader" + within);
            default -> fail(Fate.INDETERMINATE, request.subject + " did not take over" + within);
        }
    }

    private void fail(Fate fate, String message) {
        finish(Optional.of(new Action.Failure(fate, message)));
    }

    private void finish(Optional<Action.Failure> failure) {
        if (stillLeads()) {
            request.leadership.resumeCoding();
            request.newcomer.ifPresent(peer -> request.leadership.replication.removeNewcomer(peer.id()));
        }
        context.emit(new Action.Finished(request.id, failure));
        request = null;
    }
}
