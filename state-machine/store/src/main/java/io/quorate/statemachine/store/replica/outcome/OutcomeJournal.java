package io.quorate.statemachine.store.replica.outcome;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OutcomeDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A file with the outcomes that a replica has acknowledged, or has found equal to acknowledged ones, in the order of their batches. It is not
 * synced: each record that survives is true, and one that is lost only leaves its entries unchecked. A failure of the file is therefore
 * reported, but stops nothing. Not thread-safe; {@link OutcomeCheck} guards it.
 *
 * <pre>
 * header  u32 "QOJ1", i64 the accepted epoch or -1, 8 x (i64 own origin, i64 other origin, i64 distance or -1), u32 CRC32C
 * record  i64 index, u64 hash of the batch, i64 origin, i64 LSN, u64 digest, u32 CRC32C
 * </pre>
 */
final class OutcomeJournal {
    private static final int MAGIC = 0x514f4a31;
    private static final int MAX_DISTANCES = 8;
    private static final int HEADER_BYTES = 16 + MAX_DISTANCES * 3 * Long.BYTES;
    private static final int RECORD_BYTES = 44;

    /** Fewer records than these are not worth a copy of the file. */
    private static final int MIN_DROPPED = 1500;

    /** By how much another member's chain, which began at another entry, is ahead of this replica's. */
    private record Distance(long ownOrigin, long otherOrigin, long value) {
        static final Distance NONE = new Distance(0, 0, -1);
    }

    /** Newest first. */
    private final List<Distance> distances = new ArrayList<>(Collections.nCopies(MAX_DISTANCES, Distance.NONE));

    /** Empty for a journal that remembers only its last record. */
    private final Optional<JournalFile> file;

    private final List<BatchOutcome> unwritten = new ArrayList<>();
    private Optional<BatchOutcome> last = Optional.empty();
    private long acceptedEpoch;
    private long records;

    /** The record at which a replay continues. */
    private long cursor;

    /** @param acceptedEpoch counts unless the file names one */
    OutcomeJournal(Optional<JournalFile> file, long acceptedEpoch) {
        this.file = file;
        this.acceptedEpoch = acceptedEpoch;
        long length = file.map(JournalFile::length).orElse(0L);
        if (length > 0) {
            Optional<Decoder> header = read(0, HEADER_BYTES).filter(in -> in.i32() == MAGIC);
            header.ifPresent(in -> {
                this.acceptedEpoch = in.u64();
                distances.replaceAll(none -> new Distance(in.u64(), in.u64(), in.u64()));
            });
            endAt(header.isPresent() ? (length - HEADER_BYTES) / RECORD_BYTES : 0);
            release();
        }
    }

    boolean hasFile() {
        return file.isPresent();
    }

    /** Outcomes that were logged in this epoch or before it no longer count. */
    long acceptedEpoch() {
        return acceptedEpoch;
    }

    /**
     * Returns the distance that two chains must keep, or empty if this is their first comparison. It then stores the given one, because after a
     * restart the next comparison would include what an edited build has computed.
     */
    OptionalLong distance(long ownOrigin, long otherOrigin, long found) {
        if (ownOrigin == otherOrigin) {
            return OptionalLong.of(0);
        }
        OptionalLong known = distances.stream()
                .filter(distance -> distance.ownOrigin == ownOrigin && distance.otherOrigin == otherOrigin)
                .mapToLong(Distance::value)
                .findFirst();
        if (known.isEmpty()) {
            distances.remove(MAX_DISTANCES - 1);
            distances.add(0, new Distance(ownOrigin, otherOrigin, found));
            file.ifPresent(bytes -> bytes.write(0, header()));
        }
        return known;
    }

    Optional<BatchOutcome> last() {
        return last;
    }

    /** Returns the record of a batch. This is quick for the batches of a replay, and reads nothing for a later one. */
    Optional<BatchOutcome> at(long index) {
        if (last.isEmpty() || index >= last.get().index()) {
            return last.filter(newest -> newest.index() == index);
        }
        flush();
        Optional<BatchOutcome> found = record(cursor);
        if (found.isEmpty() || found.get().index() != index) {
            cursor = first(outcome -> outcome.index() >= index);
            found = record(cursor).filter(outcome -> outcome.index() == index);
        }
        cursor += found.isPresent() ? 1 : 0;
        return found;
    }

    /** Returns the digests after the batches that end with an entry of this range. */
    List<OutcomeDigest> between(long firstLsn, long lastLsn) {
        flush();
        List<OutcomeDigest> digests = new ArrayList<>();
        long end = first(outcome -> outcome.digest().lsn() > lastLsn);
        for (long at = first(outcome -> outcome.digest().lsn() >= firstLsn); at < end; at++) {
            record(at).ifPresent(outcome -> digests.add(outcome.digest()));
        }
        return digests;
    }

