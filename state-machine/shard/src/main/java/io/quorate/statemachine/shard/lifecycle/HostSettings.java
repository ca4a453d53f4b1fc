package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.WitnessStore;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * The settings of a {@link ShardHost}; {@code RatisShardHost} derives them from its {@code HostConfig}.
 *
 * @param applications creates an application by name, or throws {@link IllegalArgumentException}
 * @param pace see {@link io.quorate.wal.engine.EngineContext#pace}
 * @param tick how often deadlines are checked
 * @param kept creates one shard's rule for how much log stays before a checkpoint
 * @param connect opens a channel to another node, with this node's TLS
 * @param exchange empty if the host uses only the addresses in its shards' configurations
 */
public record HostSettings(
        ClusterId cluster,
        PeerId self,
        String address,
        Path dataDirectory,
        StateStoreFactory stores,
        Function<String, Application> applications,
        DiskSettings disk,
        ChunkNodes chunks,
        InstantSource wallClock,
        WriteLimits limits,
        Duration electionTimeout,
        Duration pace,
        Duration sendDelay,
        Duration tick,
        Supplier<KeptLog> kept,
        Function<String, ManagedChannel> connect,
        Optional<AddressExchange.Settings> exchange) {
    StateStoreFactory storesOf(ShardDescriptor shard) {
        return shard.isWitness(self) ? new WitnessStore.Factory() : stores;
    }
}
