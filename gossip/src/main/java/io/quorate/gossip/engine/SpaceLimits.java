package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.KeyedState;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a replica from filling its disk. The log that an absent peer lacks cannot be dropped, because that peer's own writes could then
 * never be merged, so the replica stops taking writes instead. The event loop owns it.
 */
final class SpaceLimits {

    private static final long SILENT_MILLIS = 5_000;

    private final ReplicaStore store;
    private final GossipReplica core;
    private final ReplicaLog log;
    private VersionVector checkpoint;
    private Optional<String> crowded = Optional.empty();

    SpaceLimits(ReplicaStore store, GossipReplica core, ReplicaLog log, VersionVector checkpoint) {
        this.store = store;
        this.core = core;
        this.log = log;
        this.checkpoint = checkpoint;
    }

    void checkpointed(VersionVector covered) {
        checkpoint = covered;
    }

    void tick() {
        crowded = core.peers().stream()
                .filter(peer ->
                        !peer.durable().covers(peer.silentMillis() > SILENT_MILLIS ? core.durable() : checkpoint))
                .findFirst()
                .filter(peer -> store.isCrowdedBy(log.sizeBytes()))
                .map(peer -> "writes are refused (DISK_FULL), because this node is short of space and retains "
                        + (log.sizeBytes() >> 20) + " MiB of log for "
                        + peer.origin().peer().node() + "; bring that replica back, or run 'quorate peers remove'");
    }

    /** Returns why the log that a peer lacks must not grow. */
    Optional<String> crowded() {
        return crowded;
    }

    /** Returns why these commands of a client find no room. */
    Optional<String> objectionTo(List<Bytes> commands) {
        return store.diskFull().or(this::crowded).filter(full -> !mayDelete(commands, MergeCommand::decode));
    }

    boolean admits(WriteBatch batch) {
        return store.diskFull().isEmpty() || mayDelete(batch.writes(), KeyedState::commandOf);
    }

    private boolean mayDelete(List<Bytes> encoded, Function<Bytes, MergeCommand> decoder) {
        try {
            return store.takesDeletions()
                    && encoded.stream().map(decoder).allMatch(MergeCommand.Delete.class::isInstance);
        } catch (CorruptFormatException malformed) {
            return false;
        }
    }
}
