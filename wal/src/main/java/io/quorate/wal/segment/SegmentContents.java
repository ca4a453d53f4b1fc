package io.quorate.wal.segment;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Summary and index of a segment, as they grow with each entry: in the same way when entries are written and when they are read again,
 * so that the footer is a function of them. Not thread-safe.
 */
final class SegmentContents {
    /** Bytes of entries between two points of the index. */
    static final int POINT_EVERY_BYTES = 64 << 10;

    private final CRC32C digest = new CRC32C();
    private final ByteBuffer checksum = ByteBuffer.allocate(Integer.BYTES);
    private long lastLsn;
    private long lastEpoch;
    private long lastTimestamp;
    private long firstTimestamp;
    private long end = SegmentFormat.ENTRIES;

    private byte[] points = new byte[SegmentFormat.POINT_BYTES * 16];
    private int pointBytes;
    private long lastPoint;

    /** @param before what the entries before it amount to; only LSN, epoch and timestamp matter */
    SegmentContents(SegmentSummary before) {
        this.lastLsn = before.lastLsn();
        this.lastEpoch = before.lastEpoch();
        this.lastTimestamp = before.lastTimestampMillis();
    }

    /** @throws IllegalArgumentException if an entry cannot follow the last one */
    void check(LogEntry entry) {
        if (entry.lsn().value() != lastLsn + 1
                || entry.epoch() < lastEpoch
                || entry.timestampMillis() < lastTimestamp) {
            throw new IllegalArgumentException("entry " + entry.lsn() + " of epoch " + entry.epoch() + " and time "
                    + entry.timestampMillis() + " cannot follow entry " + lastLsn + " of epoch " + lastEpoch
                    + " and time " + lastTimestamp);
        }
    }

    /** Counts the next entry, or throws as {@link #check}. */
    void add(LogEntry entry) {
        check(entry);
        if (end == SegmentFormat.ENTRIES) {
            firstTimestamp = entry.timestampMillis();
        }
        lastLsn = entry.lsn().value();
        lastEpoch = entry.epoch();
        lastTimestamp = entry.timestampMillis();
        if (end - lastPoint >= POINT_EVERY_BYTES || pointBytes == 0) {
            addPoint();
        }
        digest.update(checksum.putInt(0, entry.checksum()).rewind());
        end += EntryFrame.lengthOf(entry.record());
    }

    private void addPoint() {
        if (pointBytes == points.length) {
            points = Arrays.copyOf(points, 2 * points.length);
        }
        ByteBuffer.wrap(points, pointBytes, SegmentFormat.POINT_BYTES)
                .putLong(lastLsn)
                .putLong(lastTimestamp)
                .putInt((int) end);
        pointBytes += SegmentFormat.POINT_BYTES;
        lastPoint = end;
    }

    long lastLsn() {
        return lastLsn;
    }

    /** Whether the segment ends before an entry: by what they are alone, and so at the same one on every replica. */
    boolean endsBefore(int frameBytes, long timestampMillis, LogLimits limits) {
        return end > SegmentFormat.ENTRIES
                && (end - SegmentFormat.ENTRIES + frameBytes > limits.segmentBytes()
                        || timestampMillis - firstTimestamp
                                >= limits.segmentAge().toMillis());
    }

    SegmentSummary summary() {
        return new SegmentSummary(lastLsn, lastEpoch, lastTimestamp, end, (int) digest.getValue());
    }

    /** Up to now; it shares the points, of which none changes any more. */
    SegmentIndex index() {
        return new SegmentIndex(Bytes.wrap(points, 0, pointBytes));
    }

    SegmentFooter footer() {
        return new SegmentFooter(summary(), index());
    }
}
