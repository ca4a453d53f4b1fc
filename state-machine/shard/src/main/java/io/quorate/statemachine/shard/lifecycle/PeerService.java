package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.shard.peer.IdleReading;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.statemachine.shard.peer.PeerMessage;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * What a node answers to others of its cluster.
 *
 * @param stopping whether this one is about to stop
 */
record PeerService(
        HostDirectory directory,
        ShardLives lives,
        SoleProcess alone,
        NodeExecutors executors,
        PortEngine raft,
        BooleanSupplier stopping)
        implements GrpcPeerCalls.Handler {
    @Override
    public CompletableFuture<long[]> answer(PeerMessage.Call call) {
        if (call.operation() == PeerMessage.Operation.STAYS && call.cluster().equals(directory.cluster())) {
            return CompletableFuture.completedFuture(new long[] {stopping.getAsBoolean() ? 0 : 1, 0, 0});
        }
        if (call.operation() == PeerMessage.Operation.PRESENCE && call.cluster().equals(directory.cluster())) {
            return alone.answer(call);
        }
        ShardReplica shard = find(call);
        if (call.operation() == PeerMessage.Operation.READ_INDEX) {
            return shard.confirmedIndex().thenApply(index -> new long[] {index, 0, 0});
        }
        if (call.operation() == PeerMessage.Operation.VERSIONS) {
            return CompletableFuture.completedFuture(PeerCalls.encode(shard.support()));
        }
        if (call.operation() == PeerMessage.Operation.IDLE_TIME) {
            IdleReading idle = shard.time().reading();
            return CompletableFuture.completedFuture(new long[] {idle.index(), idle.loggedMillis(), idle.idleMillis()});
        }
        if (call.operation() == PeerMessage.Operation.APPLIED) {
            return CompletableFuture.completedFuture(new long[] {shard.status().appliedIndex(), 0, 0});
        }
        if (call.operation() == PeerMessage.Operation.EXCESS) {
            return CompletableFuture.supplyAsync(
                    () -> new long[] {shard.retention().excessBytes(), 0, 0}, executors.workers());
        }
        return CompletableFuture.completedFuture(raft.answer(call));
    }

    @Override
    public CompletableFuture<List<LogEntry>> entries(PeerMessage.Call call) {
        ShardReplica shard = find(call);
        boolean wholeSegment = call.operation() == PeerMessage.Operation.SEGMENT;
        return CompletableFuture.supplyAsync(
                () -> shard.entriesForSlots(new Lsn(call.index()), wholeSegment), executors.readers());
    }

    @Override
    public byte[] heartbeat(byte[] message) {
        return raft.heartbeat(message);
    }

    private ShardReplica find(PeerMessage.Call call) {
        Optional<ServedReplicas.Served> hosted = lives.served().find(call.group());
        if (!call.cluster().equals(directory.cluster()) || hosted.isEmpty()) {
            throw new ReadUnavailableException(
                    RejectReason.WRONG_IDENTITY,
                    "no group " + call.group() + " of cluster " + call.cluster() + " here");
        }
        return hosted.get().shard();
    }
}
