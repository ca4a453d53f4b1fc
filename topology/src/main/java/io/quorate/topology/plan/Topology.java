package io.quorate.topology.plan;

import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.route.Route;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Nodes, shards and routes: those of a cluster, or those that somebody wants to change.
 *
 * @param zones of nodes, as {@link io.quorate.topology.Zones} has them
 * @param shards by name
 * @param routes by name; empty: there shall be none of that name
 */
public record Topology(Map<NodeId, String> zones, Map<ShardId, Shard> shards, Map<String, Optional<Route>> routes) {
    public Topology {
        zones = Collections.unmodifiableMap(new TreeMap<>(zones));
        shards = Collections.unmodifiableMap(new TreeMap<>(shards));
        routes = Collections.unmodifiableMap(new TreeMap<>(routes));
    }

    /**
     * A shard and its copies.
     *
     * @param application that its entries are applied by; empty: that which it has, or {@code kv} for a new one
     * @param standby whether it follows another shard; counts when it is created
     * @param voters how many members vote, a witness included; from 1
     * @param members by node; none: wherever the cluster places them
     * @param redundancy of its cold log, in stripes; empty: as it is, which is copies for a new one
     * @param consensus its engine, which never changes; empty: the one that it has, or Raft for a new one
     */
    public record Shard(
            Optional<String> application,
            boolean standby,
            int voters,
            Map<NodeId, Role> members,
            Optional<Redundancy> redundancy,
            Optional<Consensus> consensus) {
        public Shard {
            consensus.ifPresent(Consensus::checked);
            members = Collections.unmodifiableMap(new TreeMap<>(members));
            long voting = members.values().stream().filter(Role::votes).count();
            if (voters < 1 || !members.isEmpty() && voters != voting) {
                throw new IllegalArgumentException("a shard with " + voters + " voters, and members " + members);
            }
            int witnesses = Collections.frequency(members.values(), Role.WITNESS);
            if (witnesses > 1 || witnesses == voters) {
                throw new IllegalArgumentException(
                        "a shard has one witness at most, beside voters with data: " + members);
            }
        }

        /** A shard that names no engine. */
        public Shard(
                Optional<String> application,
                boolean standby,
                int voters,
                Map<NodeId, Role> members,
                Optional<Redundancy> redundancy) {
            this(application, standby, voters, members, redundancy, Optional.empty());
        }
    }
}
