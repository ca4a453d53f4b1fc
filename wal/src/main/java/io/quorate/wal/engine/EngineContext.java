package io.quorate.wal.engine;

import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** What a node gives to one of its engines. Thread-safe. */
public interface EngineContext {
    ClusterId cluster();

    PeerId self();

    /** Returns a directory that exists and belongs to this engine alone. */
    Path directory();

    /** Returns how long a leader may be silent before it is replaced. */
    Duration electionTimeout();

    /** Returns the time from which heartbeats, retries and ticks are derived. It is at most the election timeout. */
    default Duration pace() {
        return electionTimeout();
    }

    /** Returns how long a leader may delay entries for the followers that no commit waits for. */
    default Duration sendDelay() {
        return Duration.ZERO;
    }

    /** Returns an upper bound for the length of a {@link Proposal#payload}. */
    int maxPayloadBytes();

    PeerTransport transport();

    /** Returns the limit for checkpoints that the engine receives. */
    default CopyRoom room() {
        return CopyRoom.UNLIMITED;
    }

    /** Returns the limits that all engines of the node share. A context without a node returns a new budget at each call. */
    default TransferBudget transfers() {
        return new TransferBudget();
    }

    /** Returns the node's shares of the heap. */
    default HeapShares heap() {
        return HeapShares.ofJvm();
    }

    /** Returns the CRC32C that a checkpoint's manifest has for each file, by relative path; empty if its format is unknown. */
    default Map<String, Integer> checksumsOf(Path checkpoint) throws IOException {
        return Map.of();
    }

    /** Returns the owner of which the engine takes a {@linkplain ThreadOwner#child child}. A context without a node has none to share. */
    default ThreadOwner threads() {
        return new ThreadOwner();
    }

    /**
     * Creates the replica that a group drives. The engine calls this once each time it opens a group, and then calls {@link
     * GroupListener#restore} before anything else. The node may query the group from this call on.
     */
    GroupListener attach(ShardDescriptor shard, ConsensusGroup group);

    /** Asks the node to close a group and open it again, in the background and until that works. Does not block. */
    default void reopen(UUID group) {
        throw new UnsupportedOperationException("this node cannot reopen the group " + group);
    }

    /**
     * As {@link #attach}, for an engine in which every replica takes writes. The engine calls {@link
     * ReplicaStore#restore} next.
     */
    default ReplicaStore attachMultiMaster(ShardDescriptor shard, MultiMasterGroup group) {
        throw new UnsupportedOperationException("this node cannot host the multi-master shard " + shard.shard());
    }
}
