package io.quorate.gossip.storage;

import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.SyncProof;
import java.nio.file.Path;

/**
 * The stored form of an item: the payload of one entry of the segmented log.
 *
 * <pre>
 * u32  magic "QGLR"
 * u8   version, 1
 * u8   kind
 *      1, a batch:  origin, first: number, seen: vector, writes: list of bytes
 *      2, a marker: owner: origin, firstLsn: number, replica set, joined: flag, floor: vector
 * </pre>
 *
 * @param item the batch or marker
 * @param owner for a marker, the replica that wrote the log; for a batch, its origin
 * @param firstLsn for a marker, the first entry that the log must still hold; for a batch, 0
 */
record ItemRecord(StoredItem item, Origin owner, long firstLsn) {
    private static final int MAGIC = 0x51474c52;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 5;
    private static final int BATCH = 1;
    private static final int MARKER = 2;

    static ItemRecord of(WriteBatch batch) {
        return new ItemRecord(batch, batch.origin(), 0);
    }

    /** Encodes this record, with the {@link SyncProof} that the log is durable up to an entry. */
    LogRecord encode(Lsn durable) {
        Encoder out = new Encoder()
                .u8(MAGIC >> 24)
                .u8(MAGIC >> 16)
                .u8(MAGIC >> 8)
                .u8(MAGIC)
                .u8(VERSION);
        if (item instanceof StoredItem.Marker marker) {
            owner.writeTo(out.u8(MARKER));
            marker.replicas().writeTo(out.number(firstLsn));
            marker.floor().writeTo(out.flag(marker.joined()));
        } else {
            ((WriteBatch) item).writeTo(out.u8(BATCH));
        }
        return SyncProof.record(durable, out.parts());
    }

    static ItemRecord decode(LogEntry entry, Path directory) throws ReplicaLogException {
        Bytes payload = entry.payload();
        if (payload.length() < HEADER_BYTES || payload.intAt(0) != MAGIC) {
            throw ReplicaLogException.damaged(locate(entry, directory) + " is not a record of a gossip replica", null);
        }
        if (payload.at(Integer.BYTES) != VERSION) {
            throw new ReplicaLogException(
                    ReplicaLogException.Reason.REFUSED,
                    locate(entry, directory) + " has version " + (payload.at(Integer.BYTES) & 0xff)
                            + ", but this build knows only version " + VERSION,
                    null);
        }
        try {
            return Decoder.decode(
                    "the record", payload.slice(HEADER_BYTES, payload.length() - HEADER_BYTES), ItemRecord::read);
        } catch (CorruptFormatException e) {
            throw ReplicaLogException.damaged(locate(entry, directory) + ": " + e.getMessage(), e);
        }
    }

    private static String locate(LogEntry entry, Path directory) {
        return "entry " + entry.lsn() + " of " + directory;
    }

    private static ItemRecord read(Decoder in) {
        int kind = in.u8();
        if (kind == BATCH) {
            return of(WriteBatch.readFrom(in));
        }
        if (kind != MARKER) {
            throw in.corrupt("the kind " + kind + " is unknown");
        }
        Origin owner = Origin.readFrom(in);
        long firstLsn = in.counter();
        return new ItemRecord(
                new StoredItem.Marker(ReplicaSet.readFrom(in), in.flag(), VersionVector.readFrom(in)), owner, firstLsn);
    }
}
