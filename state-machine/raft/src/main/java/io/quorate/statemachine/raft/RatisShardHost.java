package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.grpc.server.GrpcServices;

/**
 * Any number of shards in this process, on one port: one Ratis group each, unless its descriptor names another engine.
 */
@Stable
public final class RatisShardHost implements AutoCloseable {
    private final FramePort frames;
    private final ShardHost host;

    /**
     * Opens what the data directory holds and starts serving.
     *
     * @param identity of a node that is part of a cluster
     * @param services mounted on the same port
     * @param exchange lets the host change its address between starts and follow other hosts that do; empty for fixed addresses
     * @throws IOException if the directory is damaged or foreign, the port is taken, or the Ratis on the class path is not supported.
     *     Nothing stays open then, and the caller may try again
     */
    @Internal
    public RatisShardHost(
            NodeConfig config,
            NodeIdentity identity,
            Function<RatisShardHost, GrpcServices.Customizer> services,
            Optional<AddressExchange.Settings> exchange,
            Periods periods,
            HeapShares heap)
            throws IOException {
        this.frames = GrpcWiring.frames(config.raft().frames(), config.tls());
        this.host = new ShardHost(
                config,
                identity,
                new RatisProvider(config, () -> services.apply(this), frames),
                exchange,
                periods,
                config.raft().transfers().newBudget(),
                heap);
        try {
            host.start();
        } catch (Exception | Error e) {
            Cleanup.after(e, this::close);
            throw e;
        }
    }

    /** The host that this facade wraps, for the node's own operations. */
    @Internal
    public ShardHost shards() {
        return host;
    }

    /**
     * Closes and opens a shard's Raft group, which keeps all that it has on disk; a no-op if it is not served.
     *
     * @throws IOException if it cannot be opened; it is tried again in the background then
     */
    @Internal
    public void reopen(ShardId shard) throws IOException {

        host.reopen(shard);
    }

    /**
     * Begins to serve a new shard, as one of those who found it; a no-op if it is served already. To be called for each member of the
     * descriptor, by whoever creates the shard and knows that this life of it has never had other members.
     *
     * @throws IOException if it did not work; may be repeated. Also if this node is no member, or was one and was removed
     */
    @Internal
    public void found(ShardDescriptor descriptor) throws IOException {
        found(descriptor, Optional.empty());
    }

    /** The same for one that begins with a state, by its fingerprint: refused unless sealing its preload gave just that. */
    @Internal
    public void found(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {

        host.found(descriptor, firstState);
    }

    /** Lets {@link ShardHost#preloads} take what is shipped to a shard that is not founded yet; may be repeated. */
    @Internal
    public void preload(ShardDescriptor descriptor) throws IOException {

        host.preload(descriptor);
    }

    /** Has this replica begin the first election of a shard that was just founded; a no-op if there has been one. */
    @Internal
    public void leadFirst(UUID group) {
        host.leadFirst(group);
    }

    /**
     * Begins to serve a shard that exists, empty and without a vote, until its leader adds this node; a no-op if it is served
     * already.
     *
     * @param descriptor for a witness as {@link ShardDescriptor#forJoining} makes it
     * @throws IOException if it did not work; may be repeated
     */
    @Internal
    public void join(ShardDescriptor descriptor) throws IOException {
        join(descriptor, Optional.empty());
    }

    /** The same for one that was founded on a state, by its fingerprint: where this node has sealed that, it need not be sent it. */
    @Internal
    public void join(ShardDescriptor descriptor, Optional<String> firstState) throws IOException {

        host.join(descriptor, firstState);
    }

    /** Stops serving a shard and deletes what it kept here; a no-op if it is not served. May be repeated. */
    @Internal
    public void remove(ShardId shard) throws IOException {
        remove(shard, new Generation(Long.MAX_VALUE));
    }

    /**
     * As {@link #remove(ShardId)}, for one life of a shard and those before it. Noted also where it was never served: whoever still
     * asks to found that life comes late.
     */
    @Internal
    public void remove(ShardDescriptor descriptor) throws IOException {
        host.delete(descriptor.shard(), descriptor.generation());
        host.remove(descriptor);
    }

    /** As {@link #remove(ShardId)}, but a later life of the shard than the last one named is left alone. */
    @Internal
    public void remove(ShardId shard, Generation last) throws IOException {
        host.delete(shard, last);
    }

    /** From now on other nodes that ask hear that this one is about to stop, so that none hands leadership to it. */
    @Internal
    public void announceStop() {
        host.announceStop();
    }

    /**
     * Asks another node whether it goes on serving.
     *
     * @return false if it is about to stop, or does not answer within a second
     */
    @Internal
    public CompletableFuture<Boolean> stays(Peer peer) {
        return host.stays(peer);
    }

    /** Returns this node's replica of a shard, if it serves one now. */
    public Optional<HostedShard> find(ShardId shard) {
        return host.find(shard).map(HostedShard.class::cast);
    }

    /** Returns the replicas that this node serves now. */
    public Collection<HostedShard> all() {
        return List.copyOf(host.all());
    }

    /** Stops serving, in order: no new appends, those in consensus answered, Ratis closed, whoever still waits is answered. */
    @Override
    public void close() throws IOException {
        try (frames) {
            host.close();
        }
    }
}