    /** Adds a record, unless the journal has come that far. It is in the file after the next {@link #flush}. */
    void add(BatchOutcome outcome) {
        if (last.isEmpty() || outcome.index() > last.get().index()) {
            last = Optional.of(outcome);
            if (file.isPresent()) {
                unwritten.add(outcome);
            }
        }
    }

    void flush() {
        if (unwritten.isEmpty()) {
            return;
        }
        Encoder out = new Encoder(HEADER_BYTES + unwritten.size() * RECORD_BYTES);
        if (records == 0) {
            out.raw(header());
        }
        unwritten.forEach(outcome -> out.raw(encode(outcome)));
        if (file.orElseThrow().write(records == 0 ? 0 : offsetOf(records), out.view())) {
            records += unwritten.size();
            unwritten.clear();
        } else {
            // The digests form a chain, so the newest one covers the others.
            unwritten.subList(0, unwritten.size() - 1).clear();
        }
    }

    /** Tries a failed write again, and returns why the file still lacks the newest record. */
    Optional<String> failure() {
        if (file.flatMap(JournalFile::writeFailure).isPresent()) {
            release();
        }
        return file.flatMap(JournalFile::writeFailure).filter(any -> !unwritten.isEmpty());
    }

    /** Forgets the records from a batch on, because they are of another log or another chain. */
    void dropFrom(long index) {
        flush();
        unwritten.clear();
        endAt(first(outcome -> outcome.index() >= index));
    }

    /** Drops the leading records that fail a test, once they are most of the file. The last one stays. */
    void keepFrom(Predicate<BatchOutcome> needed) {
        flush();
        long dropped = Math.min(first(needed), records - 1);
        if (dropped > records / 2
                && dropped >= MIN_DROPPED
                && file.orElseThrow().dropBefore(offsetOf(dropped), header())) {
            records -= dropped;
        }
    }

    /** Durably forgets all records, and the outcomes that were logged up to an epoch. */
    void accept(long epoch) {
        acceptedEpoch = Math.max(acceptedEpoch, epoch);
        file.ifPresent(bytes -> bytes.replaceDurably(header()));
        unwritten.clear();
        records = 0;
        last = Optional.empty();
    }

    /** Closes the file until it is needed again. */
    void release() {
        flush();
        file.ifPresent(JournalFile::release);
    }

    /** A power loss may have left damaged records at the end. */
    private void endAt(long count) {
        records = count;
        while (records > 0 && record(records - 1).isEmpty()) {
            records--;
        }
        last = record(records - 1);
        file.filter(bytes -> bytes.length() > offsetOf(records)).ifPresent(bytes -> bytes.truncate(offsetOf(records)));
    }

    /** Returns the number of the first record that passes a test, which all later ones pass too. A damaged record passes. */
    private long first(Predicate<BatchOutcome> test) {
        long low = 0;
        long high = records;
        while (low < high) {
            long middle = (low + high) / 2;
            if (record(middle).map(test::test).orElse(true)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private Optional<BatchOutcome> record(long number) {
        return number < 0 || number >= records
                ? Optional.empty()
                : read(offsetOf(number), RECORD_BYTES)
                        .map(in ->
                                new BatchOutcome(in.u64(), in.u64(), new OutcomeDigest(in.u64(), in.u64(), in.u64())));
    }

    private static Bytes encode(BatchOutcome outcome) {
        OutcomeDigest digest = outcome.digest();
        Encoder out = new Encoder(RECORD_BYTES).u64(outcome.index()).u64(outcome.batchHash());
        return out.u64(digest.origin())
                .u64(digest.lsn())
                .u64(digest.value())
                .checksum()
                .view();
    }

    private Bytes header() {
        Encoder out = new Encoder(HEADER_BYTES).i32(MAGIC).u64(acceptedEpoch);
        distances.forEach(distance ->
                out.u64(distance.ownOrigin).u64(distance.otherOrigin).u64(distance.value));
        return out.checksum().view();
    }

    private static long offsetOf(long number) {
        return HEADER_BYTES + number * RECORD_BYTES;
    }

    /** Returns empty unless the bytes end with their checksum. */
    private Optional<Decoder> read(long offset, int length) {
        int checked = length - Integer.BYTES;
        return file.flatMap(bytes -> bytes.read(offset, length))
                .filter(bytes -> bytes.crc32c(0, checked) == bytes.intAt(checked))
                .map(bytes -> new Decoder("the journal of outcomes", bytes));
    }
}
