package io.quorate.topology.plan;

import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.route.Route;
import java.util.Locale;
import java.util.Optional;

/** One change of a cluster's topology, which may be repeated. Its text says what is done, to a person. */
public sealed interface Step {
    /** Says where a node stands; empty: nowhere in particular. */
    record Place(NodeId node, String zone) implements Step {
        @Override
        public String toString() {
            return "node " + node + " is in " + (zone.isEmpty() ? "no zone" : "zone " + zone);
        }
    }

    /** Creates a shard with its voters. */
    record Create(ShardId shard, Topology.Shard form) implements Step {
        private static final String DEFAULT = "kv";

        public String application() {
            return form.application().orElse(DEFAULT);
        }

        /** Returns the engine of the new shard. */
        public Consensus consensus() {
            return form.consensus().orElse(Consensus.RAFT);
        }

        @Override
        public String toString() {
            return "create shard " + shard + " (" + application()
                    + (consensus().equals(Consensus.RAFT) ? "" : ", " + consensus())
                    + (form.standby() ? ", a standby" : "")
                    + ") with "
                    + (form.members().isEmpty()
                            ? form.voters() + " copies"
                            : "copies on " + Plan.with(Role.VOTER, form));
        }
    }

    /** Adds a member to a shard, or gives it another role. */
    record Add(ShardId shard, NodeId node, Role role) implements Step {
        @Override
        public String toString() {
            return "node " + node + " becomes " + (role.votes() ? "a " : "an ")
                    + role.name().toLowerCase(Locale.ROOT) + " of shard " + shard;
        }
    }

    /** Takes a member out of a shard. */
    record Remove(ShardId shard, NodeId node) implements Step {
        @Override
        public String toString() {
            return "node " + node + " leaves shard " + shard;
        }
    }

    /** Lets cold log move to stripes. */
    record Stripe(ShardId shard, Redundancy redundancy) implements Step {
        @Override
        public String toString() {
            return "cold log of shard " + shard + " moves to stripes as " + redundancy;
        }
    }

    /** Sends keys to other shards. */
    record Send(String route, Optional<Route> to) implements Step {
        @Override
        public String toString() {
            return to.map(shards -> "route " + route + " goes to " + shards.shards())
                    .orElse("route " + route + " is no more");
        }
    }
}
