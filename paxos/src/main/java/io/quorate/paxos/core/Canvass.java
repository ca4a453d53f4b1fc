package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a replica does while it has no leader: it asks the members in rounds. If a majority has no leader either, it may campaign. The
 * rounds change no promise, so a replica that is cut off or returns disturbs no leader. As in OmniPaxos, connectivity decides and not the
 * length of the log.
 */
final class Canvass {
    /** The longest pause between rounds, in retry intervals. */
    private static final int MAX_BACKOFF = 8;

    private final Context context;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final Set<PeerId> supporters = new HashSet<>();
    private Ballot highest = Ballot.ZERO;
    private long supportedAt = Long.MIN_VALUE;
    private int bid;
    private int rounds;
    private boolean hasYielded;

    /** The next round is due after a pause, which grows with the load unless it is 0, so that a slow round is not repeated. */
    private long pauseMillis;

    private long pausedAt;
    private long bidsFrom;

    /** True if this replica has led and has not told its followers since. */
    private boolean owesNotice;

    /** The replica that is expected to lead soon; null if there is none. */
    private PeerId awaited;

    private long awaitedSince;

    Canvass(Context context, SlotLog log, Acceptor acceptor) {
        this.context = context;
        this.log = log;
        this.acceptor = acceptor;
        pausedAt = context.now;
        bidsFrom = context.now;
    }

    /** Begins again, after the loss of a leader or of a campaign. */
    void restart(long delayMillis) {
        withdraw();
        rounds = 0;
        hasYielded = false;
        awaited = null;
        pause(delayMillis);
    }

    private void pause(long millis) {
        pausedAt = context.now;
        pauseMillis = millis;
    }

    void withdraw() {
        supporters.clear();
        bid = 0;
    }

    /** Makes no bid for some time, which gives other voters precedence. */
    void abstain(long millis) {
        bidsFrom = context.now + millis;
    }

    void steppedDown() {
        owesNotice = true;
    }

    /** Ends the search. Former followers of this replica that the new leader cannot reach would otherwise go on waiting for it. */
    void found(PeerId leader) {
        abstain(0);
        if (owesNotice) {
            inquire(context.others(log.configuration()).stream()
                    .filter(member -> !member.equals(leader))
                    .toList());
        }
    }

    /** Starts the next round now, because its outcome may differ from the last one's. */
    void retryNow() {
        pause(0);
    }

    /** Neither asks nor supports others while a peer campaigns. */
    void await(PeerId candidate) {
        restart(0);
        awaited = candidate;
        awaitedSince = context.now;
    }

    void stopAwaiting(PeerId peer) {
        if (peer.equals(awaited)) {
            awaited = null;
        }
    }

    boolean isAwaiting() {
        return awaited != null
                && !context.isOverdue(awaitedSince, 2 * context.settings.paceMillis(), log.configuration());
    }

    void observe(Ballot ballot) {
        highest = highest.max(ballot);
    }

    /** Returns a ballot above all that this replica has promised or seen in the current configuration. */
    Ballot nextBallot() {
        MemberSet configuration = log.configuration();
        long round = Stream.of(
                        acceptor.promised(), highest, log.history().head().origin())
                .filter(ballot -> ballot.configuration() == configuration.number())
                .mapToLong(Ballot::round)
                .max()
                .orElse(0);
        return new Ballot(configuration.number(), round + 1, configuration.seat(context.self));
    }

    boolean isRoundDue() {
        return !isAwaiting()
                && !hasMajority()
                && (pauseMillis == 0 || context.isOverdue(pausedAt, pauseMillis, log.configuration()));
    }

    void beginRound(boolean canLead) {
        withdraw();
        if (canLead && context.now >= bidsFrom) {
            bid = 1 + context.random.nextInt(Integer.MAX_VALUE);
            supporters.add(context.self);
        }
        long retry = context.settings.retryMillis();
        rounds = Math.min(rounds + 1, MAX_BACKOFF);
        long backoff = retry * rounds + context.random.nextLong(retry);
        pause(context.now < bidsFrom ? Math.min(backoff, bidsFrom - context.now) : backoff);
        inquire(context.others(log.configuration()));
    }

    private void inquire(List<PeerId> members) {
        owesNotice = false;
        Message inquiry =
                new Message.Inquiry(acceptor.promised(), log.configuration().number(), log.committed(), bid);
        members.forEach(member -> context.send(member, inquiry));
    }

    /** Decides whether this replica, which has no leader, supports a bid. */
    boolean considers(PeerId from, Message.Inquiry inquiry, boolean canLead) {
        if (inquiry.bid() <= 0) {
            if (bid > 0 && !supporters.contains(from)) {
                // The sender may have just started or lost its leader, and would now support this replica.
                retryNow();
            }
            return false;
        }
        boolean isFarBehind = log.committed() - inquiry.committed() > context.settings.maxOpenSlots();
        if (isAwaiting() || inquiry.configuration() < log.configuration().number() || canLead && isFarBehind) {
            return false;
        }
        if (!hasYielded && (bid == 0 || outbids(inquiry))) {
            // Yielding avoids a duel. It happens only once, because the other replica may be unable to win.
            hasYielded = true;
            withdraw();
            pause(2 * context.settings.retryMillis());
        }
        return true;
    }

    private boolean outbids(Message.Inquiry inquiry) {
        return inquiry.committed() != log.committed() ? inquiry.committed() > log.committed() : inquiry.bid() > bid;
    }

    void answered(PeerId from, Message.Standing standing) {
        if (bid > 0 && standing.supports() && !hasMajority()) {
            supporters.add(from);
            supportedAt = context.now;
        }
    }

    /**
     * Returns true if this replica may campaign. On a node that is behind, the support may be outdated by a rival's prepare that is still
     * in the queue, so the replica first waits for that queue. Once it has promised its own ballot, it could only depose that rival.
     */
    boolean hasWon() {
        return hasMajority() && context.elapsed(supportedAt, context.loads.own().queueMillis());
    }

    private boolean hasMajority() {
        return bid > 0 && log.configuration().hasMajority(supporters::contains);
    }
}
