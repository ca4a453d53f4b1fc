package io.quorate.paxos.storage;

import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.StoredRecord.GroupVote;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.segment.EntryPosition;
import io.quorate.wal.segment.SegmentDamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads votes while the writer appends and collects. It keeps the last segment open, and is for one thread and one series of reads. */
final class VoteReader implements Closeable {
    private final Directory directory;
    private final RecordIndex index;
    private Optional<OpenFile> open = Optional.empty();

    private record OpenFile(Lsn segment, BlockFile file) {}

    VoteReader(Directory directory, RecordIndex index) {
        this.directory = directory;
        this.index = index;
    }

    /** See {@link GroupRecords#read}. */
    List<Vote> read(UUID group, long from, long to, long maxBytes) {
        List<Vote> votes = new ArrayList<>();
        long weight = 0;
        for (long slot = from; slot <= to && (votes.isEmpty() || weight < maxBytes); slot++) {
            Optional<Vote> vote = readOrDamaged(group, slot);
            if (vote.isEmpty()) {
                break;
            }
            weight += vote.get().entry().weight();
            if (votes.isEmpty() || weight <= maxBytes) {
                votes.add(vote.get());
            }
        }
        return votes;
    }

    private Optional<Vote> readOrDamaged(UUID group, long slot) {
        try {
            return read(group, slot);
        } catch (IOException cannotOpen) {
            index.position(group, slot).ifPresent(position -> noteDamage(position, cannotOpen.toString()));
            return Optional.of(Vote.damaged(slot));
        }
    }

    /**
     * Returns a slot's newest vote, which is {@link Vote#damaged} if it is lost; empty if the slot is outside of the group's log.
     *
     * @throws IOException if the file exists but cannot be opened, which says nothing about the record
     */
    Optional<Vote> read(UUID group, long slot) throws IOException {
        Optional<EntryPosition> position = index.position(group, slot);
        while (position.isPresent()) {
            try {
                return Optional.of(read(position.get(), fileOf(position.get()), group, slot));
            } catch (NoSuchFileException gone) {
                // Collection updates the index before it deletes a segment.
                Optional<EntryPosition> moved = index.position(group, slot);
                if (moved.equals(position)) {
                    noteDamage(position.get(), "the file is missing");
                    return Optional.of(Vote.damaged(slot));
                }
                position = moved;
            }
        }
        return index.isHole(group, slot) ? Optional.of(Vote.damaged(slot)) : Optional.empty();
    }

    private Vote read(EntryPosition position, BlockFile file, UUID group, long slot) {
        try {
            StoredRecord record =
                    StoredRecord.decode(position.read(directory, file).payload());
            if (record instanceof GroupVote vote
                    && vote.group().equals(group)
                    && vote.vote().slot() == slot) {
                return vote.vote();
            }
            noteDamage(position, "the record is not the vote for slot " + slot + " of group " + group);
        } catch (SegmentDamagedException e) {
            noteDamage(position, e.what());
        } catch (IOException | CorruptFormatException | UnsupportedVersionException e) {
            noteDamage(position, e.toString());
        }
        return Vote.damaged(slot);
    }

    private void noteDamage(EntryPosition position, String what) {
        index.noteDamage(
                position.segment(),
                "a vote cannot be read from "
                        + AcceptorLogException.at(position.file(directory), position.offset(), what));
    }

    private BlockFile fileOf(EntryPosition position) throws IOException {
        if (open.isEmpty() || !open.get().segment().equals(position.segment())) {
            close();
            open = Optional.of(new OpenFile(position.segment(), position.open(directory)));
        }
        return open.get().file();
    }

    @Override
    public void close() {
        try {
            if (open.isPresent()) {
                open.get().file().close();
            }
        } catch (IOException ignored) {
            // Nothing was written through this file, and all that was read has passed its checksum.
        } finally {
            open = Optional.empty();
        }
    }
}
