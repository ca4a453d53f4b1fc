package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.Optional;

/** Moves a replica between following, canvassing, campaigning and leading, and passes the messages of those roles on. */
final class Roles {
    /** How long a new group waits for {@link #campaign}, and a stalled leader for another one, in election timeouts. */
    private static final int PRECEDENCE = 6;

    private final Context context;
    private final Journal journal;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final Learner learner;
    private final Canvass canvass;

    // At most one of these three is not null. If all are, the replica canvasses.
    private Following following;
    private PhaseOne candidacy;
    private Leadership leadership;

    /** A leader's request to campaign that waits for this replica to catch up; null if there is none. */
    private Message.TakeOver takeOver;

    private long takeOverAt;
    private long configuration;
    private boolean electable = true;

    Roles(Context context, Journal journal, SlotLog log, Acceptor acceptor, Learner learner) {
        this.context = context;
        this.journal = journal;
        this.log = log;
        this.acceptor = acceptor;
        this.learner = learner;
        canvass = new Canvass(context, log, acceptor);
        configuration = log.configuration().number();
        if (isNewGroup() && log.configuration().voters() > 1) {
            giveOthersPrecedence();
        }
    }

    /** Returns null unless this replica has won phase 1. */
    Leadership leadership() {
        return leadership;
    }

    /** Returns the leader that this replica follows or is; null if there is none. */
    PeerId leader() {
        if (leadership != null) {
            return context.self;
        }
        return following == null ? null : following.leader;
    }

    /** Returns true if the no-op of the leader that this replica follows or is has been chosen. */
    boolean isInEpoch() {
        return acceptor.isInEpoch();
    }

    View.Status status() {
        if (leadership != null) {
            return leadership.isReady() ? View.Status.LEADER : View.Status.ELECTED;
        }
        return candidacy != null && candidacy.succeeds ? View.Status.ELECTED : View.Status.FOLLOWER;
    }

    void inquiry(PeerId from, Message.Inquiry inquiry) {
        canvass.observe(inquiry.promised());
        canvass.stopAwaiting(from);
        if (following != null && following.leader.equals(from) && !following.ballot.isAbove(inquiry.promised())) {
            resign();
        } else if (following != null) {
            following.doubtIfSilent();
        } else if (leadership != null) {
            leadership.replication.follower(from).ifPresent(this::recheck);
        }
        offer(from, inquiry.committed());
        boolean supports = isCanvassing()
                && canvass.considers(from, inquiry, canLead())
                && !acceptor.hasForgotten()
                && !journal.isStalled();
        context.send(from, new Message.Standing(acceptor.promised(), log.committed(), supports));
    }

    private void recheck(Follower follower) {
        leadership.replication.forget(follower);
        leadership.replication.poll(follower);
    }

    void standing(PeerId from, Message.Standing standing) {
        canvass.observe(standing.promised());
        canvass.answered(from, standing);
        if (isMember() && following == null) {
            offer(from, standing.committed());
        } else {
            learner.catchUp.note(standing.committed());
        }
    }

    void prepare(PeerId from, Message.Prepare prepare) {
        if (!admits(from, prepare.ballot(), prepare.committed()) || acceptor.hasForgotten()) {
            return;
        }
        if (prepare.ballot().isAbove(acceptor.promised()) || isCanvassing()) {
            resign();
            canvass.await(from);
        }
        acceptor.answer(from, prepare);
    }

    void promise(PeerId from, Message.Promise promise) {
        if (candidacy != null) {
            offer(from, promise.committed());
            candidacy.promised(from, promise);
        }
    }

    void rejected(PeerId from, Message.Rejected rejected) {
        canvass.observe(rejected.promised());
        boolean isOwn = leadership != null && leadership.ballot.equals(rejected.ballot())
                || candidacy != null && candidacy.ballot.equals(rejected.ballot());
        // A peer that has deleted its log may keep a promise of the next configuration without the stop sign that leads
        // there.
        boolean lacksStopSign = acceptor.isAhead(rejected.promised()) && rejected.committed() <= log.committed();
        if (isOwn && !lacksStopSign && !learner.catchUp.cannotLearnFrom(from)) {
            resign();
            canvass.restart(context.random.nextLong(context.settings.retryMillis()));
        }
        offer(from, rejected.committed());
    }

    void accept(PeerId from, Message.Accept accept) {
        if (!admits(from, accept.ballot(), accept.committed())) {
            return;
        }
        if (following == null || !following.ballot.equals(accept.ballot())) {
            resign();
            following = new Following(context, log, acceptor, from, accept.ballot());
            canvass.found(from);
        }
        following.accept(accept);
        if (acceptor.received() + 1 < accept.floor() || acceptor.isBehindCheckpoint()) {
            offer(from, accept.committed());
        }
    }

