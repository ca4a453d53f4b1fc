package io.quorate.paxos.storage;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.StoredRecord.GroupState;
import io.quorate.paxos.storage.StoredRecord.GroupVote;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.segment.EntryPosition;
import io.quorate.wal.segment.IntactEntries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * An index of the intact records in acceptor logs that can no longer be opened. It changes no file, and is immutable once it is read.
 *
 * <p>All groups share the log, so a damaged record may be a vote of any of them. It counts against a group unless its own bytes say
 * that it is something else, or the group's highest vote was written after it.
 */
public final class DamagedAcceptorLog {

    private final List<SegmentFile> segments = new ArrayList<>();
    private final Map<UUID, Group> groups = new HashMap<>();
    private final List<DamagedRecord> damaged = new ArrayList<>();

    /** Takes a group's votes and gaps in the order of their slots. */
    public interface Visitor {
        /** Takes an intact vote. */
        void visit(Vote vote) throws IOException;

        /** Takes slots that have no intact vote. */
        void skipped(LogGap gap) throws IOException;
    }

    private record SegmentFile(Directory directory, Lsn first) {}

    private static final class Group {
        final SlotIndex votes = new SlotIndex();
        AcceptorState state = AcceptorState.join();
        long lowest = Long.MAX_VALUE;

        /** The number of damaged records that precede the vote for the highest slot, or the group's deletion. */
        int damagedBefore;
    }

    private DamagedAcceptorLog() {}

    /** Reads whole logs, the oldest first. */
    public static DamagedAcceptorLog read(List<Directory> logs) throws IOException {
        DamagedAcceptorLog index = new DamagedAcceptorLog();
        for (Directory directory : logs) {
            IntactEntries.read(directory, new IntactEntries.Visitor() {
                @Override
                public void visit(LogEntry entry, EntryPosition position) {
                    index.add(entry, new SegmentFile(directory, position.segment()), position);
                }

                @Override
                public void skipped(LogGap gap) {
                    if (gap.kind() == LogGap.Kind.DAMAGED) {
                        index.damaged.add(new DamagedRecord(gap));
                    }
                }
            });
        }
        return index;
    }

    private void add(LogEntry entry, SegmentFile segment, EntryPosition position) {
        StoredRecord record;
        try {
            record = StoredRecord.decode(entry.payload());
        } catch (CorruptFormatException e) {
            long lsn = entry.lsn().value();
            String place = position.file(segment.directory()).getFileName() + " at byte " + position.offset();
            damaged.add(new DamagedRecord(new LogGap(LogGap.Kind.DAMAGED, lsn, lsn, place, entry.payload())));
            return;
        }
        if (segments.isEmpty() || !segments.get(segments.size() - 1).equals(segment)) {
            segments.add(segment);
        }
        if (record instanceof GroupVote vote) {
            Group group = groups.computeIfAbsent(vote.group(), id -> new Group());
            long slot = vote.vote().slot();
            group.damagedBefore = slot > group.votes.last() ? damaged.size() : group.damagedBefore;
            group.lowest = Math.min(group.lowest, slot);
            group.votes.put(slot, new SlotIndex.Place(segments.size() - 1, position.offset(), position.bytes()));
        } else if (record instanceof GroupState state) {
            if (state.deleted()) {
                groups.put(state.group(), new Group());
                groups.get(state.group()).damagedBefore = damaged.size();
            }
            groups.computeIfAbsent(state.group(), id -> new Group()).state = state.state();
        }
    }

    /** Returns a group's newest intact state, or that of a replica which knows nothing. */
    public AcceptorState stateOf(UUID group) {
        return groups.getOrDefault(group, new Group()).state;
    }

    /** Visits a group's slots from one on, and then those that damaged records may have added. */
    public void visit(UUID id, long from, Visitor visitor) throws IOException {
        Group group = groups.getOrDefault(id, new Group());
        long last = Math.max(group.votes.last(), from - 1);
        Map<Long, LogGap> holes = new HashMap<>();
        List<LogGap> beyond = new ArrayList<>();
        for (int i = 0; i < damaged.size(); i++) {
            DamagedRecord record = damaged.get(i);
            if (!record.mayBeVoteOf(id, groups.keySet())) {
                continue;
            }
            long slot = record.slotIn(id).orElse(-1);
            if (slot >= Math.max(0, group.lowest - 1)
                    && slot < group.votes.last()
                    && group.votes.get(slot).isEmpty()) {
                holes.put(slot, record.gap());
            } else if (i >= group.damagedBefore || slot == group.votes.last() + 1) {
                beyond.add(record.gap());
            }
        }
        visitVotes(group, from, holes, visitor);
        long next = Math.max(group.votes.last(), group.state.base()) + 1;
        for (LogGap gap : beyond) {
            long upTo = gap.last() == LogGap.UNKNOWN ? LogGap.UNKNOWN : next + gap.last() - gap.first();
            if (upTo > last) {
                visitor.skipped(new LogGap(gap.kind(), next, upTo, gap.place(), gap.remains()));
            }
            next = upTo == LogGap.UNKNOWN ? next : upTo + 1;
        }
    }

    private void visitVotes(Group group, long from, Map<Long, LogGap> holes, Visitor visitor) throws IOException {
        long slot = from;
        while (slot <= group.votes.last()) {
            Optional<SlotIndex.Place> place = group.votes.get(slot);
            if (place.isPresent()) {
                slot = visitInSegment(group, slot, place.get().segment(), visitor);
            } else if (holes.containsKey(slot)) {
                LogGap gap = holes.get(slot);
                visitor.skipped(new LogGap(gap.kind(), slot, slot, gap.place(), gap.remains()));
                slot++;
            } else {
                long first = slot;
                slot = Math.max(slot + 1, group.lowest - 1);
                while (group.votes.get(slot).isEmpty() && !holes.containsKey(slot)) {
                    slot++;
                }
                LogGap.Kind kind = damaged.isEmpty() ? LogGap.Kind.MISSING : LogGap.Kind.DAMAGED;
                visitor.skipped(new LogGap(kind, first, slot - 1, "in the Paxos log", Bytes.EMPTY));
            }
        }
    }

    /** Visits consecutive slots as long as their votes are in one segment, and returns the next slot. */
    private long visitInSegment(Group group, long from, int number, Visitor visitor) throws IOException {
        SegmentFile segment = segments.get(number);
        long slot = from;
        try (BlockFile file = new EntryPosition(segment.first(), 0, 0).open(segment.directory())) {
            Optional<SlotIndex.Place> place = group.votes.get(slot);
            while (place.isPresent() && place.get().segment() == number) {
                LogEntry entry = new EntryPosition(
                                segment.first(),
                                place.get().offset(),
                                place.get().bytes())
                        .read(segment.directory(), file);
                visitor.visit(((GroupVote) StoredRecord.decode(entry.payload())).vote());
                place = group.votes.get(++slot);
            }
        }
        return slot;
    }
}
