package io.quorate.statemachine.raft;

import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;

/**
 * How a node hosts shards.
 *
 * @param cluster the cluster it belongs to
 * @param self this node in the life of its disk
 * @param address {@code host:port} at which it listens
 * @param dataDirectory everything that it keeps
 * @param stores the storage engine
 * @param applications what shards may ask for by name
 * @param raft settings of Raft
 * @param tls of all connections; empty is for loopback and trusted networks only
 * @param chunks nodes that hold chunks of striped log
 * @param wallClock where a shard's cluster time begins, which then goes by elapsed time alone; and by which archives are dated
 */
public record HostConfig(
        ClusterId cluster,
        PeerId self,
        String address,
        Path dataDirectory,
        StateStoreFactory stores,
        ApplicationCatalog applications,
        RatisSettings raft,
        DiskSettings disk,
        Optional<TlsFiles> tls,
        ChunkNodes chunks,
        InstantSource wallClock) {
    public HostConfig {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(self, "self");
        Peer.checkAddress(address);
        Objects.requireNonNull(dataDirectory, "dataDirectory");
        Objects.requireNonNull(stores, "stores");
        Objects.requireNonNull(applications, "applications");
        Objects.requireNonNull(disk, "disk");
        Objects.requireNonNull(tls, "tls");
        Objects.requireNonNull(chunks, "chunks");
        Objects.requireNonNull(wallClock, "wallClock");
    }

    /** Sane values for a node of a local network. */
    public static HostConfig lan(
            ClusterId cluster,
            PeerId self,
            String address,
            Path dataDirectory,
            StateStoreFactory stores,
            ApplicationCatalog applications) {
        return new HostConfig(
                cluster,
                self,
                address,
                dataDirectory,
                stores,
                applications,
                RatisSettings.lan(),
                DiskSettings.DEFAULT,
                Optional.empty(),
                ChunkNodes.NONE,
                InstantSource.system());
    }

    /** The same with other settings of Raft. */
    public HostConfig withRaft(RatisSettings settings) {
        return with(settings, disk, wallClock);
    }

    /**
     * The same with other times for checkpoints.
     *
     * @throws IllegalArgumentException below 100 ms or 1 MiB
     */
    public HostConfig withCheckpoints(Duration interval, long bytes) {
        return with(raft, disk.withCheckpoints(interval, bytes), wallClock);
    }

    /**
     * The same with another reserve on the disk.
     *
     * @param bytes 0 or more
     */
    public HostConfig withDiskReserve(long bytes) {
        return with(raft, disk.withReserve(bytes), wallClock);
    }

    /** The same with another wall clock, for tests. */
    public HostConfig withWallClock(InstantSource other) {
        return with(raft, disk, other);
    }

    private HostConfig with(RatisSettings raft, DiskSettings disk, InstantSource wallClock) {
        return new HostConfig(
                cluster, self, address, dataDirectory, stores, applications, raft, disk, tls, chunks, wallClock);
    }
}
