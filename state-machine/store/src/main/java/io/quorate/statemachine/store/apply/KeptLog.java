package io.quorate.statemachine.store.apply;

import io.quorate.topology.Peer;
import io.quorate.wal.engine.LogProgress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Decides how much of a Raft or Paxos log stays before a checkpoint. A window stays for readers, and eight times as much while a member
 * lacks it. Beyond that, the log stays for an absent member as long as it is smaller than the state, which the member would otherwise
 * receive. The node may {@linkplain #giveUp give up} all but the readers' window.
 *
 * <p>What follows a checkpoint that is on its way to another member stays, too, as long as that is no more than the checkpoint and what
 * a slower member gets: else, under load, the member would lack entries again when it has installed it, and install for ever. A member
 * that receives more slowly than the shard is written to would never catch up, whatever is kept. This part is given up like the rest.
 *
 * <p>Thread-safe.
 */
public final class KeptLog {
    /** For a member that lacks it, so many times as much is kept. */
    private static final int FOR_SLOWER_MEMBER = 8;

    private static final int MARKS = 64;

    /** The entries and bytes of the presets' windows. Any other window is an explicit setting. */
    private static final Map<Long, Long> PRESETS = Map.of(10_000L, 64L << 20, 1000L, 4L << 20);

    /** @param bytes of all entries up to the index, since opening */
    private record Mark(long index, long bytes) {}

    /**
     * A checkpoint that was sent to another member lately.
     *
     * @param index the last that it holds
     * @param bytes of its files
     */
    record Sent(long index, long bytes) {}

    private final long maxEntries;
    private final long maxBytes;
    private final boolean explicit;
    private final OptionalLong absenceBytes;
    private final MemberPositions members = new MemberPositions();
    /** Oldest first; bounded, since they lie apart in bytes and only the last few of too old ones stay. */
    private final Deque<Mark> marks = new ArrayDeque<>();

    private long lastIndex = -1;
    /** No entry up to this index stays for readers. */
    private long releasedIndex = -1;

    private long bytes;
    /** By a sent checkpoint's index: the bytes that had been applied when it was seen first. */
    private final Map<Long, Long> sentSince = new HashMap<>();

    /** Never goes back, also not for a member that is new: Ratis would close the group. */
    private long purgeable = -1;

    private LogSizes sizes = new LogSizes(-1);
    private boolean measured;
    private boolean leads;
    private long stateBytes;
    private long heldBytes;
    private boolean givenUp;
    private boolean cutForRoom;

    /** The members' positions on which {@link #purgeable} rests; empty before the first decision. */
    private List<Long> decidedFor = List.of();

    /**
     * @param maxEntries Raft entries kept for anybody, not negative
     * @param maxBytes of Raft entries kept for anybody, not negative
     */
    public KeptLog(long maxEntries, long maxBytes) {
        this(maxEntries, maxBytes, OptionalLong.empty());
    }

    /**
     * @param absenceBytes the most that stays for an absent member. By default that is the size of the state, but an explicit window
     *     grows only eightfold
     */
    public KeptLog(long maxEntries, long maxBytes, OptionalLong absenceBytes) {
        if (maxEntries < 0 || maxBytes < 0) {
            throw new IllegalArgumentException("keeping " + maxEntries + " entries and " + maxBytes + " bytes");
        }
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.explicit = PRESETS.getOrDefault(maxEntries, -1L) != maxBytes;
        this.absenceBytes = absenceBytes;
    }

    /** Everything up to a checkpoint may go. */
    public static KeptLog nothing() {
        return new KeptLog(0, 0);
    }

    /** The replica begins anew, at the index of a checkpoint. */
    synchronized void opened(long index) {
        marks.clear();
        lastIndex = index;
        bytes = 0;
        purgeable = -1;
        sentSince.clear();
        sizes = new LogSizes(index);
        measured = false;
        heldBytes = 0;
        decidedFor = List.of();
    }

    /** An entry was applied; indices rise. */
    synchronized void applied(long index, long entryBytes) {
        sizes.applied(index, entryBytes);
        lastIndex = index;
        bytes += entryBytes;
        if (marks.isEmpty() || bytes - marks.peekLast().bytes() >= maxBytes / MARKS) {
            marks.addLast(new Mark(index, bytes));
        }
        while (marks.size() > 1 && bytes - secondBytes() >= FOR_SLOWER_MEMBER * maxBytes) {
            marks.pollFirst();
        }
    }

    private long secondBytes() {
        Mark first = marks.pollFirst();
        long second = marks.peekFirst().bytes();
        marks.addFirst(first);
        return second;
    }

    /** Returns how many entries stay from before the replica was opened. Only the engine knows their size. */
    public synchronized long entriesBeforeOpening(LogProgress log) {
        return purgeable < 0 ? sizes.entriesBeforeOpening(log) : 0;
    }

    /** Takes the size of those entries, as {@link LogSizes#measured} does. */
    public synchronized void measured(LogProgress log, long logBytes, long sampledBytes) {
        measured = true;
        if (purgeable < 0) {
            sizes.measured(log, logBytes, sampledBytes);
            if (decidedFor.isEmpty() && keepsForAbsent() && !givenUp) {
                heldBytes = earlierHeldBytes();
            }
        }
    }

    public synchronized boolean isMeasured() {
        return measured;
    }

    /**
     * Takes the answers of the other members.
     *
     * @param answers the applied index of each; empty for one that is silent
     * @param checkpointBytes the size of the newest checkpoint
     */
    public synchronized void surveyed(
            Map<Peer, OptionalLong> answers, boolean isLeader, long firstIndex, long checkpointBytes) {
        members.surveyed(answers, firstIndex);
        leads = isLeader;
        stateBytes = checkpointBytes;
    }

    public synchronized long stateBytes() {
        return stateBytes;
    }

    /** Returns the size of the log that {@link #giveUp} would free. */
    public synchronized long heldBytes() {
        return heldBytes;
    }

    /** Returns true if log stays only for other members, or was given up and is still there. */
    public synchronized boolean isHolding() {
        return heldBytes > 0 || givenUp;
    }

    /** Lets the next compaction delete what stays only for members that are absent, lag or receive a checkpoint. */
    public synchronized void giveUp() {
        givenUp = true;
        heldBytes = 0;
    }

    /** Ends the readers' window at an index. What other members lack stays as before. */
    public synchronized void releaseUpTo(long index) {
        releasedIndex = Math.max(releasedIndex, index);
    }

    /** Shortens the readers' window to about this size, for the entries so far. */
    public synchronized void shortenWindow(long windowBytes) {
        releaseUpTo(sizes.indexFollowedBy(windowBytes));
    }

    /** Returns the size of the readers' window, without the entries from before the replica was opened. */
    public synchronized long windowBytes() {
        return sizes.bytesBetween(Math.max(purgeable, behind(1)), lastIndex);
    }

    /** Returns the size of the log that remains from before the replica was opened. */
    public synchronized long earlierBytes() {
        return sizes.earlierBytes();
    }

    /** Returns true if it was for lack of room that the log last passed a checkpoint that was being sent. */
    public synchronized boolean wasCutForRoom() {
        return cutForRoom;
    }

    /** Returns true if a compaction may delete more than the last one, even without a new checkpoint. */
    public synchronized boolean isOutdated() {
        return givenUp || !decidedFor.equals(positions());
    }

    private List<Long> positions() {
        return List.of(members.slowest(), members.neededAfter());
    }

    /** As {@link io.quorate.statemachine.store.health.LogDemand#neededAfter}. */
    public synchronized long neededAfter(long slowest) {
        if (!keepsForAbsent()) {
            return Long.MAX_VALUE;
        }
        return members.isSurveyed() ? Math.max(slowest - 1, members.neededAfter()) : slowest - 1;
    }

    /** As {@link io.quorate.statemachine.store.health.LogDemand#configuredAfter}. */
    public synchronized long configuredAfter(long slowest) {
        return explicit ? Math.max(Math.min(slowest, behind(1)), behind(FOR_SLOWER_MEMBER)) : Long.MAX_VALUE;
    }

    private boolean keepsForAbsent() {
        return absenceBytes.isPresent() ? absenceBytes.getAsLong() > 0 : !explicit;
    }

    /**
     * Returns the index up to which the log may go. It never falls, and is -1 while the log from before the opening must stay, because
     * Ratis accepts no index before the checkpoint that it started from.
     *
     * @param checkpoint index that is durable in a checkpoint
     * @param slowest index up to which every member has the log, as far as is known; -1 if nothing is
     * @param sent checkpoints that other members are receiving, or have received a moment ago
     * @param shortOfSpace if so, log stays only for a member that lacks it, and no more than otherwise stays for any reader
     */
    synchronized long purgeable(long checkpoint, long slowest, Collection<Sent> sent, boolean shortOfSpace) {
        members.allHave(slowest);
        long opened = sizes.openedIndex();
        long forReaders = Math.max(opened, behind(1));
        long forReceivers = held(sent);
        boolean scarce = givenUp || shortOfSpace;
        long most = Math.min(checkpoint, scarce ? Math.max(forReceivers, forReaders) : forReceivers);
        long before = purgeable;
        // A leader's engine also knows the newcomers. A Paxos follower's engine knows no member's position.
        long upTo = Math.max(opened, window(leads ? slowest : Math.max(slowest, members.slowest()), shortOfSpace));
        if (givenUp) {
            upTo = Math.max(upTo, forReaders);
        } else if (!shortOfSpace) {
            upTo = Math.min(upTo, Math.max(members.neededAfter(), affordableAfter()));
        }
        if (absenceBytes.isPresent()) {
            upTo = Math.max(upTo, Math.min(forReaders, affordableAfter()));
        }
        if (Math.min(upTo, most) >= opened) {
            purgeable = Math.max(purgeable, Math.min(upTo, most));
            sizes.purged(purgeable);
        }
        if (sent.stream().anyMatch(one -> one.index() >= before && one.index() < purgeable)) {
            cutForRoom = scarce;
        }
        heldBytes = checkpoint < opened
                ? 0
                : earlierHeldBytes() + sizes.bytesBetween(purgeable, Math.min(forReaders, checkpoint));
        givenUp = false;
        decidedFor = positions();
        return purgeable;
    }

    private long window(long slowest, boolean shortOfSpace) {
        long forAnybody = shortOfSpace ? Math.max(slowest, behind(1)) : Math.min(slowest, behind(1));
        return Math.max(forAnybody, behind(FOR_SLOWER_MEMBER));
    }

    /** Returns the index after which the log is within the limit for absent members. */
    private long affordableAfter() {
        if (!keepsForAbsent()) {
            return Long.MAX_VALUE;
        }
        long limit = absenceBytes.orElse(stateBytes);
        // The log from before the opening may include a window and a segment that no member lacks.
        boolean allFits = (sizes.earlierBytes() + sizes.totalBytes() - limit) / 2 <= maxBytes;
        return Math.max(sizes.indexFollowedBy(limit), allFits ? -1 : sizes.openedIndex());
    }

    private long earlierHeldBytes() {
        return sizes.earlierEntries() > maxEntries || sizes.earlierBytes() > maxBytes ? sizes.earlierBytes() : 0;
    }

    /** The index after which the log is held for those who receive checkpoints. A log that no longer reaches one is of no use to them. */
    private long held(Collection<Sent> sent) {
        sentSince.keySet().retainAll(sent.stream().map(Sent::index).toList());
        return sent.stream()
                .filter(one -> one.index() >= purgeable)
                .filter(one -> bytes - sentSince.computeIfAbsent(one.index(), index -> bytes)
                        <= one.bytes() + FOR_SLOWER_MEMBER * maxBytes)
                .mapToLong(Sent::index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The last index with so much behind it, or -1. */
    private long behind(int times) {
        long index = Math.max(times == 1 ? releasedIndex : -1, lastIndex - times * maxEntries);
        for (Mark mark : marks) {
            if (bytes - mark.bytes() < times * maxBytes) {
                break;
            }
            index = Math.max(index, mark.index());
        }
        return index;
    }
}
