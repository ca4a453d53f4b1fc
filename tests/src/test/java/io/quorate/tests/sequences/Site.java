package io.quorate.tests.sequences;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.ShardDescriptor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** One cluster's machines, and the newest metadata that the cluster has shown. Actions are chosen from this model. */
final class Site {
    static final String META = "meta";

    /** A shard's record in the metadata. Members are peer ids. */
    record Placement(long generation, UUID group, String engine, boolean active, List<String> members) {
        boolean isGossip() {
            return engine.equals("gossip");
        }
    }

    final String label;
    final List<Machine> machines;
    /** The addresses of the first nodes. Commands and one client keep them, whatever becomes of those nodes. */
    final List<String> firstSeeds = new ArrayList<>();

    /** The shards whose members were all declared lost. Rebuilt metadata does not list them. */
    final Set<String> givenUp = new TreeSet<>();

    /** The generation of each shard of which {@code recover} has said that no survivor has its data. */
    private final Map<String, Long> declaredLost = new TreeMap<>();

    /** The id of the cluster that its first nodes formed. */
    Optional<String> cluster = Optional.empty();

    /** Whether failover was enabled. */
    boolean failsOver;

    /** The least number of voters that the operator has asked for, by the shards' groups without their recoveries. */
    final Map<UUID, Integer> declaredVoters = new HashMap<>();

    private final Map<String, Placement> placements = new TreeMap<>();
    private final Set<String> registered = new TreeSet<>();

    Site(String label, int size, String suffix, Path directory) {
        this.label = label;
        this.machines = IntStream.rangeClosed(1, size)
                .mapToObj(n -> new Machine(label + n, suffix, directory))
                .toList();
    }

    boolean exists() {
        return !firstSeeds.isEmpty();
    }

    /** Forgets a cluster that is lost, so that the machines can form another. */
    void forget() {
        firstSeeds.clear();
        givenUp.clear();
        declaredLost.clear();
        declaredVoters.clear();
        placements.clear();
        registered.clear();
        cluster = Optional.empty();
        failsOver = false;
    }

    Stream<Machine> up() {
        return machines.stream().filter(Machine::isUp);
    }

    /** Returns the machine that a finding names, by its node's name or its address. */
    Optional<Machine> named(String node) {
        return machines.stream()
                .filter(machine -> machine.name.equals(node) || machine.hasHad(node))
                .findFirst();
    }

    /** Returns false if the machine has formed another cluster, or is in none. */
    boolean isOwn(Machine machine) {
        return cluster.map(machine.cluster()::equals).orElse(!machine.isBlank());
    }

    /** Returns the machines whose names the cluster lists, even if they have lost their disks. */
    Stream<Machine> listed() {
        return machines.stream().filter(machine -> names(registered, machine));
    }

    /** Returns true if the machine is up, on the disk with which it is part of the cluster. */
    boolean works(Machine machine) {
        return machine.isUp() && registered.contains(machine.peer());
    }

    Stream<Machine> working() {
        return machines.stream().filter(this::works);
    }

    Stream<Machine> missing() {
        return listed().filter(machine -> !works(machine));
    }

    /** Returns the next machine that could join, if there is one. */
    Stream<Machine> spare() {
        return machines.stream()
                .filter(machine -> machine.isBlank() && !names(registered, machine))
                .limit(1);
    }

    Optional<Placement> placement(String shard) {
        return Optional.ofNullable(placements.get(shard));
    }

    boolean has(String shard) {
        return placement(shard).filter(Placement::active).isPresent();
    }

    /** Returns the active shards, including the metadata shard. */
    Stream<String> shards() {
        return List.copyOf(placements.keySet()).stream().filter(this::has);
    }

    List<Machine> members(String shard) {
        List<String> peers = placement(shard).map(Placement::members).orElse(List.of());
        return machines.stream().filter(machine -> names(peers, machine)).toList();
    }

    private static boolean names(Collection<String> peers, Machine machine) {
        return peers.stream().anyMatch(peer -> peer.startsWith(machine.name + "."));
    }

    /** A member whose machine has joined again on a new disk is still lost. */
    boolean hasLostAllMembers(String shard) {
        return placement(shard)
                .map(placed -> placed.active()
                        && (Collections.disjoint(placed.members(), registered)
                                || declaredLost.getOrDefault(shard, 0L) == placed.generation()))
                .orElseGet(() -> givenUp.contains(shard));
    }

    void noteLostShards(Reply recovery) {
        for (JsonNode treated : recovery.json().path("shards")) {
            String shard = treated.path("shard").asString();
            if (treated.path("treatment").asString().equals("NO_SURVIVOR")) {
                placement(shard).ifPresent(placed -> declaredLost.put(shard, placed.generation()));
            }
        }
    }

    /** Notes that the operator has asked for more or fewer voters. */
    void declareVoters(String shard, int change) {
        placement(shard)
                .ifPresent(placed -> declaredVoters.computeIfPresent(placed.group(), (group, old) -> old + change));
    }

    /** A recovery keeps no places for the replicas of a gossip shard, or for metadata that begins empty. */
    void forgetUnkeptVoters(Reply recovery) {
        placements.values().stream()
                .filter(Placement::isGossip)
                .forEach(placed -> declaredVoters.remove(placed.group()));
        for (JsonNode treated : recovery.json().path("shards")) {
            if (treated.path("shard").asString().equals(META)
                    && treated.path("copies").isEmpty()) {
                placement(META).ifPresent(placed -> declaredVoters.remove(placed.group()));
            }
        }
    }

