package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Phase 2 of one ballot: places entries, and commits them in order. A coded slot follows CRaft's rule. With N voters of which F may fail,
 * it is chosen once F + K hold a share or a majority holds a full copy, so that every majority can restore it.
 */
final class Leadership {
    final Ballot ballot;
    final Replication replication;
    final ReadProbes reads;

    private final Context context;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final Coding coding;
    private final MemberSet configuration;
    private final int voters;
    private final int majority;

    /** The last slot of the recovery, which holds this leader's no-op unless a stop sign was recovered. */
    private final long opening;

    private long committed;
    private boolean ready;
    private boolean sealed;
    private long progressAt;
    private long delivered;
    private boolean reachesMajority = true;
    private long majorityLostAt;

    private boolean codingSuspended;
    private long lastCoded;
    private long fellBackAt;

    /** A voter counts as a holder of new shares only if it has the log up to here. */
    private long codingResumesAt;

    Leadership(Context context, SlotLog log, Acceptor acceptor, Coding coding, PhaseOne won) {
        this.context = context;
        this.log = log;
        this.acceptor = acceptor;
        this.coding = coding;
        ballot = won.ballot;
        configuration = log.configuration();
        voters = configuration.voters();
        majority = configuration.majority();
        committed = log.committed();
        progressAt = context.now;
        fellBackAt = context.now;
        replication = new Replication(context, log, ballot);
        reads = new ReadProbes(context, ballot, replication.followers(), configuration);
        acceptor.follow(ballot);
        won.recover(coding).forEach(entry -> place(entry, List.of()));
        opening = replication.last();
        sealed = log.vote(opening).entry() instanceof Entry.StopSign;
        lastCoded = opening;
        codingResumesAt = opening;
        replication.pushAll();
    }

    /** Returns the slot up to which the log was committed while this replica led. */
    long committed() {
        return committed;
    }

    boolean isReady() {
        return ready;
    }

    /** Returns true once a stop sign is placed. Nothing may follow it. */
    boolean isSealed() {
        return sealed;
    }

    boolean isFull() {
        return replication.last() - committed >= context.settings.maxOpenSlots()
                || replication.openWeight() >= context.settings.windowBytes();
    }

    long propose(Bytes bytes) {
        Entry.Payload payload = new Entry.Payload(ballot, bytes);
        boolean codes = bytes.length() >= context.settings.codingThresholdBytes() && mayCode();
        place(payload, codes ? coding.split(payload, context.settings.dataShares(), voters) : List.of());
        replication.pushAll();
        return replication.last();
    }

    /** Places a stop sign. */
    void seal(MemberSet next) {
        place(new Entry.StopSign(ballot, next), List.of());
        sealed = true;
        replication.pushAll();
    }

    private void place(Entry entry, List<Entry.Share> shares) {
        if (sealed) {
            throw context.bug("slot " + (replication.last() + 1) + " is placed after a stop sign");
        }
        if (ready && !hasOpenSlots()) {
            progressAt = context.now;
        }
        Vote vote = new Vote(replication.last() + 1, ballot, entry);
        log.write(vote, shares.isEmpty() ? vote : new Vote(vote.slot(), ballot, shares.get(ballot.seat())));
        CachedSlot slot = log.slot(vote.slot());
        slot.shares = shares;
        slot.coded = !shares.isEmpty();
        if (slot.coded) {
            lastCoded = vote.slot();
        }
        replication.extend();
    }

    private boolean hasOpenSlots() {
        return committed < replication.last();
    }

    /** Commits what is chosen. */
    void commit() {
        while (hasOpenSlots() && isChosen(committed + 1)) {
            log.slot(++committed).shares = List.of();
            log.commit(committed);
            progressAt = context.now;
        }
    }

    private boolean isChosen(long slot) {
        int holders = acceptor.durable() >= slot ? 1 : 0;
        int fullCopies = acceptor.full() >= slot ? 1 : 0;
        for (Follower follower : replication.followers()) {
            if (follower.votes()) {
                holders += follower.durable >= slot ? 1 : 0;
                fullCopies += follower.full >= slot ? 1 : 0;
            }
        }
        return log.slot(slot).coded ? holders >= codedQuorum() || fullCopies >= majority : holders >= majority;
    }

