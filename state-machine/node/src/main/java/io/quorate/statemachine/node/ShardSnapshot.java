package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's state at one entry, read from its leader as a {@link io.quorate.wal.archive.SnapshotFile}. It ends only behind the last byte of that:
 * where the leader breaks off, reading fails. Blocking, for one thread; failures are {@link AdminException}s.
 */
public final class ShardSnapshot extends InputStream {
    private static final Logger log = LoggerFactory.getLogger(ShardSnapshot.class);

    private final ClusterCalls calls;
    private final ShardId shard;
    private final String address;
    private final LogOps.Snapshot id;
    private ByteBuffer page = ByteBuffer.allocate(0);
    /** Comes with the last page. */
    private Optional<Lsn> lsn = Optional.empty();

    /** Begins one, which has all that was acknowledged before. */
    public ShardSnapshot(ClusterAdmin admin, ShardId shard) {
        this.calls = admin.calls();
        this.shard = shard;
        long deadline = calls.deadline();
        Map.Entry<String, LogOps.Snapshot> begun = calls.eventually(deadline, "a snapshot of shard " + shard, () -> {
            String leader = calls.locateLeader(shard, List.of()).address();
            Duration timeout = ClusterCalls.remaining(deadline);
            return Map.entry(leader, calls.call(leader, LogOps.BEGIN_SNAPSHOT, new LogOps.Of(shard), timeout));
        });
        this.address = begun.getKey();
        this.id = begun.getValue();
    }

    /** The last entry that is applied in it; known once all was read. */
    public Lsn lsn() {
        return lsn.orElseThrow();
    }

    @Override
    public int read() {
        return fill() ? page.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (length > 0 && !fill()) {
            return -1;
        }
        int piece = Math.min(length, page.remaining());
        page.get(into, offset, piece);
        return piece;
    }

    /** No call is repeated: a page whose answer was lost is gone. */
    private boolean fill() {
        long deadline = calls.deadline();
        try {
            while (!page.hasRemaining() && lsn.isEmpty()) {
                LogOps.Page next = calls.call(address, LogOps.READ_SNAPSHOT, id, ClusterCalls.remaining(deadline));
                page = next.bytes().orElse(Bytes.EMPTY).buffer();
                lsn = next.lsn();
            }
        } catch (AdminException e) {
            throw new AdminException(
                    Attempts.isSilence(e) ? e.error() : "FAILED",
                    "the snapshot of shard " + shard + " broke off: " + e.getMessage()
                            + ". Nothing of it is kept; take it again",
                    e);
        }
        return page.hasRemaining();
    }

    @Override
    public void close() {
        try {
            if (lsn.isEmpty()) {
                calls.call(address, LogOps.END_SNAPSHOT, id);
            }
        } catch (AdminException e) {
            log.debug("[{}] its leader is left to end the snapshot by itself", shard, e);
        }
    }
}
