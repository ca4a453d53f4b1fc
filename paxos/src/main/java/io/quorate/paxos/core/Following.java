package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.OptionalLong;

/**
 * A replica's tie to one leader. While the leader's node is reachable and nothing is outstanding, the follower is silent and trusts it: a
 * leader that steps down says so until it finds its successor.
 */
final class Following {
    final PeerId leader;
    final Ballot ballot;

    private final Context context;
    private final SlotLog log;
    private final Acceptor acceptor;
    private long announced;
    private boolean inDoubt;
    private long heardAt;
    private long askedAt = Long.MIN_VALUE;
    private long askedForBallotAt = Long.MIN_VALUE;
    /** When this follower asked the oldest question that the leader has not answered. */
    private OptionalLong unansweredSince = OptionalLong.empty();

    private boolean answerDue;
    private boolean gap;
    private long sentDurable = -1;
    private long sentFull = -1;

    Following(Context context, SlotLog log, Acceptor acceptor, PeerId leader, Ballot ballot) {
        this.context = context;
        this.log = log;
        this.acceptor = acceptor;
        this.leader = leader;
        this.ballot = ballot;
        acceptor.follow(ballot);
    }

    void accept(Message.Accept accept) {
        heardAt = context.now;
        askedAt = context.now;
        inDoubt = false;
        unansweredSince = OptionalLong.empty();
        announced = Math.max(announced, accept.committed());
        long before = acceptor.received();
        acceptor.accept(accept);
        gap = accept.first() > acceptor.received() + 1;
        // New votes are acknowledged when they are durable.
        answerDue |= acceptor.received() == before;
    }

    void answerSoon() {
        answerDue = true;
    }

    /** Sends an acknowledgment if there is news or the leader has asked. */
    void acknowledge(long whole, boolean electable) {
        if (!answerDue && acceptor.durable() == sentDurable && acceptor.full() == sentFull) {
            return;
        }
        sentDurable = acceptor.durable();
        sentFull = acceptor.full();
        context.send(
                leader,
                new Message.Accepted(
                        ballot, acceptor.received(), sentDurable, sentFull, log.committed(), whole, gap, electable));
        answerDue = false;
        gap = false;
    }

    /** The leader's node has restarted or closed a group, so the leader must confirm that it is still there. */
    void doubt() {
        if (!isWaiting()) {
            heardAt = context.now;
            askedAt = Long.MIN_VALUE;
            unansweredSince = OptionalLong.empty();
        }
        inDoubt = true;
    }

    /** Another member has lost the leader. That is a reason to check on it, unless it has just been heard. */
    void doubtIfSilent() {
        if (context.isOverdue(heardAt, context.settings.paceMillis(), leader)) {
            doubt();
        }
    }

    void tick() {
        if (needsNewBallot() && context.isOverdue(askedForBallotAt, context.settings.stallTimeoutMillis(), leader)) {
            askedForBallotAt = context.now;
            context.send(leader, new Message.TakeOver(ballot, log.committed()));
        }
        if (isWaiting() && context.isOverdue(askedAt, context.settings.retryMillis(), leader)) {
            askedAt = context.now;
            unansweredSince = OptionalLong.of(unansweredSince.orElse(askedAt));
            context.send(leader, new Message.Inquiry(acceptor.promised(), ballot.configuration(), log.committed(), 0));
        }
    }

    /** Returns true if the leader has left this follower's questions unanswered. */
    boolean hasTimedOut() {
        return isWaiting() && hasAskedInVain();
    }

    /** The first question leaves only after one wait for the queues, and its answer takes another. */
    private boolean hasAskedInVain() {
        return context.isOverdue(heardAt, context.settings.unansweredMillis(), leader)
                && unansweredSince.isPresent()
                && context.isOverdue(unansweredSince.getAsLong(), context.settings.retryMillis(), leader);
    }

    /** Returns true if this follower has all that its leader has said to be committed. */
    boolean hasCaughtUp() {
        return log.committed() >= announced;
    }

    private boolean isWaiting() {
        return inDoubt || !hasCaughtUp() || !context.reaches(leader);
    }

    /** A voter that has deleted its log can take part in elections again only after one that the others have held without it. */
    private boolean needsNewBallot() {
        return acceptor.hasForgotten() && !isWaiting() && log.configuration().seat(context.self) >= 0;
    }

    boolean isIdle() {
        return !isWaiting() && !needsNewBallot();
    }
}
