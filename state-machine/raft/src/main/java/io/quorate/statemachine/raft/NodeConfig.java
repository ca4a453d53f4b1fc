package io.quorate.statemachine.raft;

import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.shard.lifecycle.HostSettings;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node, which its host and its engines read too. {@code NodeBuilder} documents each one, gives it its default and checks it.
 * The cluster and the incarnation are not settings: they come from the data directory.
 *
 * @param chunks nodes that hold chunks of striped log
 * @param wallClock where a shard's cluster time begins, which then goes by elapsed time alone; and by which archives are dated
 */
public record NodeConfig(
        NodeId node,
        String address,
        String listen,
        Path dataDirectory,
        StateStoreFactory stores,
        ApplicationCatalog applications,
        RatisSettings raft,
        DiskSettings disk,
        Optional<TlsFiles> tls,
        MembershipPreset membership,
        List<String> seeds,
        Optional<AccessPolicy> access,
        ChunkNodes chunks,
        InstantSource wallClock)
        implements HostSettings {
    public NodeConfig {
        Peer.checkAddress(listen);
        if (access.isPresent() && tls.filter(TlsFiles::mutual).isEmpty()) {
            throw new IllegalArgumentException(
                    "an access policy needs mutual TLS, because nodes prove their role by certificate");
        }
    }

    public NodeConfig withStores(StateStoreFactory other) {
        return with(other, applications, raft, disk, chunks, wallClock);
    }

    public NodeConfig withApplications(ApplicationCatalog other) {
        return with(stores, other, raft, disk, chunks, wallClock);
    }

    public NodeConfig withRaft(RatisSettings other) {
        return with(stores, applications, other, disk, chunks, wallClock);
    }

    /** @throws IllegalArgumentException below 100 ms or 1 MiB */
    public NodeConfig withCheckpoints(Duration interval, long bytes) {
        return with(stores, applications, raft, disk.withCheckpoints(interval, bytes), chunks, wallClock);
    }

    public NodeConfig withDiskReserve(long bytes) {
        return with(stores, applications, raft, disk.withReserve(bytes), chunks, wallClock);
    }

    public NodeConfig withChunks(ChunkNodes other) {
        return with(stores, applications, raft, disk, other, wallClock);
    }

    public NodeConfig withWallClock(InstantSource other) {
        return with(stores, applications, raft, disk, chunks, other);
    }

    private NodeConfig with(
            StateStoreFactory stores,
            ApplicationCatalog applications,
            RatisSettings raft,
            DiskSettings disk,
            ChunkNodes chunks,
            InstantSource wallClock) {
        return new NodeConfig(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                disk,
                tls,
                membership,
                seeds,
                access,
                chunks,
                wallClock);
    }

    @Override
    public Application newApplication(String name) {
        return applications.create(name);
    }

    @Override
    public KeptLog newKeptLog() {
        return new KeptLog(raft.keptEntries(), raft.keptBytes(), raft.absenceLogBytes());
    }

    @Override
    public WriteLimits limits() {
        return raft.batches().toWriteLimits();
    }

    @Override
    public Duration electionTimeout() {
        return raft.electionTimeoutMin();
    }

    @Override
    public Duration pace() {
        return raft.pace();
    }

    @Override
    public Duration sendDelay() {
        return raft.sendDelay();
    }

    @Override
    public long tickMillis() {
        return raft.tickMillis();
    }
}
