package io.quorate.paxos.storage;

import io.quorate.paxos.storage.SlotIndex.Place;
import io.quorate.paxos.storage.StoredRecord.GroupState;
import io.quorate.paxos.storage.StoredRecord.GroupVote;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.EntryPosition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What the durable records amount to: each group's state, the places of its votes, and how much of each segment is still live. Writing
 * and recovery build it in the same way, by adding the records in the log's order. Thread-safe.
 */
final class RecordIndex {
    /** A segment with no more than this fraction of live bytes is cheap enough to collect at once. */
    private static final int CHEAP_FRACTION = 8;

    private final Map<UUID, Group> groups = new LinkedHashMap<>();
    /** Oldest first. The last one may still grow. */
    private final List<Segment> segments = new ArrayList<>();

    /** The number of the oldest segment. */
    private int oldest;

    private long totalBytes;
    private long liveBytes;

    /** The newest segment in which a read has failed. */
    private int damagedSegment = -1;

    private String damage = "";

    /** Names a live record: a vote, or the group's state if the slot is {@link #STATE}. */
    record Key(UUID group, long slot) {
        static final long STATE = -1;
    }

    private static final class Group {
        final SlotIndex votes = new SlotIndex();
        /** Empty only during recovery, which may meet the votes before the state. */
        Optional<GroupState> state = Optional.empty();

        Optional<Place> statePlace = Optional.empty();
    }

    private static final class Segment {
        final Lsn first;
        int bytes;
        int liveBytes;

        Segment(Lsn first) {
            this.first = first;
        }
    }

    /** Returns the position that the next record of the log has, given its segment and its length. */
    synchronized EntryPosition next(Lsn segment, int bytes) {
        int before = continues(segment) ? newest().bytes : 0;
        return new EntryPosition(segment, EntryPosition.FIRST_OFFSET + before, bytes);
    }

    /** Adds the next record of the log. */
    synchronized void add(StoredRecord record, Lsn segment, int bytes) {
        if (!continues(segment)) {
            segments.add(new Segment(segment));
        }
        Place place = new Place(oldest + segments.size() - 1, EntryPosition.FIRST_OFFSET + newest().bytes, bytes);
        newest().bytes += bytes;
        totalBytes += bytes;
        if (record instanceof GroupVote vote) {
            Group group = groups.computeIfAbsent(vote.group(), id -> new Group());
            if (vote.vote().slot() > base(group)) {
                count(place, 1);
                group.votes.put(vote.vote().slot(), place).ifPresent(this::release);
            }
        } else if (record instanceof GroupState state) {
            Group group = groups.computeIfAbsent(state.group(), id -> new Group());
            count(place, 1);
            group.statePlace.ifPresent(this::release);
            group.statePlace = Optional.of(place);
            group.state = Optional.of(state);
            group.votes.removeUpTo(state.deleted() ? Long.MAX_VALUE : base(group), this::release);
        }
    }

    synchronized Optional<GroupState> state(UUID id) {
        return group(id).flatMap(group -> group.state);
    }

    /** Returns true if a slot between the group's base and its last vote has no vote. */
    synchronized boolean isHole(UUID id, long slot) {
        return group(id)
                .filter(group -> slot > base(group)
                        && slot < group.votes.last()
                        && group.votes.get(slot).isEmpty())
                .isPresent();
    }

    synchronized Optional<EntryPosition> position(UUID id, long slot) {
        return group(id)
                .flatMap(group -> group.votes.get(slot))
                .map(place -> new EntryPosition(segment(place).first, place.offset(), place.bytes()));
    }

    /** Returns a group that has votes but no state, which a complete log cannot have. */
    synchronized Optional<UUID> groupWithoutState() {
        return groups.keySet().stream().filter(id -> state(id).isEmpty()).findFirst();
    }

    /** Notes that a read has failed, so that the segment is collected as soon as it is sealed. */
    synchronized void noteDamage(Lsn segment, String what) {
        for (int i = 0; i < segments.size(); i++) {
            if (segments.get(i).first.equals(segment) && oldest + i >= damagedSegment) {
                damagedSegment = oldest + i;
                damage = what;
            }
        }
    }

    /** Describes a failed read, as long as its segment exists. */
    synchronized Optional<String> damage() {
        return damagedSegment >= oldest ? Optional.of(damage) : Optional.empty();
    }

    /**
     * Returns true if the oldest segment should be collected: it is sealed, and that is cheap, or leads towards a damaged segment, or the
     * sealed segments hold more dead bytes than the log holds live ones. The last rule bounds both the space and the rewriting.
     */
    synchronized boolean isCollectionDue() {
        if (segments.size() < 2) {
            return false;
        }
        Segment first = segments.get(0);
        long deadBytes = totalBytes - liveBytes - (newest().bytes - newest().liveBytes);
        return first.liveBytes <= first.bytes / CHEAP_FRACTION
                || deadBytes > liveBytes
                || damagedSegment >= oldest && damagedSegment < oldest + segments.size() - 1;
    }

    /** Returns the live records of the oldest segment. */
    synchronized List<Key> liveInOldest() {
        List<Key> keys = new ArrayList<>();
        if (segments.get(0).liveBytes > 0) {
            groups.forEach((id, group) -> {
                if (isInOldest(new Key(id, Key.STATE))) {
                    keys.add(new Key(id, Key.STATE));
                }
                group.votes.slotsIn(oldest, slot -> keys.add(new Key(id, slot)));
            });
        }
        return keys;
    }

    synchronized boolean isInOldest(Key key) {
        Group group = groups.get(key.group());
        Optional<Place> place = key.slot() == Key.STATE ? group.statePlace : group.votes.get(key.slot());
        return place.isPresent() && place.get().segment() == oldest;
    }

    /** Returns the first entry after the oldest segment. */
    synchronized Lsn afterOldest() {
        return segments.get(1).first;
    }

    /** @throws IllegalStateException if the oldest segment has a live record */
    synchronized void checkOldestIsDead() {
        Segment first = segments.get(0);
        if (first.liveBytes != 0) {
            throw new IllegalStateException("segment " + first.first + " still has " + first.liveBytes + " live bytes");
        }
    }

    /** Forgets the segments before an entry, which have no live record. */
    synchronized void dropBefore(Lsn first) {
        while (!segments.isEmpty() && segments.get(0).first.compareTo(first) < 0) {
            checkOldestIsDead();
            totalBytes -= segments.remove(0).bytes;
            oldest++;
        }
    }

    private Optional<Group> group(UUID id) {
        return Optional.ofNullable(groups.get(id));
    }

    private static long base(Group group) {
        return group.state.isPresent() ? group.state.get().state().base() : -1;
    }

    private boolean continues(Lsn segment) {
        return !segments.isEmpty() && newest().first.equals(segment);
    }

    private Segment newest() {
        return segments.get(segments.size() - 1);
    }

    private Segment segment(Place place) {
        return segments.get(place.segment() - oldest);
    }

    private void release(Place place) {
        count(place, -1);
    }

    private void count(Place place, int sign) {
        segment(place).liveBytes += sign * place.bytes();
        liveBytes += (long) sign * place.bytes();
    }
}
