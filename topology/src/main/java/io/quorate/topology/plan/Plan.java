package io.quorate.topology.plan;

import static java.util.stream.Collectors.partitioningBy;

import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The steps from one topology to another. Pure. */
public final class Plan {
    private Plan() {}

    /**
     * The steps that make a cluster what is wanted. What is not named there stays as it is; of a shard that is, the members are those
     * named, and no others.
     *
     * @param silent nodes that do not answer. They leave a shard before others do, since its majority cannot count on them
     * @throws IllegalArgumentException if it cannot be had in steps that are safe; says which, and what to do
     */
    public static List<Step> steps(Topology now, Topology wanted, Set<NodeId> silent) {
        List<Step> steps = new ArrayList<>();
        wanted.zones().forEach((node, zone) -> {
            requireNode(now, node, "zone " + zone);
            if (!now.zones().get(node).equals(zone)) {
                steps.add(new Step.Place(node, zone));
            }
        });
        wanted.shards().forEach((shard, form) -> {
            Optional<Shard> before = Optional.ofNullable(now.shards().get(shard));
            checkNodes(now, shard, form, before.isEmpty());
            if (before.isEmpty()) {
                steps.add(new Step.Create(shard, form));
                addOthers(shard, form, steps);
            } else {
                change(shard, before.get(), form, silent, steps);
            }
            Optional<Redundancy> striped = before.flatMap(Shard::redundancy);
            if (form.redundancy().isPresent() && !form.redundancy().equals(striped)) {
                steps.add(stripe(now, shard, form, form.redundancy().get()));
            }
        });
        Map<String, Optional<Route>> after = new TreeMap<>(now.routes());
        after.putAll(wanted.routes());
        List<Step> deletions = new ArrayList<>(); // They come last, so that a renamed route is never missing.
        wanted.routes().forEach((name, route) -> {
            route.ifPresent(to -> to.shards().forEach(shard -> requireShard(now, wanted, shard, name)));
            Optional<Route> last = now.routes().getOrDefault(name, Optional.empty());
            if (!route.equals(last)) {
                if (last.isPresent() && route.isPresent()) {
                    moves(name, last.get(), after);
                }
                (route.isPresent() ? steps : deletions).add(new Step.Send(name, route));
            }
        });
        steps.addAll(deletions);
        return steps;
    }

    /**
     * By shard whose keys others get where a route changes, those.
     *
     * @param after all routes as they will be, this one among them
     * @throws IllegalArgumentException if keys would have no shard any more, or a shard would lose only some, by whichever route
     */
    public static Map<ShardId, Set<ShardId>> moves(String name, Route last, Map<String, Optional<Route>> after) {
        Route to = after.get(name).orElseThrow();
        if (last.leavesOut(to)) {
            throw new IllegalArgumentException("by the new route " + name
                    + " some keys would have no shard any more, and could not be given to one later:"
                    + " name a shard for all that have one; 'none' ends the route as a whole");
        }
        Map<ShardId, Set<ShardId>> moves = last.moves(to);
        for (ShardId loser : moves.keySet()) {
            if (to.shards().contains(loser)) {
                throw new IllegalArgumentException("by the new route " + name + " shard " + loser
                        + " would lose some of its keys and keep others; who loses"
                        + " keys takes no more writes: send all of them to copies of it, as docs/topology.md shows");
            }
            checkNotShared(loser, after);
        }
        return moves;
    }

    private static void checkNotShared(ShardId loser, Map<String, Optional<Route>> after) {
        after.forEach((name, route) -> {
            if (route.filter(kept -> kept.shards().contains(loser)).isPresent()) {
                throw new IllegalArgumentException("shard " + loser + " would take no more writes, and route " + name
                        + " sends keys to it as well: send those to its copies in the same file");
            }
        });
    }

    private static void checkNodes(Topology now, ShardId shard, Shard form, boolean isNew) {
        int nodes = now.zones().size();
        form.members().keySet().forEach(node -> requireNode(now, node, "shard " + shard));
        if (isNew && form.voters() > nodes) {
            throw new IllegalArgumentException("shard " + shard + " shall have " + form.voters()
                    + " voters, and the cluster has " + nodes + " nodes; add nodes with 'quorate nodes add'");
        }
    }

    private static Step stripe(Topology now, ShardId shard, Shard form, Redundancy redundancy) {
        if (form.standby()) {
            throw new IllegalArgumentException(
                    "shard " + shard + " is a standby, whose log is that of its primary: no redundancy is its own");
        }
        int nodes = now.zones().size();
        if (redundancy.width() > nodes) {
            throw new IllegalArgumentException(redundancy + " of shard " + shard + " needs " + redundancy.width()
                    + " nodes, and the cluster has " + nodes + "; add nodes with 'quorate nodes add'");
        }
        return new Step.Stripe(shard, redundancy);
    }

