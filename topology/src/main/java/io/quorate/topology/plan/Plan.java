package io.quorate.topology.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps from one topology to another. Pure. */
public final class Plan {
    private Plan() {}

    /**
     * The steps that make a cluster what is wanted. What is not named there stays as it is; of a shard that is, the members are those
     * named, and no others.
     *
     * @throws IllegalArgumentException if it cannot be had in steps that are safe; says which, and what to do
     */
    public static List<Step> steps(Topology now, Topology wanted) {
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
                change(shard, before.get(), form, steps);
            }
            Optional<Redundancy> striped = before.flatMap(Shard::redundancy);
            if (form.redundancy().isPresent() && !form.redundancy().equals(striped)) {
                steps.add(stripe(now, shard, form, form.redundancy().get()));
            }
        });
        wanted.routes().forEach((name, route) -> {
            route.ifPresent(to -> to.shards().forEach(shard -> requireShard(now, wanted, shard, name)));
            if (!route.equals(now.routes().getOrDefault(name, Optional.empty()))) {
                steps.add(new Step.Send(name, route));
            }
        });
        return steps;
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

    private static void change(ShardId shard, Shard before, Shard form, List<Step> steps) {
        if (form.application().isPresent() && !form.application().equals(before.application())) {
            throw new IllegalArgumentException("shard " + shard + " has application "
                    + before.application().orElse("") + ", and no other can read what it keeps: name a new shard for "
                    + form.application().get());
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
        // nobody leaves before a first witness is there; the next one comes last, when those that may be dead are out
        List<NodeId> old = with(Role.WITNESS, before);
        List<Step> witness = new ArrayList<>();
        removeOthers(shard, old, form, witness);
        with(Role.WITNESS, form).stream()
                .filter(node -> !old.contains(node))
                .forEach(node -> witness.add(new Step.Add(shard, node, Role.WITNESS)));
        int beforeRemovals = steps.size();
        removeOthers(
                shard,
                before.members().keySet().stream()
                        .filter(node -> !old.contains(node))
                        .toList(),
                form,
                steps);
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
