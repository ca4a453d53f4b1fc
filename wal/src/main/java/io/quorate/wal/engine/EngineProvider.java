package io.quorate.wal.engine;

import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.io.OutputStream;

/** One kind of engine. A node finds its providers with {@link java.util.ServiceLoader}. */
public interface EngineProvider {
    /** Returns the name by which a shard asks for this engine, as in {@code --consensus NAME}. */
    String name();

    /**
     * Checks that this engine can run a shard with the descriptor's members, roles and options.
     *
     * @throws IllegalArgumentException if it cannot; the message names the cause
     */
    void check(ShardDescriptor shard);

    /**
     * Starts the engine, without opening any group. A node does this once, when it first needs the engine.
     *
     * @throws IOException if the engine's files are damaged; the message names the file
     */
    ConsensusEngine start(EngineContext node) throws IOException;

    /** Writes the state of a shard without a leader in the format of {@code quorate kv export}. */
    default void export(ReplicaStore.View state, OutputStream out) throws IOException {
        throw new IOException("engine '" + name() + "' has no exports");
    }
}
