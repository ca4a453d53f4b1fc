package io.quorate.wal.engine;

import io.quorate.topology.ShardDescriptor;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;

/** One engine on one node, with all its groups. By default, the node opens and deletes one group at a time, and those calls may block. */
public interface ConsensusEngine extends Closeable {
    /** How a group begins if the engine holds nothing of it. A group that the engine holds continues from what is on disk. */
    enum Start {
        /** The descriptor's peers are the first configuration. */
        BOOTSTRAP,
        /** The replica has no configuration and no vote until the leader adds it. */
        JOIN
    }

    /** Returns true if the group is on this node's disk, whether or not it is open. */
    boolean holds(UUID group);

    /**
     * Opens a group that is not open, and {@linkplain EngineContext#attach attaches} its replica. After this call, {@link #holds}
     * is true and stays true after a power loss. If the call fails, the engine has closed the listener.
     */
    void open(ShardDescriptor shard, Start start) throws IOException;

    /** Returns true if a starting node may open several of the groups that this engine holds at once. */
    default boolean opensInParallel() {
        return false;
    }

    /**
     * Closes a group and then its listener, and keeps its data. Does nothing if the group is not open. Unlike the other
     * calls, it may come from several threads at once.
     *
     * @throws IOException if the group does not close in time, because its disk or its application hangs
     */
    void close(UUID group) throws IOException;

    /**
     * Deletes a closed group durably; may be repeated. The same peer may {@linkplain Start#JOIN join} the group again later, so the
     * engine must remember whatever it needs to keep its earlier promises.
     */
    void delete(UUID group) throws IOException;

    /** Returns the data of a closed group that this engine holds. A replica is not set aside, and not deleted, if this fails. */
    default ClosedGroup closed(ShardDescriptor shard) throws IOException {
        throw new IOException("engine '" + shard.consensus().engine() + "' cannot copy a closed replica");
    }

    /**
     * Reads a group from files outside of the engine's directory; empty if the engine cannot.
     *
     * @param files what {@link ClosedGroup#copyTo} has made, or where the node has moved the engine's directories because their shared log
     *     was damaged
     */
    default Optional<ClosedGroup.Ordered> storedIn(ShardDescriptor shard, Path files) {
        return Optional.empty();
    }

    /**
     * Prepares a deleted group whose promises were lost for joining again: the replica will take no part in any configuration up to the
     * given {@linkplain ConsensusGroup#configurationNumber number}.
     */
    default void abstain(UUID group, long configuration) throws IOException {
        throw new IOException("this engine cannot readmit a replica that has lost its promises; use another node");
    }

    /**
     * Reads the closed log segments of an open group, beside any other call. {@link io.quorate.wal.io.DiskErrors#isDamage} tells damage from
     * other failures.
     *
     * @param bytesRead hears of the progress, and may block to slow it down
     */
    default void scrub(UUID group, LongConsumer bytesRead) throws IOException {}

    /** Does the same for a log that all groups share. */
    default void scrubShared(LongConsumer bytesRead) throws IOException {}

    /** Closes all groups and stops the engine's threads. */
    @Override
    void close() throws IOException;
}
