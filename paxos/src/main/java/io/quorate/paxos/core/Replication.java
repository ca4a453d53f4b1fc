package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A leader's streams of accepts, one per follower. A stream runs at most one window ahead of what its follower has on disk. */
final class Replication {
    private final Context context;
    private final SlotLog log;
    private final Ballot ballot;
    private final long start;
    private final List<Follower> followers = new ArrayList<>();
    private final DelayedSending delayed;
    private long advances;
    private long last;
    private long endOffset;

    Replication(Context context, SlotLog log, Ballot ballot) {
        this.context = context;
        this.log = log;
        this.ballot = ballot;
        last = log.committed();
        start = last + 1;
        MemberSet configuration = log.configuration();
        delayed = new DelayedSending(context, followers, configuration.majority());
        for (Peer member : configuration.members()) {
            if (!member.id().equals(context.self)) {
                followers.add(new Follower(member.id(), configuration.seat(member.id()), start, context.now));
            }
        }
    }

    List<Follower> followers() {
        return followers;
    }

    Optional<Follower> follower(PeerId id) {
        for (Follower follower : followers) {
            if (follower.id.equals(id)) {
                return Optional.of(follower);
            }
        }
        return Optional.empty();
    }

    void addNewcomer(PeerId id) {
        followers.add(new Follower(id, -1, last + 1, context.now));
    }

    void removeNewcomer(PeerId id) {
        followers.removeIf(follower -> follower.id.equals(id));
    }

    /** Returns the last slot that this leader has placed. Its log may go on with votes of earlier ballots. */
    long last() {
        return last;
    }

    /** Adds the next slot, which is in the log, to the streams. */
    void extend() {
        for (Follower follower : followers) {
            if (follower.durable >= last) {
                follower.advancedAt = context.now;
            }
        }
        CachedSlot slot = log.slot(++last);
        slot.offset = endOffset;
        endOffset += slot.vote.entry().weight();
    }

    /** Returns the weight of the slots that are placed but not committed. */
    long openWeight() {
        return endOffset - offset(log.committed() + 1);
    }

    private long offset(long slot) {
        return slot > last ? endOffset : log.slot(slot).offset;
    }

    /** Returns the oldest slot that can be sent. */
    private long floor() {
        return Math.max(start, log.first());
    }

    /** Returns true if the follower is near enough to get its entries from this leader's memory. */
    boolean streamsTo(Follower follower) {
        return follower.next >= floor() && context.reaches(follower.id);
    }

    /** Returns false if a follower is unreachable, or lags and has written nothing for twice the pace. */
    boolean keepsUp(Follower follower) {
        return context.reaches(follower.id)
                && (follower.durable >= last
                        || !context.isOverdue(follower.advancedAt, 2 * context.settings.paceMillis(), follower.id));
    }

    void pushAll() {
        for (Follower follower : followers) {
            push(follower);
        }
    }

    /** Sends what was delayed, and delays nothing for a moment. */
    void hurry() {
        delayed.suspend();
        pushAll();
    }

    private void push(Follower follower) {
        if (follower.next <= last
                && streamsTo(follower)
                && !delayed.delays(follower, endOffset - offset(follower.next))) {
            pushNow(follower);
        }
    }

    private void pushNow(Follower follower) {
        while (streamsTo(follower) && maySend(follower)) {
            long first = follower.next;
            List<Entry> entries = new ArrayList<>(2);
            long weight = 0;
            while (maySend(follower)) {
                Entry entry = entryFor(follower, log.slot(follower.next));
                weight += entry.weight();
                if (weight > context.settings.messageBytes() && !entries.isEmpty()) {
                    break;
                }
                entries.add(entry);
                follower.next++;
            }
            follower.entriesSentAt = context.now;
            send(follower, first, entries);
        }
    }

    private boolean maySend(Follower follower) {
        if (follower.next > last) {
            return false;
        }
        long inFlight = follower.next - Math.max(follower.durable + 1, start);
        return inFlight <= 0
                || inFlight < context.settings.maxOpenSlots()
                        && offset(follower.next) - follower.durableOffset < context.settings.windowBytes();
    }

