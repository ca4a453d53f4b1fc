package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/** What a {@link ShardHost} reads of the node's {@code NodeConfig}. That record names the settings of Ratis, so this module cannot name it. */
public interface HostSettings {
    String listen();

    Path dataDirectory();

    StateStoreFactory stores();

    DiskSettings disk();

    ChunkNodes chunks();

    InstantSource wallClock();

    /** @throws IllegalArgumentException if the node has no application of that name */
    Application newApplication(String name);

    /** Creates one shard's rule for how much log stays before a checkpoint. */
    KeptLog newKeptLog();

    WriteLimits limits();

    Duration electionTimeout();

    /** See {@link io.quorate.wal.engine.EngineContext#pace}. */
    Duration pace();

    Duration sendDelay();

    /** Returns how often deadlines are checked. */
    long tickMillis();

    default StateStoreFactory storesOf(ShardDescriptor shard, PeerId self) {
        return shard.isWitness(self) ? new WitnessStore.Factory() : stores();
    }
}
