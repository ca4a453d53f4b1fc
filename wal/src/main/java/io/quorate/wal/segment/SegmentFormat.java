package io.quorate.wal.segment;

import io.quorate.wal.log.LogRecord;
import java.util.Locale;

/**
 * One file of the log. All numbers are big-endian, all checksums CRC32C.
 *
 * <pre>
 *  name: LSN of the first entry, 20 digits, ".wal"
 *
 *     0  header, 512 bytes: a sector that no write of entries touches
 *          0  u32  magic "QSEG"     4  u16  version, 1     6  u16  reserved, 0
 *          8  2 x u64  cluster     24  u64  generation    32  u64  LSN of the first entry
 *         40  u8   length of the shard's name, which follows, 63 bytes    104  reserved, 0    508  u32  checksum of all before
 *   512  two places of 512 bytes for marks (below), written in turn and seldom; zeros once the segment is sealed
 *  4096  entries, one behind the other
 *          0  u32  length, these 32 bytes included
 *          4  u32  checksum of LSN, epoch, timestamp and the record's own checksum
 *          8  u64  LSN             16  u64  epoch         24  u64  timestamp, milliseconds
 *         32  the record as its writer made it ({@link LogRecord}), with length and checksum of its own
 *     .  mark, behind the last entry that was synced, until the next one is written there
 *          0  u32  magic "QSYN"     4  u32  checksum of the rest     8  u64  offset up to which all was durable: here, its own
 *     .  footer, once the segment is sealed
 *          0  points of the index, 20 bytes each: u64 LSN, u64 timestamp, u32 offset
 *        end - 64  u32  magic "QSLD"   +4  u16  version, 1   +6  u16  reserved, 0
 *             +8  u64  LSN of the last entry    +16  u64  its epoch    +24  u64  its timestamp
 *            +32  u64  offset behind the last entry               +40  u32  number of points
 *            +44  u32  digest: checksum over the checksums of the entries
 *            +48  reserved, 0    +60  u32  checksum of the footer up to here
 * </pre>
 *
 * <p>A sealed segment is a function of its entries and of where it begins: equal on every replica, byte for byte. Before it is sealed,
 * zeros may follow the entries, written ahead so that an fsync finds the length as it was.
 */
public final class SegmentFormat {
    static final int SEGMENT_MAGIC = 0x51534547;
    static final int MARK_MAGIC = 0x5153594e;
    static final int SEAL_MAGIC = 0x51534c44;
    static final short VERSION = 1;

    static final int HEADER_BYTES = 512;
    static final int FIRST_MARK = 512;
    static final int SECOND_MARK = 1024;
    static final int ENTRIES = 4096;
    static final int ENTRY_HEADER_BYTES = 32;
    static final int POINT_BYTES = 20;
    static final int SEAL_BYTES = 64;

    /** Least unit that disks write whole. Larger ones hold a multiple of it. */
    static final int SECTOR_BYTES = 512;

    /** The largest entry in bytes. */
    static final int MAX_ENTRY_BYTES = ENTRY_HEADER_BYTES + LogRecord.MAX_BYTES;

    private static final String SUFFIX = ".wal";
    private static final int DIGITS = 20;

    private SegmentFormat() {}

    static String nameOf(long firstLsn) {
        return String.format(Locale.ROOT, "%0" + DIGITS + "d", firstLsn) + SUFFIX;
    }

    static long firstLsnOf(String name) {
        return Long.parseLong(name.substring(0, DIGITS));
    }

    /** Whether a file is a segment, by its name. {@link SegmentFiles} says why its digits need not be ASCII. */
    static boolean isSegment(String name) {
        return name.length() == DIGITS + SUFFIX.length()
                && name.endsWith(SUFFIX)
                && name.chars().limit(DIGITS).allMatch(Character::isDigit);
    }
}
