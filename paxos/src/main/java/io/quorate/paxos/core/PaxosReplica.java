package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One replica of one Multi-Paxos group: acceptor, learner and, when elected, leader. It is deterministic and owned by one thread. Each
 * call is an event, and passes its {@link Action actions} to the sink before it returns. The argument {@code now} is a time in
 * milliseconds that never falls. An {@link IllegalStateException} means a bug, after which the replica must not be used.
 */
public final class PaxosReplica {
    private final Context context;
    private final Journal journal;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final Learner learner;
    private final Roles roles;
    private final Changes changes;
    private View view;

    /**
     * Starts a replica, which may emit actions at once.
     *
     * @throws IllegalArgumentException if the checkpoint is older than the log's base
     */
    public PaxosReplica(
            long now,
            PeerId self,
            PaxosSettings settings,
            Recovered recovered,
            RandomGenerator random,
            Consumer<Action> sink) {
        context = new Context(now, self, settings, random, sink);
        journal = new Journal(context);
        log = new SlotLog(context, journal, recovered);
        acceptor = new Acceptor(context, journal, log, recovered);
        learner = new Learner(context, journal, log, acceptor, recovered.checkpointIndex());
        roles = new Roles(context, journal, log, acceptor, learner);
        changes = new Changes(context, log, roles, learner);
        view = currentView();
        context.emit(new Action.ViewChanged(view));
        settle();
    }

    /** Takes a message that was addressed to this peer's incarnation. The sender need not be a member. */
    public void receive(long now, PeerId from, Message message) {
        context.now = now;
        if (!from.equals(context.self)) {
            dispatch(from, message);
        }
        settle();
    }

    private void dispatch(PeerId from, Message message) {
        switch (message) {
            case Message.Accept accept -> roles.accept(from, accept);
            case Message.Accepted accepted -> roles.accepted(from, accepted);
            case Message.Probe probe -> roles.probe(from, probe);
            case Message.Confirmed confirmed -> roles.confirmed(from, confirmed);
            case Message.Inquiry inquiry -> roles.inquiry(from, inquiry);
            case Message.Standing standing -> roles.standing(from, standing);
            case Message.Prepare prepare -> roles.prepare(from, prepare);
            case Message.Promise promise -> roles.promise(from, promise);
            case Message.Rejected rejected -> roles.rejected(from, rejected);
            case Message.TakeOver takeOver -> roles.takeOver(from, takeOver);
            case Message.Fetch fetch -> learner.reader.serve(from, fetch);
            case Message.Fetched fetched -> roles.fetched(from, fetched);
            case Message.Gather gather -> learner.reader.serve(from, gather);
            case Message.Gathered gathered -> learner.gathering.gathered(from, gathered);
        }
    }

    /** Takes an event of the node's {@link PeerLiveness}, about any peer. */
    public void peerChanged(long now, PeerId peer, PeerEvent event) {
        context.now = now;
        if (!peer.equals(context.self)) {
            roles.peerChanged(peer, event);
        }
        settle();
    }

    /** Lets time pass. Call this every {@link PaxosSettings#tickMillis} unless the replica {@link #isIdle}. */
    public void tick(long now) {
        context.now = now;
        roles.tick();
        settle();
    }

    /** Returns true if the replica needs no tick before the next other call. */
    public boolean isIdle() {
        return !acceptor.hasUnsavedCommit() && changes.isIdle() && roles.isIdle() && learner.isIdle();
    }

    /** Reports that all records up to this sequence number are on disk. */
    public void durable(long now, long sequence) {
        context.now = now;
        journal.durable(sequence);
        settle();
    }

    /** Answers a {@link Action.Load}. An unreadable slot is {@link Vote#damaged}; the list is empty if the first slot was trimmed. */
    public void loaded(long now, long id, List<Vote> votes) {
        context.now = now;
        learner.reader.loaded(id, votes);
        settle();
    }

