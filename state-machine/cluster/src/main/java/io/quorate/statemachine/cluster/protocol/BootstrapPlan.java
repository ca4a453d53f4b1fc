package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.net.NodeAddress;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The initial peers and shards of a cluster that forms itself. Both lists are sorted, so plans that differ only in order are equal.
 *
 * @param peers the {@code host:port} of each initial node
 */
public record BootstrapPlan(List<String> peers, List<InitialShard> shards) {

    /** A shard that gets a replica on every initial peer. */
    public record InitialShard(ShardId name, String application, Consensus engine) {
        public InitialShard {
            if (name.equals(ShardId.METADATA)) {
                throw new IllegalArgumentException(
                        "the shard name '" + name + "' is reserved for the cluster's metadata");
            }
            ShardDescriptor.checkApplicationName(application);
            engine.checked();
        }

        @Override
        public String toString() {
            return name + " (" + application + " on " + engine + ")";
        }
    }

    public BootstrapPlan {
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("a bootstrap needs the address of at least one initial peer");
        }
        peers.forEach(NodeAddress::parse);
        peers = peers.stream()
                .map(peer -> peer.contains("%") ? peer : peer.toLowerCase(Locale.ROOT))
                .sorted()
                .toList();
        shards = shards.stream()
                .sorted(Comparator.comparing(shard -> shard.name().value()))
                .toList();
        requireDistinct("peer", peers);
        requireDistinct("shard", shards.stream().map(InitialShard::name).toList());
    }

    private static void requireDistinct(String kind, List<?> sorted) {
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).equals(sorted.get(i - 1))) {
                throw new IllegalArgumentException("the initial " + kind + " " + sorted.get(i) + " is listed twice");
            }
        }
    }

    /** @throws IllegalArgumentException if a shard needs an application that is not among these */
    public void requireApplications(List<String> offered) {
        for (InitialShard shard : shards) {
            if (!offered.contains(shard.application())) {
                throw new IllegalArgumentException("the initial shard " + shard.name() + " needs the application '"
                        + shard.application() + "', but this node has only " + offered);
            }
        }
    }

    @Override
    public String toString() {
        return "peers " + peers + " and shards " + shards;
    }
}