    private static Entry entryFor(Follower follower, CachedSlot slot) {
        return follower.votes() && !slot.shares.isEmpty() ? slot.shares.get(follower.seat) : slot.vote.entry();
    }

    private void send(Follower follower, long first, List<Entry> entries) {
        follower.sentAt = context.now;
        follower.sentCommitted = log.committed();
        context.send(follower.id, new Message.Accept(ballot, first, entries, log.committed(), floor()));
    }

    /** Sends an accept without entries. The answer shows whether earlier ones were lost. */
    void poll(Follower follower) {
        send(follower, follower.next, List.of());
    }

    /** Asks every follower for a new answer. */
    void pollAfresh() {
        for (Follower follower : followers) {
            follower.answered = false;
            if (context.reaches(follower.id)) {
                poll(follower);
            }
        }
    }

    /** Tells the committed slot to every follower that was not told yet. */
    void announceCommit() {
        for (Follower follower : followers) {
            if (follower.sentCommitted < log.committed() && context.reaches(follower.id)) {
                poll(follower);
            }
        }
    }

    void acknowledged(Follower follower, Message.Accepted accepted) {
        long received = Math.min(accepted.received(), last);
        if (accepted.gap()) {
            rewind(follower, received + 1);
        }
        follower.answered = true;
        follower.electable = accepted.electable();
        follower.next = Math.max(follower.next, received + 1);
        follower.durable = Math.max(follower.durable, Math.min(accepted.durable(), last));
        follower.full = Math.max(follower.full, Math.min(accepted.full(), last));
        follower.committed = Math.max(follower.committed, accepted.committed());
        follower.whole = Math.max(follower.whole, accepted.whole());
        if (follower.durable > follower.mostDurable) {
            follower.mostDurable = follower.durable;
            follower.advanceOrder = ++advances;
            follower.advancedAt = context.now;
        }
        if (follower.durable + 1 >= floor()) {
            follower.durableOffset = offset(follower.durable + 1);
        }
        push(follower);
    }

    /** Every accept after a lost one reports the same gap, so the stream goes back to it only once per retry interval. */
    private void rewind(Follower follower, long slot) {
        if (follower.rewoundTo != slot
                || context.isOverdue(follower.rewoundAt, context.settings.retryMillis(), follower.id)) {
            follower.rewoundTo = slot;
            follower.rewoundAt = context.now;
            follower.next = slot;
        }
        if (follower.durable >= slot) {
            forget(follower);
        }
    }

    /** Drops what a follower has acknowledged, because it may have restarted, or deleted its log and joined again. */
    void forget(Follower follower) {
        follower.answered = false;
        follower.durable = -1;
        follower.full = -1;
        follower.committed = -1;
        follower.whole = -1;
    }

    /** Sends the open slots again to the voters that do not have them as full copies. */
    void resendOpenSlots() {
        for (Follower follower : followers) {
            if (follower.votes()) {
                follower.next = Math.min(follower.next, Math.max(follower.full, log.committed()) + 1);
                push(follower);
            }
        }
    }

    /** @param pollAll true to ask even the followers that are up to date */
    void tick(boolean pollAll) {
        for (Follower follower : followers) {
            pushNow(follower);
            if (context.reaches(follower.id) && (pollAll || lags(follower)) && isPollDue(follower)) {
                poll(follower);
            }
        }
    }

    private boolean isPollDue(Follower follower) {
        return follower.sentCommitted < log.committed()
                ? context.elapsed(follower.sentAt, context.settings.tickMillis())
                : context.isOverdue(follower.sentAt, context.settings.retryMillis(), follower.id);
    }

    private boolean lags(Follower follower) {
        return !follower.answered || follower.durable < last || follower.committed < log.committed();
    }

    /** Returns true if every reachable follower has confirmed all entries and the last commit. */
    boolean isIdle() {
        for (Follower follower : followers) {
            if (lags(follower) && context.reaches(follower.id)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the slot up to which the followers have the log; those that do not keep up count only if {@code all} is set. */
    long slowest(boolean all) {
        long slowest = last;
        for (Follower follower : followers) {
            if (follower.durable < slowest && (all || keepsUp(follower))) {
                slowest = follower.durable;
            }
        }
        return slowest;
    }
}