    /** Returns why {@link #propose} must not be called now: {@code NOT_LEADER} or {@code QUEUE_FULL}. */
    public Optional<RejectReason> refusal() {
        Leadership leadership = roles.leadership();
        if (leadership == null || !leadership.isReady() || leadership.isSealed()) {
            return Optional.of(RejectReason.NOT_LEADER);
        }
        return leadership.isFull() ? Optional.of(RejectReason.QUEUE_FULL) : Optional.empty();
    }

    /** Places a payload that is not empty, in the epoch of the {@link #view}, and returns its index. There must be no {@link #refusal}. */
    public long propose(long now, Bytes payload) {
        if (payload.isEmpty()) {
            throw new IllegalArgumentException("the payload is empty");
        }
        if (refusal().isPresent()) {
            throw context.bug(
                    "a payload is proposed despite the refusal " + refusal().get());
        }
        context.now = now;
        return roles.leadership().propose(payload);
    }

    /** Begins a linearizable read, which ends with {@link Action.ReadConfirmed} or {@link Action.ReadFailed}. */
    public void read(long now, long id) {
        context.now = now;
        Leadership leadership = roles.leadership();
        if (leadership == null || !leadership.isReady()) {
            context.emit(new Action.ReadFailed(id, context.self + " does not lead, or not yet"));
        } else {
            // The read may be a follower's, which then waits for this commit.
            leadership.replication.announceCommit();
            leadership.reads.begin(id, log.committed());
        }
        settle();
    }

    /** Sends the followers their entries and the last commit at once, instead of with the next proposal or tick. */
    public void hurry(long now) {
        context.now = now;
        if (roles.leadership() != null) {
            roles.leadership().replication.hurry();
            roles.leadership().replication.announceCommit();
        }
    }

    /** Reports that the application has applied the deliveries up to this index. */
    public void applied(long now, long index) {
        context.now = now;
        learner.delivery.applied(index);
        settle();
    }

    /** Reports that the application refused the delivery at this index. The shell drops later deliveries until a checkpoint is installed. */
    public void halted(long now, long index) {
        context.now = now;
        learner.delivery.halt(index);
        settle();
    }

    /** Gives up the log up to an index that a durable checkpoint covers. A {@link Action.Trim} follows, even if nothing changes. */
    public void compact(long now, long upTo) {
        context.now = now;
        learner.checkpoints.compact(upTo);
        settle();
    }

    /** Reports that the requested checkpoint is on this node's disk, and not yet installed. */
    public void checkpointReceived(long now, Prefix prefix) {
        context.now = now;
        learner.checkpoints.received(prefix);
        settle();
    }

    /** Reports that the requested checkpoint could not be copied, or was too old. */
    public void checkpointFailed(long now) {
        context.now = now;
        learner.checkpoints.endCopy();
        settle();
    }

    /** Reports that a restart would now begin at the received checkpoint. If the application is not {@code healthy}, it is halted. */
    public void checkpointInstalled(long now, boolean healthy) {
        context.now = now;
        learner.checkpoints.installed(healthy);
        settle();
    }

    /** Reports that the received checkpoint was not installed. The replica still votes and logs, and is halted until it installs another. */
    public void checkpointInstallFailed(long now) {
        context.now = now;
        learner.checkpoints.installFailed();
        settle();
    }

    /** Begins a change, which ends with {@link Action.Finished} within the timeout. There is one at a time. */
    public void change(long now, long id, Change change, long timeoutMillis) {
        context.now = now;
        changes.begin(id, change, timeoutMillis);
        settle();
    }

    /** Answers a {@link Action.Pause}. */
    public void paused(long now, long id) {
        context.now = now;
        changes.paused(id);
        settle();
    }

    /** A replica that is not electable gives up leadership and does not campaign. A new replica is electable. */
    public void setElectable(long now, boolean electable) {
        context.now = now;
        roles.setElectable(electable);
        settle();
    }

    /** Starts the first election of a new group without the usual wait; does nothing if there has been one. */
    public void campaign(long now) {
        context.now = now;
        roles.campaign();
        settle();
    }

