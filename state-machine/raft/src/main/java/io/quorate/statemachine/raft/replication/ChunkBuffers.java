package io.quorate.statemachine.raft.replication;

import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Bounds the heap of one checkpoint transfer. Ratis keeps each request until its timeout, even after the reply, so it would hold all that
 * it sends in 24 s. The requests therefore share a ring of buffers.
 *
 * <p>Ratis takes the next request only after it has sent the previous one, and it limits the unanswered ones. A ring with one buffer more
 * than that limit thus overwrites only answered requests. The requests also outlive their transfer, so the next one takes over the ring. Owned by the
 * sender's thread.
 */
final class ChunkBuffers implements Iterator<InstallSnapshotRequestProto> {
    private final Iterator<InstallSnapshotRequestProto> requests;
    private final byte[][] ring;
    private final Pool pool;
    private int position;

    /** The rings of a node's finished transfers. Thread-safe. */
    static final class Pool {
        private final Queue<SoftReference<byte[][]>> free = new ConcurrentLinkedQueue<>();

        private byte[][] take(int buffers) {
            for (SoftReference<byte[][]> kept = free.poll(); kept != null; kept = free.poll()) {
                byte[][] ring = kept.get();
                if (ring != null && ring.length == buffers) {
                    return ring;
                }
            }
            return new byte[buffers][0];
        }
    }

    ChunkBuffers(Iterator<InstallSnapshotRequestProto> requests, int maxUnanswered, Pool pool) {
        this.requests = requests;
        this.pool = pool;
        this.ring = pool.take(maxUnanswered + 1);
    }

    /** Must be called once, after the transfer's stream has ended. */
    void release() {
        pool.free.add(new SoftReference<>(ring));
    }

    @Override
    public boolean hasNext() {
        return requests.hasNext();
    }

    @Override
    public InstallSnapshotRequestProto next() {
        InstallSnapshotRequestProto.Builder request = requests.next().toBuilder();
        // Ratis puts one chunk into each request.
        FileChunkProto.Builder chunk = request.getSnapshotChunkBuilder().getFileChunksBuilder(0);
        ByteString data = chunk.getData();
        position = (position + 1) % ring.length;
        if (ring[position].length < data.size()) {
            ring[position] = new byte[data.size()];
        }
        data.copyTo(ring[position], 0);
        chunk.setData(UnsafeByteOperations.unsafeWrap(ring[position], 0, data.size()));
        return request.build();
    }
}
