package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.shard.lifecycle.DiskSettings;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.NodeId;
import io.quorate.wal.membership.MembershipPreset;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of a running node. {@link NodeBuilder} documents each one, gives it its default and checks it. */
record NodeConfig(
        NodeId node,
        String address,
        String listen,
        Path dataDirectory,
        StateStoreFactory stores,
        ApplicationCatalog applications,
        RatisSettings raft,
        DiskSettings disk,
        Optional<TlsFiles> tls,
        ShippingConfig shipping,
        MembershipPreset membership,
        List<String> seeds,
        Optional<AccessPolicy> access) {
    NodeConfig {
        if (access.isPresent() && tls.filter(TlsFiles::mutual).isEmpty()) {
            throw new IllegalArgumentException(
                    "an access policy needs mutual TLS, because nodes prove their role by certificate");
        }
    }
}
