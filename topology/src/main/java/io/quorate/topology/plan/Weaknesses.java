package io.quorate.topology.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology.Shard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What a shard would not survive, though more nodes or other places for them would help. Pure. */
public final class Weaknesses {

    private Weaknesses() {}

    /** Returns those of all shards, each after its shard's name. */
    public static List<String> of(Topology topology) {
        List<String> found = new ArrayList<>();
        topology.shards()
                .forEach(
                        (shard, form) -> of(form, topology).forEach(line -> found.add("shard " + shard + ": " + line)));
        return found;
    }

    /** Those of its voters and those of its stripes, as far as the topology names nodes and the metadata shard. */
    public static List<String> of(Shard shard, Topology topology) {
        Map<NodeId, String> zones = topology.zones();
        List<String> found = new ArrayList<>(of(shard, zones));
        shard.redundancy().ifPresent(redundancy -> {
            tooFewVoters("its", shard.voters(), redundancy).ifPresent(found::add);
            Optional.ofNullable(topology.shards().get(ShardId.METADATA))
                    .flatMap(metadata -> tooFewVoters("the metadata shard's", metadata.voters(), redundancy))
                    .ifPresent(found::add);
            if (zones.size() >= redundancy.width()) {
                found.addAll(crowded("zone", redundancy, zones, zones::get));
                found.addAll(crowded("datacentre", redundancy, zones, node -> Zones.datacentreOf(zones.get(node))));
            } else if (!zones.isEmpty()) {
                found.add(
                        redundancy + " needs " + redundancy.width() + " nodes, and the topology names " + zones.size());
            }
        });
        return found;
    }

    /**
     * Chunks are of no use without the logs that say where they lie.
     *
     * @param whose voters they are, as in "its voters"
     * @return empty if they survive as many losses as the chunks
     */
    public static Optional<String> tooFewVoters(String whose, int voters, Redundancy redundancy) {
        int losses = redundancy.failuresSurvived();
        int needed = 2 * losses + 1;
        return voters >= needed
                ? Optional.empty()
                : Optional.of(redundancy + " survives the loss of " + losses + ", " + whose + " voters of "
                        + (voters - 1) / 2 + ": " + needed + " voters are needed");
    }

    /** Where so many chunks of a stripe may come to lie that the others do not give it back. */
    private static List<String> crowded(
            String kind, Redundancy redundancy, Map<NodeId, String> zones, Function<NodeId, String> place) {
        List<String> found = new ArrayList<>();
        for (String name : new TreeSet<>(zones.keySet().stream().map(place).toList())) {
            Set<Integer> left = chunksOutside(node -> place.apply(node).equals(name), redundancy, zones);
            if (!name.isEmpty() && !redundancy.isRecoverable(left)) {
                found.add(kind + " " + name + " must not be lost: " + (redundancy.width() - left.size()) + " of "
                        + redundancy.width() + " chunks of " + redundancy + " may be in it");
            }
        }
        return found;
    }

    /** Spreads a stripe as writers do; where the load of nodes would decide, those inside are taken. */
    private static Set<Integer> chunksOutside(
            Predicate<NodeId> inside, Redundancy redundancy, Map<NodeId, String> zones) {
        List<NodeId> taken = new ArrayList<>();
        Set<Integer> outside = new TreeSet<>();
        for (int chunk = 0; chunk < redundancy.width(); chunk++) {
            List<NodeId> copies = taken.subList(chunk - chunk % redundancy.copies(), chunk);
            NodeId next = zones.keySet().stream()
                    .filter(node -> !taken.contains(node))
                    .min(Zones.<NodeId>apartFrom(copies.isEmpty() ? taken : copies, zones::get)
                            .thenComparing(node -> !inside.test(node)))
                    .orElseThrow();
            taken.add(next);
            if (!inside.test(next)) {
                outside.add(chunk);
            }
        }
        return outside;
    }

    /** Of its voters, one line for each; none where the cluster chooses the nodes. */
    static List<String> of(Shard shard, Map<NodeId, String> zones) {
        List<NodeId> voters = Plan.voters(shard);
        List<String> found = new ArrayList<>();
        if (voters.isEmpty()) {
            return found;
        }
        if (voters.size() < 3) {
            found.add("no node may be lost: "
                    + (voters.size() == 1 ? "only one votes" : "of two voters both are needed"));
        } else if (voters.size() % 2 == 0) {
            found.add(voters.size() + " voters survive no more losses than " + (voters.size() - 1)
                    + ", and each write waits for one more");
        }
        if (Plan.with(Role.VOTER, shard).size() == 1 && voters.size() > 1) {
            found.add("only one voter holds data");
        }
        found.addAll(fatal("zone", voters, node -> zones.getOrDefault(node, "")));
        found.addAll(fatal("datacentre", voters, node -> Zones.datacentreOf(zones.getOrDefault(node, ""))));
        return found;
    }

    /** Where so many voters stand that the others are no majority. */
    private static List<String> fatal(String kind, Collection<NodeId> voters, Function<NodeId, String> place) {
        Map<String, Long> byPlace = voters.stream()
                .filter(node -> !place.apply(node).isEmpty())
                .collect(Collectors.groupingBy(place, TreeMap::new, Collectors.counting()));
        return byPlace.entrySet().stream()
                .filter(there -> there.getValue() > 1 && (voters.size() - there.getValue()) * 2 <= voters.size())
                .map(there -> kind + " " + there.getKey() + " must not be lost: " + there.getValue() + " of "
                        + voters.size() + " voters are in it")
                .toList();
    }
}
