package io.quorate.cli.compatibility;

import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.zip.CRC32C;

/** Summarises a retained log whose entries are too large to record. The fixture's writer uses this class, too. */
public final class LogDigest {
    private LogDigest() {}

    /** Takes {@code SHARD FIRST-LSN ADDRESSES}, and returns the number of entries and a checksum of their LSNs and payloads. */
    public static String of(String line) {
        String[] words = line.split(" ");
        ShardId shard = new ShardId(words[0]);
        CRC32C checksum = new CRC32C();
        int entries = 0;
        try (ClusterAdmin admin = ClusterAdmin.of(words[2].split(","))) {
            LogSlice slice = admin.tail(shard, new Lsn(Long.parseLong(words[1])), Duration.ZERO);
            while (!slice.entries().isEmpty()) {
                for (LogEntry entry : slice.entries()) {
                    checksum.update(ByteBuffer.allocate(Long.BYTES)
                            .putLong(0, entry.lsn().value()));
                    checksum.update(entry.payload().toArray());
                    entries++;
                }
                slice = admin.tail(shard, slice.next(), Duration.ZERO);
            }
        }
        return entries + " entries, CRC32C " + Long.toHexString(checksum.getValue());
    }
}
