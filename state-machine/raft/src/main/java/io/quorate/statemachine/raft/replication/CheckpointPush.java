package io.quorate.statemachine.raft.replication;

import io.quorate.wal.engine.TransferBudget.Permit;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** One transfer by Ratis' own chunks, to a follower that cannot fetch. It keeps to the node's budget. Owned by the sender's thread. */
final class CheckpointPush implements AutoCloseable {
    private final Permit permit;
    private final ChunkBuffers.Pool pool;
    private Optional<ChunkBuffers> buffers = Optional.empty();
    private Optional<String> readFailure = Optional.empty();

    CheckpointPush(Permit permit, ChunkBuffers.Pool pool) {
        this.permit = permit;
        this.pool = pool;
    }

    /** Returns the same requests, at the allowed rate. */
    Iterator<InstallSnapshotRequestProto> paced(Iterator<InstallSnapshotRequestProto> requests, int maxUnanswered) {
        ChunkBuffers chunks = new ChunkBuffers(requests, maxUnanswered, pool);
        buffers = Optional.of(chunks);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return chunks.hasNext();
            }

            @Override
            public InstallSnapshotRequestProto next() {
                try {
                    return holdBack(chunks.next());
                } catch (RuntimeException e) {
                    readFailure = Optional.of("this node cannot read it: " + (e.getCause() == null ? e : e.getCause()));
                    throw e;
                }
            }
        };
    }

    private InstallSnapshotRequestProto holdBack(InstallSnapshotRequestProto request) {
        int sizeBytes = request.getSnapshotChunk().getFileChunks(0).getData().size();
        long now = System.nanoTime();
        long dueNanos = now + permit.pace(sizeBytes, now);
        while (dueNanos - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        return request;
    }

    /** Returns why a chunk could not be read, which Ratis only logs. */
    Optional<String> readFailure() {
        return readFailure;
    }

    @Override
    public void close() {
        buffers.ifPresent(ChunkBuffers::release);
        permit.close();
    }
}