    /** Describes the lack, if the shard has fewer voters than the operator has asked for. */
    Optional<String> missingVoters(String shard) {
        int declared = placement(shard)
                .map(placed -> declaredVoters.get(placed.group()))
                .orElse(0);
        return leader(shard)
                .flatMap(leader -> leader.replica(shard))
                .filter(replica -> replica.voters() < declared)
                .map(replica ->
                        shard + " at " + label + " has " + replica.voters() + " of its " + declared + " voters");
    }

    /** Returns true if a shard still lists a node as it was before it lost its disk. */
    boolean listsFormerPeers() {
        return placements.values().stream().anyMatch(placed -> !registered.containsAll(placed.members()));
    }

    boolean hasQuorum(String shard) {
        return has(shard) && isQuorum(shard, members(shard));
    }

    /** Returns true if the shard could take writes with these members. */
    boolean isQuorum(String shard, List<Machine> members) {
        long working = members.stream().filter(this::works).count();
        return working > (placements.get(shard).isGossip() ? 0 : members.size() / 2);
    }

    /** Returns the shard's leader, or a replica of a gossip shard. */
    Optional<Machine> leader(String shard) {
        long generation = placement(shard).map(Placement::generation).orElse(0L);
        return up().filter(this::isOwn)
                .filter(machine -> machine.replica(shard)
                        .filter(replica -> replica.generation() >= generation)
                        .filter(replica -> replica.leads()
                                || replica.isGossip() && members(shard).contains(machine))
                        .isPresent())
                .max(Comparator.comparing(
                        machine -> machine.replica(shard).orElseThrow().generation()));
    }

    boolean serves(String shard) {
        return hasQuorum(shard) && leader(shard).isPresent();
    }

    boolean servesAll() {
        return serves(META) && shards().allMatch(this::serves);
    }

    boolean isWhole() {
        return servesAll() && missing().findAny().isEmpty();
    }

    boolean isStandby(String shard) {
        return leader(shard)
                .flatMap(machine -> machine.replica(shard))
                .filter(SeenReplica::standby)
                .isPresent();
    }

    /** Returns the first seeds, and one more address only if they lead to no node with the metadata. */
    String seeds() {
        List<String> useful =
                members(META).stream().filter(this::works).map(Machine::address).toList();
        if (useful.isEmpty()) {
            useful = working().map(Machine::address).toList();
        }
        return Stream.concat(
                        firstSeeds.stream(), useful.stream().limit(Collections.disjoint(useful, firstSeeds) ? 1 : 0))
                .collect(Collectors.joining(","));
    }

    /** Returns the addresses of all machines that were ever started. */
    String addresses() {
        return machines.stream()
                .filter(Machine::wasStarted)
                .map(Machine::address)
                .collect(Collectors.joining(","));
    }

    /** Updates the model, and returns true if each shard with a quorum has a leader. */
    boolean refresh() {
        up().forEach(Machine::refresh);
        boolean read = leader(META)
                .filter(this::hasLiveMajority)
                .map(this::readMetadata)
                .orElse(false);
        return (read || !hasQuorum(META)) && shards().filter(this::hasQuorum).allMatch(this::serves);
    }

    /** Returns true if replicas without a leader are a majority by their own account, as lost nodes can be. */
    boolean mayElect() {
        return World.ALL_NAMES.stream()
                .flatMap(shard -> up()
                        .flatMap(machine -> machine.replica(shard).stream())
                        .collect(Collectors.groupingBy(SeenReplica::generation))
                        .values()
                        .stream())
                .anyMatch(group -> group.stream().noneMatch(replica -> replica.leads() || replica.isGossip())
                        && group.size() > group.get(0).members().size() / 2);
    }

    private boolean hasLiveMajority(Machine leader) {
        List<String> members = leader.replica(META).orElseThrow().members();
        return up().filter(machine -> members.contains(machine.peer())).count() > members.size() / 2;
    }

    private boolean readMetadata(Machine leader) {
        Optional<JsonNode> nodes = leader.call("nodes.list", DescriptorJson.object());
        Optional<JsonNode> shards = nodes.flatMap(answered -> leader.call("shards.list", DescriptorJson.object()));
        if (shards.isEmpty()) {
            return false;
        }
        registered.clear();
        nodes.get()
                .path("nodes")
                .forEach(node -> registered.add(node.path("peer").asString()));
        placements.clear();
        for (JsonNode record : shards.get().path("shards")) {
            JsonNode shard = record.path("descriptor");
            givenUp.remove(shard.path("shard").asString());
            boolean active = !Set.of("CREATING", "REMOVING")
                    .contains(record.path("state").asString());
            UUID group = AdminJson.read(shard, ShardDescriptor.class).chunkGroupId();
            if (active) {
                declaredVoters.putIfAbsent(group, SeenReplica.votersAmong(shard.path("peers")));
            }
            placements.put(
                    shard.path("shard").asString(),
                    new Placement(
                            shard.path("generation").asLong(),
                            group,
                            DescriptorJson.readConsensus(shard).engine(),
                            active,
                            shard.path("peers").findValuesAsString("id")));
        }
        return true;
    }

    @Override
    public String toString() {
        return label;
    }
}
