package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.rocksdb.ManifestChecksums;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the host gives to one engine. The methods beyond {@link EngineContext} are for the {@link PortEngine}. Thread-safe. */
public final class HostContext implements EngineContext {
    private final HostResources host;
    private final ShardLives lives;
    private final BiFunction<ShardDescriptor, MultiMasterGroup, ReplicaStore> serveMultiMaster;
    private final String engine;

    HostContext(
            HostResources host,
            ShardLives lives,
            BiFunction<ShardDescriptor, MultiMasterGroup, ReplicaStore> serveMultiMaster,
            String engine) {
        this.host = host;
        this.lives = lives;
        this.serveMultiMaster = serveMultiMaster;
        this.engine = engine;
    }

    @Override
    public ClusterId cluster() {
        return host.directory().cluster();
    }

    @Override
    public PeerId self() {
        return host.self();
    }

    @Override
    public ThreadOwner threads() {
        return host.executors().threads();
    }

    @Override
    public Path directory() {
        return host.directory().engine(engine);
    }

    @Override
    public Duration electionTimeout() {
        return host.settings().electionTimeout();
    }

    @Override
    public Duration pace() {
        return host.settings().pace();
    }

    @Override
    public Duration sendDelay() {
        return host.settings().sendDelay();
    }

    @Override
    public int maxPayloadBytes() {
        return host.settings().limits().maxBatchBytes() + WriteLimits.SHIPPING_BYTES + EntryBatch.HEADER_BYTES;
    }

    @Override
    public PeerTransport transport() {
        return host.transportOf(engine);
    }

    @Override
    public CopyRoom room() {
        return host.disk();
    }

    @Override
    public TransferBudget transfers() {
        return host.transfers();
    }

    @Override
    public HeapShares heap() {
        return host.heap();
    }

    @Override
    public Map<String, Integer> checksumsOf(Path checkpoint) throws IOException {
        return FileCheckpoint.isIn(checkpoint)
                ? FileCheckpoint.checksumsOf(checkpoint)
                : ManifestChecksums.of(checkpoint);
    }

    /** Returns whether damage was found in a group's store or checkpoints. */
    public boolean hasDamagedCheckpoints(UUID group) {
        return lives.table().stateOf(group).hasDamagedCheckpoints();
    }

    @Override
    public GroupListener attach(ShardDescriptor shard, ConsensusGroup group) {
        return lives.attach(shard.groupId(), driver -> {
            driver.state().checkpoints().locate(host.directory().checkpoints(shard.groupId()));
            return group;
        });
    }

    @Override
    public ReplicaStore attachMultiMaster(ShardDescriptor shard, MultiMasterGroup group) {
        return serveMultiMaster.apply(shard, group);
    }

    /** Creates a replica around a group that needs the replica's state, and returns that group. */
    public <G extends ConsensusGroup> G attach(UUID group, Function<ReplicaDriver, G> create) {
        AtomicReference<G> created = new AtomicReference<>();
        lives.attach(group, driver -> {
            created.set(create.apply(driver));
            return created.get();
        });
        return created.get();
    }

    /** @throws IllegalStateException if the node has no file for this group */
    public ShardFile file(UUID group) {
        return lives.file(group);
    }

    /** Returns the stored groups that are damaged, or that no shard file describes. */
    public Set<UUID> groupsToKeepClosed() {
        return lives.damage().closedGroups();
    }

    public FirstState firstState(UUID group) {
        return host.directory().firstState(group);
    }

    /** Returns a scratch directory for the checkpoints that are being fetched. */
    public Path incomingCheckpoints() {
        return host.directory().incomingCheckpoints();
    }

    /** Returns a scratch directory for the links of the checkpoints that are being served. */
    public Path outgoingCheckpoints() {
        return host.directory().live(new UUID(0, 3));
    }

    /** Returns the group of a shard that is served. */
    public Optional<ConsensusGroup> group(UUID group) {
        return lives.served().find(group).map(served -> served.shard().group());
    }

    /** Returns the groups of this engine's served shards. */
    public Stream<ConsensusGroup> groups() {
        return lives.served().ofEngine(engine).map(served -> served.shard().group());
    }

    /** Returns the members of all served shards, except this node. */
    public Set<Peer> otherPeers() {
        return lives.served().otherPeers().stream().map(addresses()::locate).collect(Collectors.toSet());
    }

    /** Writes a checkpoint of a served shard. */
    public CompletableFuture<Lsn> checkpoint(UUID group) {
        return lives.served()
                .find(group)
                .map(served -> served.shard().checkpoint(ShardCheckpoints.PATIENCE))
                .orElseGet(() -> CompletableFuture.failedFuture(new GroupClosedException(group.toString())));
    }

    @Override
    public void reopen(UUID group) {
        lives.wantReopened(group);
    }

    public AddressBook addresses() {
        return host.addresses();
    }

    public GrpcPeerCalls peers() {
        return host.peers();
    }

    public NodeExecutors executors() {
        return host.executors();
    }
}