    /** While memory is scarce, the following events cache, load and deliver ahead only a small part of the window. */
    public void setMemoryScarce(boolean scarce) {
        context.memoryScarce = scarce;
    }

    /** In the following events, timeouts and retries allow for these loads, which come from {@link PeerLiveness#loads}. */
    public void setLoads(Loads loads) {
        context.loads = loads;
    }

    /** Returns the heap of the entries that this replica keeps in memory. One that is both cached and not yet applied counts twice. */
    public long heldBytes() {
        return log.heapBytes() + learner.delivery.heapBytes();
    }

    /** Returns the status, the leader and the members. */
    public View view() {
        return view;
    }

    /** Returns the extent of the log. */
    public ReplicaProgress progress() {
        Leadership leadership = roles.leadership();
        return new ReplicaProgress(
                log.base(),
                acceptor.lastLogged(),
                acceptor.lastDurable(),
                log.committed(),
                learner.catchUp.announced(),
                leadership == null ? -1 : Math.min(acceptor.durable(), leadership.replication.slowest(true)));
    }

    /** Returns the slot up to which a member has this leader's log on disk; -1 if this replica does not lead in that epoch or does not know. */
    public long durableOn(PeerId member, long epoch) {
        if (view.status() != View.Status.LEADER || view.epoch() != epoch) {
            return -1;
        }
        if (member.equals(context.self)) {
            return recoverable(acceptor.durable(), acceptor.full());
        }
        return roles.leadership()
                .replication
                .follower(member)
                .map(follower -> recoverable(follower.durable, follower.full))
                .orElse(-1L);
    }

    /** A share alone preserves nothing, so it counts only once its slot is chosen. */
    private long recoverable(long durable, long full) {
        return Math.min(durable, Math.max(full, log.committed()));
    }

    /** Returns the prefix that ends at an index from the base to the committed slot: for a checkpoint, or to read an old entry. */
    public Optional<Prefix> prefixAt(long index) {
        if (index < log.base() || index > log.committed()) {
            return Optional.empty();
        }
        return Optional.of(log.history().covering(index).at(index));
    }

    /** Returns what is wrong with this replica, in words for an operator. */
    public Optional<String> problem() {
        if (journal.isStalled()) {
            return Optional.of(
                    "the disk has not completed a write for " + context.settings.stallTimeoutMillis() + " ms");
        }
        Staged waiting = learner.delivery.staged().peek();
        if (waiting != null && waiting.vote.isDamaged()) {
            return Optional.of(damaged(waiting.vote.slot()));
        }
        if (log.committed() < log.last() && log.vote(log.committed() + 1).isDamaged() && !acceptor.isInEpoch()) {
            return Optional.of(damaged(log.committed() + 1));
        }
        if (acceptor.hasForgotten() && log.configuration().seat(context.self) >= 0) {
            return Optional.of(
                    "this voter's log was deleted, so it takes no part in elections until the others have held one");
        }
        return Optional.empty();
    }

    private static String damaged(long slot) {
        return "the record of index " + slot + " is damaged, and no other member has supplied it yet";
    }

    /** Ends every event: each part does what the event has made possible. */
    private void settle() {
        roles.advance();
        learner.advance();
        roles.report();
        changes.advance();
        acceptor.saveCommitIfDue();
        Leadership leadership = roles.leadership();
        log.evict(Math.min(
                learner.doneUpTo(), leadership == null ? Long.MAX_VALUE : leadership.replication.slowest(false)));
        if (hasViewChanged()) {
            view = currentView();
            context.emit(new Action.ViewChanged(view));
        }
        log.checkInvariants();
    }

    private boolean hasViewChanged() {
        return view.status() != roles.status()
                || view.epoch() != log.history().head().epoch()
                || view.configuration().number() != log.configuration().number()
                || !Objects.equals(view.leader().orElse(null), roles.leader())
                || !view.newcomer().equals(changes.newcomer());
    }

    private View currentView() {
        return new View(
                roles.status(),
                Optional.ofNullable(roles.leader()),
                log.history().head().epoch(),
                log.configuration(),
                changes.newcomer());
    }
}
