package io.quorate.paxos.core;

import io.quorate.topology.PeerId;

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
        }
        inDoubt = true;
    }

    /** Another member has lost the leader. That is a reason to check on it, unless it has just been heard. */
    void doubtIfSilent() {
        if (context.elapsed(heardAt, context.settings.paceMillis())) {
            doubt();
        }
    }

    void tick() {
        if (needsNewBallot() && context.elapsed(askedForBallotAt, context.settings.stallTimeoutMillis())) {
            askedForBallotAt = context.now;
            context.send(leader, new Message.TakeOver(ballot, log.committed()));
        }
        if (isWaiting() && context.elapsed(askedAt, context.settings.retryMillis())) {
            askedAt = context.now;
            context.send(leader, new Message.Inquiry(acceptor.promised(), ballot.configuration(), log.committed(), 0));
        }
    }

    /** Returns true if the leader has left this follower's questions unanswered. */
    boolean hasTimedOut() {
        return isWaiting() && context.elapsed(heardAt, context.settings.unansweredMillis());
    }

    private boolean isWaiting() {
        return inDoubt || log.committed() < announced || !context.reaches(leader);
    }

    /** A voter that has deleted its log can take part in elections again only after one that the others have held without it. */
    private boolean needsNewBallot() {
        return acceptor.hasForgotten() && !isWaiting() && log.configuration().seat(context.self) >= 0;
    }

    boolean isIdle() {
        return !isWaiting() && !needsNewBallot();
    }
}
