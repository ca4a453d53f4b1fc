package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.net.NodeAddress;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.ship.ShippingConfig;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.wal.membership.MembershipPreset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a node runs.
 *
 * @param node its name
 * @param address {@code host:port} at which others find it
 * @param listen {@code host:port} at which it listens; mostly the same
 * @param dataDirectory everything that it keeps; formatted at the first start
 * @param stores the storage engine
 * @param applications what shards may ask for by name; must contain {@code kv} for the metadata shard
 * @param raft settings of Raft
 * @param checkpointInterval a shard that changed is checkpointed at least this often; among hundreds of shards, small changes wait longer
 * @param checkpointBytes and after this many bytes of entries
 * @param diskReserveBytes appends are refused when less is free
 * @param tls of all connections
 * @param shipping to places outside of the cluster
 * @param membership timings of the membership protocol, if the node has one
 * @param seeds {@code host:port} of nodes of its cluster; needed only if none is at the address that this node last knew
 * @param access who may do what; needs mutual TLS. Without it, every caller that can connect may do everything
 */
public record NodeConfig(
        NodeId node,
        String address,
        String listen,
        Path dataDirectory,
        StateStoreFactory stores,
        ApplicationCatalog applications,
        RatisSettings raft,
        Duration checkpointInterval,
        long checkpointBytes,
        long diskReserveBytes,
        Optional<TlsFiles> tls,
        ShippingConfig shipping,
        MembershipPreset membership,
        List<String> seeds,
        Optional<AccessPolicy> access) {
    static final Duration DEFAULT_CHECKPOINT_INTERVAL = Duration.ofSeconds(60);
    static final long DEFAULT_CHECKPOINT_BYTES = 512L << 20;
    static final long DEFAULT_DISK_RESERVE_BYTES = 64L << 20;

    public NodeConfig {
        Objects.requireNonNull(node, "node");
        NodeAddress.checkAdvertised(address);
        Peer.checkAddress(listen);
        Objects.requireNonNull(dataDirectory, "dataDirectory");
        Objects.requireNonNull(stores, "stores");
        Objects.requireNonNull(raft, "raft");
        Objects.requireNonNull(tls, "tls");
        Objects.requireNonNull(shipping, "shipping");
        Objects.requireNonNull(membership, "membership");
        seeds = List.copyOf(seeds);
        seeds.forEach(NodeAddress::parse);
        applications.create(MetadataShard.APPLICATION);
        if (access.isPresent() && tls.filter(TlsFiles::mutual).isEmpty()) {
            throw new IllegalArgumentException(
                    "an access policy needs mutual TLS, because nodes prove their role by certificate");
        }
    }

    /** A node without an access policy. */
    public NodeConfig(
            NodeId node,
            String address,
            String listen,
            Path dataDirectory,
            StateStoreFactory stores,
            ApplicationCatalog applications,
            RatisSettings raft,
            Duration checkpointInterval,
            long checkpointBytes,
            long diskReserveBytes,
            Optional<TlsFiles> tls,
            ShippingConfig shipping,
            MembershipPreset membership,
            List<String> seeds) {
        this(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                checkpointInterval,
                checkpointBytes,
                diskReserveBytes,
                tls,
                shipping,
                membership,
                seeds,
                Optional.empty());
    }

    /** A node without seeds. */
    public NodeConfig(
            NodeId node,
            String address,
            String listen,
            Path dataDirectory,
            StateStoreFactory stores,
            ApplicationCatalog applications,
            RatisSettings raft,
            Duration checkpointInterval,
            long checkpointBytes,
            long diskReserveBytes,
            Optional<TlsFiles> tls,
            ShippingConfig shipping,
            MembershipPreset membership) {
        this(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                checkpointInterval,
                checkpointBytes,
                diskReserveBytes,
                tls,
                shipping,
                membership,
                List.of());
    }

    /** A node with the membership timings of a local network. */
    public NodeConfig(
            NodeId node,
            String address,
            String listen,
            Path dataDirectory,
            StateStoreFactory stores,
            ApplicationCatalog applications,
            RatisSettings raft,
            Duration checkpointInterval,
            long checkpointBytes,
            long diskReserveBytes,
            Optional<TlsFiles> tls,
            ShippingConfig shipping) {
        this(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                checkpointInterval,
                checkpointBytes,
                diskReserveBytes,
                tls,
                shipping,
                MembershipPreset.LAN);
    }

    /** A node that reaches standbys as it reaches other nodes, and encrypts no archive. */
    public NodeConfig(
            NodeId node,
            String address,
            String listen,
            Path dataDirectory,
            StateStoreFactory stores,
            ApplicationCatalog applications,
            RatisSettings raft,
            Duration checkpointInterval,
            long checkpointBytes,
            long diskReserveBytes,
            Optional<TlsFiles> tls) {
        this(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                checkpointInterval,
                checkpointBytes,
                diskReserveBytes,
                tls,
                ShippingConfig.NONE);
    }

    /** Returns the same settings with other seeds. The list may include this node's own address. */
    public NodeConfig withSeeds(List<String> others) {
        return with(others, access);
    }

    /** Returns the same settings with an access policy. */
    public NodeConfig withAccess(AccessPolicy policy) {
        return with(seeds, Optional.of(policy));
    }

    /**
     * Sane values for a node of a local network.
     *
     * @param applications what shards may ask for, besides the {@code kv} that every node needs
     */
    @SafeVarargs
    public static NodeConfig lan(
            NodeId node,
            String address,
            Path dataDirectory,
            StateStoreFactory stores,
            Supplier<Application>... applications) {
        List<Supplier<Application>> all = new ArrayList<>();
        all.add(KvApplication::new);
        for (Supplier<Application> application : applications) {
            all.add(application);
        }
        return new NodeConfig(
                node,
                address,
                address,
                dataDirectory,
                stores,
                ApplicationCatalog.of(all),
                RatisSettings.lan(),
                DEFAULT_CHECKPOINT_INTERVAL,
                DEFAULT_CHECKPOINT_BYTES,
                DEFAULT_DISK_RESERVE_BYTES,
                Optional.empty());
    }

    private NodeConfig with(List<String> seeds, Optional<AccessPolicy> access) {
        return new NodeConfig(
                node,
                address,
                listen,
                dataDirectory,
                stores,
                applications,
                raft,
                checkpointInterval,
                checkpointBytes,
                diskReserveBytes,
                tls,
                shipping,
                membership,
                seeds,
                access);
    }
}