    void accepted(PeerId from, Message.Accepted accepted) {
        if (leadership != null && leadership.ballot.equals(accepted.ballot())) {
            Replication replication = leadership.replication;
            replication.follower(from).ifPresent(follower -> replication.acknowledged(follower, accepted));
        }
    }

    void probe(PeerId from, Message.Probe probe) {
        if (acceptor.refuses(probe.ballot())) {
            reject(from, probe.ballot());
        } else {
            context.send(from, new Message.Confirmed(probe.ballot(), probe.number()));
        }
    }

    void confirmed(PeerId from, Message.Confirmed confirmed) {
        if (leadership != null && leadership.ballot.equals(confirmed.ballot())) {
            ReadProbes reads = leadership.reads;
            leadership.replication.follower(from).ifPresent(follower -> reads.confirmed(follower, confirmed.number()));
        }
    }

    void takeOver(PeerId from, Message.TakeOver request) {
        if (leadership != null) {
            if (leadership.ballot.equals(request.ballot()) && leadership.couldBeElectedWithout(from)) {
                beginCandidacy(true);
            } else if (leadership.ballot.equals(request.ballot())) {
                // An idle follower may have become electable since its last answer.
                leadership.replication.pollAfresh();
            }
            return;
        }
        canvass.observe(request.ballot());
        takeOver = request;
        takeOverAt = context.now;
        offer(from, request.committed());
    }

    void fetched(PeerId from, Message.Fetched fetched) {
        if (leadership == null) {
            learner.catchUp.fetched(from, fetched);
        }
    }

    /** Returns true if this replica may promise a ballot. Otherwise it rejects the ballot or catches up to its configuration. */
    private boolean admits(PeerId from, Ballot ballot, long committed) {
        learner.catchUp.note(committed);
        if (acceptor.refuses(ballot)) {
            reject(from, ballot);
            return false;
        }
        if (acceptor.isAhead(ballot)) {
            if (!learner.catchUp.cannotLearnFrom(from)) {
                resign();
                canvass.await(from);
            }
            offer(from, committed);
            return false;
        }
        return true;
    }

    private void reject(PeerId from, Ballot ballot) {
        context.send(from, new Message.Rejected(ballot, acceptor.promised(), log.committed()));
    }

    /** A leader learns from nothing but its own quorums. */
    private void offer(PeerId from, long committed) {
        if (leadership == null) {
            learner.catchUp.offer(from, committed);
        }
    }

    void peerChanged(PeerId peer, PeerEvent event) {
        if (event == PeerEvent.STARVED) {
            replaceIfLeader(peer);
            return;
        }
        if (event != PeerEvent.RESTARTED) {
            context.setReachable(peer, event == PeerEvent.REACHABLE);
        }
        if (leadership != null) {
            leadership.countReachable();
            if (event != PeerEvent.UNREACHABLE) {
                leadership.replication.follower(peer).ifPresent(this::recheck);
            }
        } else if (following != null && following.leader.equals(peer)) {
            if (event == PeerEvent.UNREACHABLE) {
                resign();
            } else if (event == PeerEvent.RESTARTED) {
                following.doubt();
            }
        } else if (event == PeerEvent.UNREACHABLE) {
            canvass.stopAwaiting(peer);
        } else if (log.configuration().member(peer).isPresent()) {
            canvass.retryNow();
        }
    }

    /** The followers still hear a starved leader, and would support no canvass. If several campaign at once, the highest ballot wins. */
    private void replaceIfLeader(PeerId starved) {
        if (following != null
                && following.leader.equals(starved)
                && following.hasCaughtUp()
                && canLead()
                && log.configuration()
                        .hasMajority(id -> !id.equals(starved)
                                && context.reaches(id)
                                && context.loads.of(id).hasSpareCpu())) {
            beginCandidacy(false);
        }
    }

    void setElectable(boolean isElectable) {
        if (electable != isElectable) {
            electable = isElectable;
            canvass.retryNow();
            if (following != null) {
                following.answerSoon();
            }
        }
    }

    void campaign() {
        if (isNewGroup()) {
            canvass.abstain(0);
            canvass.retryNow();
        }
    }

    void tick() {
        if (leadership != null) {
            leadership.tick();
        } else if (following != null) {
            following.tick();
        }
    }