    private static void requireNode(Topology now, NodeId node, String what) {
        if (!now.zones().containsKey(node)) {
            throw new IllegalArgumentException("the cluster has no node " + node + ", which is named for " + what
                    + "; it has " + now.zones().keySet() + ", and 'quorate nodes add HOST:PORT' adds more");
        }
    }

    private static void requireShard(Topology now, Topology wanted, ShardId shard, String route) {
        if (!now.shards().containsKey(shard) && !wanted.shards().containsKey(shard)) {
            throw new IllegalArgumentException("route " + route + " names shard " + shard
                    + ", which neither the cluster nor the file has; the cluster has "
                    + now.shards().keySet());
        }
    }

    private static void addOthers(ShardId shard, Shard form, List<Step> steps) {
        form.members().forEach((node, role) -> {
            if (role != Role.VOTER) {
                steps.add(new Step.Add(shard, node, role));
            }
        });
    }

    private static void change(ShardId shard, Shard before, Shard form, Set<NodeId> silent, List<Step> steps) {
        if (form.application().isPresent() && !form.application().equals(before.application())) {
            throw new IllegalArgumentException("shard " + shard + " has application "
                    + before.application().orElse("") + ", and no other can read what it keeps: name a new shard for "
                    + form.application().get());
        }
        Consensus engine = before.consensus().orElse(Consensus.RAFT);
        if (!form.consensus().orElse(engine).isMetBy(engine)) {
            throw new IllegalArgumentException("shard " + shard + " has consensus engine " + engine.explicit()
                    + ", which cannot be changed: name a new shard for "
                    + form.consensus().get().forNewShard());
        }
        if (form.members().isEmpty()) {
            if (form.voters() != before.voters()) {
                throw new IllegalArgumentException("shard " + shard + " has voters on " + voters(before) + ", and "
                        + form.voters() + " are wanted; name the nodes");
            }
            return;
        }
        form.members().forEach((node, role) -> {
            Role has = before.members().get(node);
            if (has != null && has.votes() && !role.votes()) {
                throw new IllegalArgumentException("node " + node + " votes in shard " + shard
                        + " and is to be an observer; take it out first, and name it again then");
            }
            if (has != null && has.holdsData() != role.holdsData()) {
                throw new IllegalArgumentException(
                        "node " + node + " is to " + (has.holdsData() ? "become" : "be no longer")
                                + " the witness of shard " + shard + "; take it out first, and name it again then");
            }
            if (has != role && role.holdsData()) {
                steps.add(new Step.Add(shard, node, role));
            }
        });
        remove(shard, before, form, silent, steps);
    }

    /** Who leaves, and a witness that comes. */
    private static void remove(ShardId shard, Shard before, Shard form, Set<NodeId> silent, List<Step> steps) {
        Map<Boolean, List<NodeId>> mute = before.members().keySet().stream().collect(partitioningBy(silent::contains));
        removeOthers(shard, mute.get(true), form, steps);
        // nobody else leaves before a first witness is there; the next one comes last
        List<NodeId> old = with(Role.WITNESS, before);
        Map<Boolean, List<NodeId>> witnesses = mute.get(false).stream().collect(partitioningBy(old::contains));
        List<Step> witness = new ArrayList<>();
        removeOthers(shard, witnesses.get(true), form, witness);
        with(Role.WITNESS, form).stream()
                .filter(node -> !old.contains(node))
                .forEach(node -> witness.add(new Step.Add(shard, node, Role.WITNESS)));
        int beforeRemovals = steps.size();
        removeOthers(shard, witnesses.get(false), form, steps);
        steps.addAll(old.isEmpty() ? beforeRemovals : steps.size(), witness);
    }

    private static void removeOthers(ShardId shard, List<NodeId> members, Shard form, List<Step> steps) {
        members.stream()
                .filter(node -> !form.members().containsKey(node))
                .forEach(node -> steps.add(new Step.Remove(shard, node)));
    }

    static List<NodeId> with(Role role, Shard shard) {
        return shard.members().keySet().stream()
                .filter(node -> shard.members().get(node) == role)
                .toList();
    }

    static List<NodeId> voters(Shard shard) {
        return shard.members().entrySet().stream()
                .filter(member -> member.getValue().votes())
                .map(Map.Entry::getKey)
                .toList();
    }
}
