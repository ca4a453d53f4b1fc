package io.quorate.paxos.storage;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.recovery.LogGap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** What the unchecked bytes of a gap in the acceptor log still tell. {@link StoredRecord} has their layout. */
record DamagedRecord(LogGap gap) {

    private static final int KIND_AT = 5;
    private static final int GROUP_AT = 6;
    private static final int GROUP_BYTES = 16;

    /** Group ids are hashes, so damage does not make one this similar to another. */
    private static final int LEAST_EQUAL_BYTES = 12;

    /** Returns false only if it is a single record that is evidently no vote, or one of another group. */
    boolean mayBeVoteOf(UUID group, Set<UUID> known) {
        Bytes bytes = gap.remains();
        if (gap.first() != gap.last() || bytes.length() < GROUP_AT + GROUP_BYTES) {
            return true;
        }
        int kind = bytes.at(KIND_AT);
        if (kind == StoredRecord.HEADER || kind == StoredRecord.STATE || kind == StoredRecord.TOMBSTONE) {
            return false;
        }
        return names(group) || known.stream().noneMatch(this::names);
    }

    /** Returns the slot for which it seems to be a vote of the group. */
    OptionalLong slotIn(UUID group) {
        try {
            return gap.first() == gap.last()
                            && StoredRecord.decode(gap.remains()) instanceof StoredRecord.GroupVote vote
                            && names(group)
                    ? OptionalLong.of(vote.vote().slot())
                    : OptionalLong.empty();
        } catch (CorruptFormatException | UnsupportedVersionException | IllegalArgumentException illegible) {
            return OptionalLong.empty();
        }
    }

    private boolean names(UUID group) {
        Bytes id = new Encoder().uuid(group).toBytes();
        return IntStream.range(0, GROUP_BYTES)
                        .filter(i -> gap.remains().at(GROUP_AT + i) == id.at(i))
                        .count()
                >= LEAST_EQUAL_BYTES;
    }
}