    /** Commits what is chosen and makes the transitions that are due. */
    void advance() {
        acceptor.refresh();
        acceptor.rejoinIfSafe();
        if (leadership != null && leadership.committed() != log.committed()) {
            // A checkpoint has shown that another leader got further.
            resign();
        }
        if (leadership != null) {
            leadership.commit();
        }
        if (configuration != log.configuration().number()) {
            configuration = log.configuration().number();
            enterConfiguration();
        }
        if (leadership != null) {
            lead();
        } else if (following != null && following.hasTimedOut()) {
            resign();
        }
        takeOverIfDue();
        if (isCanvassing()) {
            canvass();
        }
        if (candidacy != null) {
            continueCandidacy();
        }
        acceptor.refresh();
    }

    /** Sends what depends on the deliveries. */
    void report() {
        if (leadership != null) {
            leadership.delivered(learner.delivery.delivered());
        } else if (following != null) {
            following.acknowledge(learner.delivery.whole(), isWilling());
        }
    }

    /** A stop sign is chosen, which ends every ballot of the old configuration. */
    private void enterConfiguration() {
        if (leadership != null) {
            leadership.replication.announceCommit();
            if (canLead()) {
                beginCandidacy(true);
            } else {
                handOver();
            }
        } else if (following != null) {
            PeerId leader = following.leader;
            resign();
            canvass.await(leader);
        } else if (!canvass.isAwaiting()) {
            resign();
        }
    }

    private void lead() {
        if (journal.isStalled() || leadership.isStalled()) {
            giveOthersPrecedence();
            handOver();
        } else if (!isWilling()) {
            handOver();
        } else if (leadership.hasLostMajority()) {
            resign();
        } else {
            leadership.fallBackIfDue();
        }
    }

    private void handOver() {
        Optional<PeerId> successor = leadership.bestSuccessor();
        successor.ifPresent(leadership::handOver);
        resign();
        successor.ifPresent(canvass::await);
    }

    private void takeOverIfDue() {
        if (takeOver == null) {
            return;
        }
        if (acceptor.promised().isAbove(takeOver.ballot())
                || context.isOverdue(takeOverAt, context.settings.paceMillis(), log.configuration())) {
            takeOver = null;
        } else if (log.committed() >= takeOver.committed() && canLead()) {
            beginCandidacy(false);
        }
    }

    private void canvass() {
        if (canvass.isRoundDue() && seeksLeader()) {
            canvass.beginRound(canLead());
        }
        if (canvass.hasWon()) {
            if (canLead()) {
                beginCandidacy(false);
            } else {
                canvass.withdraw();
            }
        }
    }

    private void beginCandidacy(boolean succeeds) {
        resign();
        takeOver = null;
        candidacy = new PhaseOne(context, log, acceptor, canvass.nextBallot(), succeeds);
    }

    private void continueCandidacy() {
        if (candidacy.isStalled(learner.checkpoints.isBusy())) {
            giveOthersPrecedence();
            resign();
        } else if (!canLead()) {
            resign();
        } else {
            candidacy.ask();
            if (candidacy.hasWon()) {
                leadership = new Leadership(context, log, acceptor, learner.coding, candidacy);
                candidacy = null;
                learner.catchUp.stop();
            }
        }
    }

    /** Leaves the current role, whichever it is, and begins to canvass. */
    private void resign() {
        if (leadership != null) {
            leadership.end();
            canvass.steppedDown();
        }
        leadership = null;
        candidacy = null;
        following = null;
        canvass.restart(0);
    }

    private void giveOthersPrecedence() {
        canvass.abstain(PRECEDENCE * context.settings.paceMillis());
    }

    private boolean isCanvassing() {
        return leadership == null && candidacy == null && following == null;
    }

    private boolean isNewGroup() {
        return acceptor.promised().equals(Ballot.ZERO) && configuration == 1;
    }

    private boolean isMember() {
        return log.configuration().member(context.self).isPresent();
    }

    /** A removed replica goes on asking until the successor has committed, since it may be the only one that knows the stop sign. */
    private boolean seeksLeader() {
        return isMember() || log.history().head().awaitsFirstLeader() && learner.catchUp.announced() == log.committed();
    }

    private boolean isWilling() {
        return electable && !learner.delivery.isHalted() && !acceptor.hasForgotten() && !acceptor.isBehindCheckpoint();
    }

    private boolean canLead() {
        return isWilling()
                && !journal.isStalled()
                && log.configuration().seat(context.self) >= 0
                && log.configuration().hasMajority(context::reaches);
    }

    boolean isIdle() {
        if (leadership != null) {
            return leadership.isIdle() && !journal.isWaiting();
        }
        if (following != null) {
            return following.isIdle();
        }
        return candidacy == null
                && (!seeksLeader()
                        || !canLead() && context.others(log.configuration()).isEmpty());
    }
}
