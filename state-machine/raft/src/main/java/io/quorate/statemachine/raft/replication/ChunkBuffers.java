package io.quorate.statemachine.raft.replication;

import java.util.Iterator;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Bounds the heap of one checkpoint transfer. Ratis keeps each request until its timeout, even after the reply, so it would hold all that
 * it sends in 24 s. The requests therefore share a ring of buffers.
 *
 * <p>Ratis takes the next request only after it has sent the previous one, and it limits the unanswered ones. A ring with one buffer more
 * than that limit thus overwrites only answered requests. Owned by the sender's thread.
 */
final class ChunkBuffers implements Iterator<InstallSnapshotRequestProto> {
    private final Iterator<InstallSnapshotRequestProto> requests;
    private final byte[][] ring;
    private int position;

    ChunkBuffers(Iterator<InstallSnapshotRequestProto> requests, int maxUnanswered) {
        this.requests = requests;
        this.ring = new byte[maxUnanswered + 1][0];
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