    /** Returns F + K. */
    private int codedQuorum() {
        return voters - majority + context.settings.dataShares();
    }

    private boolean mayCode() {
        return !codingSuspended && context.settings.codesWith(voters) && hasCodedQuorum();
    }

    private boolean hasCodedQuorum() {
        int holders = 1;
        for (Follower follower : replication.followers()) {
            if (follower.votes() && follower.durable >= codingResumesAt && replication.streamsTo(follower)) {
                holders++;
            }
        }
        return holders >= codedQuorum();
    }

    /** Sends the open slots as full copies if the oldest is coded and its quorum is missing or slow. */
    void fallBackIfDue() {
        if (!hasOpenSlots() || !log.slot(committed + 1).coded) {
            return;
        }
        boolean lostQuorum = !log.slot(committed + 1).shares.isEmpty() && !hasCodedQuorum();
        if (!lostQuorum
                && !context.isOverdue(Math.max(progressAt, fellBackAt), context.settings.paceMillis(), configuration)) {
            return;
        }
        fellBackAt = context.now;
        codingResumesAt = replication.last();
        for (long open = committed + 1; open <= replication.last(); open++) {
            CachedSlot slot = log.slot(open);
            slot.shares = List.of();
            if (!slot.wholeOnDisk) {
                log.write(slot.vote);
            }
        }
        replication.resendOpenSlots();
    }

    /** Stops coding for a change of members, and returns the last slot of which a member may have only a share. */
    long suspendCoding() {
        codingSuspended = true;
        return context.settings.dataShares() > 0 ? lastCoded : -1;
    }

    void resumeCoding() {
        codingSuspended = false;
    }

    /** Becomes ready once its own no-op is delivered. */
    void delivered(long index) {
        if (!ready && index > delivered) {
            delivered = index;
            progressAt = context.now;
        }
        if (!ready && index >= opening && log.history().head().origin().equals(ballot)) {
            ready = true;
            context.emit(new Action.Ready(log.history().head().epoch()));
        }
    }

    /** Takes account of a change of the reachable peers. */
    void countReachable() {
        boolean reaches = configuration.hasMajority(context::reaches);
        if (reachesMajority && !reaches) {
            majorityLostAt = context.now;
        }
        reachesMajority = reaches;
    }

    boolean hasLostMajority() {
        return !reachesMajority && context.isOverdue(majorityLostAt, context.settings.paceMillis(), context.self);
    }

    boolean isStalled() {
        return reads.isStalled()
                || (hasOpenSlots() || !ready)
                        && context.isOverdue(progressAt, context.settings.stallTimeoutMillis(), configuration);
    }

    /** Returns the electable voter of the current configuration that has most of the log. */
    Optional<PeerId> bestSuccessor() {
        return replication.followers().stream()
                .filter(follower -> follower.electable && context.reaches(follower.id))
                .filter(follower -> log.configuration().seat(follower.id) >= 0)
                .max(Comparator.comparingLong(follower -> follower.durable))
                .map(follower -> follower.id);
    }

    /** Returns true if enough voters other than this one are up to date and could promise. */
    boolean couldBeElectedWithout(PeerId voter) {
        return ready
                && !sealed
                && configuration.hasMajority(id -> id.equals(context.self)
                        || !id.equals(voter)
                                && replication
                                        .follower(id)
                                        .filter(other ->
                                                other.answered && other.electable && replication.keepsUp(other))
                                        .isPresent());
    }

    /** Asks a follower to campaign at once. */
    void handOver(PeerId successor) {
        replication.hurry();
        replication.announceCommit();
        context.send(successor, new Message.TakeOver(ballot, committed));
    }

    void tick() {
        replication.tick(codingSuspended && context.settings.dataShares() > 0);
        reads.tick();
    }

    boolean isIdle() {
        return ready && !hasOpenSlots() && reachesMajority && reads.isIdle() && replication.isIdle();
    }

    /** Fails the reads and reports the end of the epoch. */
    void end() {
        reads.failAll();
        for (long slot = Math.max(committed + 1, log.first()); slot <= replication.last(); slot++) {
            log.slot(slot).shares = List.of();
        }
        if (ready) {
            context.emit(new Action.Deposed(committed));
        }
    }
}
