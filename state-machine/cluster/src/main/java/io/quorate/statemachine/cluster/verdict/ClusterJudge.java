package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeStatus.Observation;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Holds the rules that turn a census into findings. An instance is used once. */
final class ClusterJudge {
    private static final Set<String> SUSPECT_STATES = Set.of("DEGRADED", "FAILED");

    private final Census census;
    private final boolean hasMetadata;
    private final Optional<ClusterId> cluster;
    private final Optional<NodeStatus.Monitor> monitor;
    private final List<SetAsideReplica> setAside;
    private final Map<String, NodeStatus> serving = new TreeMap<>();
    private final StoppedReplicas stoppedReplicas = new StoppedReplicas(serving);
    private final Map<String, List<ReplicaStatus>> replicas = new TreeMap<>();
    private final Map<String, ShardRecord> records = new TreeMap<>();
    private final Map<Subject, Observation> suspicions = new HashMap<>();
    private final Set<ClusterFinding> findings = new LinkedHashSet<>();
    private final SlowNodes slow;
    private boolean listsAreCurrent;

    /** A replica, or with an empty shard its node. */
    private record Subject(PeerId peer, String shard) {}

    ClusterJudge(Census census, boolean hasMetadata) {
        this.census = census;
        this.hasMetadata = hasMetadata;
        this.setAside = census.setAside();
        this.slow = new SlowNodes(census);
        this.cluster =
                census.nodes().stream().flatMap(node -> node.cluster().stream()).findFirst();
        census.nodes().stream()
                .filter(node -> cluster.isPresent()
                        && node.cluster().equals(cluster)
                        && node.outOfService().isEmpty())
                .forEach(node -> serving.putIfAbsent(node.node().value(), node));
        serving.values().stream()
                .flatMap(node -> node.shards().stream())
                .filter(replica -> !replica.superseded())
                .forEach(replica -> replicas.computeIfAbsent(replica.shard().value(), shard -> new ArrayList<>())
                        .add(replica));
        census.shards()
                .orElse(List.of())
                .forEach(listed -> records.put(listed.descriptor().shard().value(), listed));
        this.monitor = serving.values().stream()
                .filter(node ->
                        node.health().filter(view -> !view.nodes().isEmpty()).isPresent())
                .max(Comparator.comparing((NodeStatus node) ->
                                node.replica(ShardId.METADATA).isPresent())
                        .thenComparing(node -> node.health().orElseThrow().reachesMajority())
                        .thenComparing(ClusterJudge::leadsMetadata))
                .flatMap(NodeStatus::health);
        monitor.stream()
                .flatMap(view -> Stream.concat(view.nodes().stream(), view.replicas().stream()))
                .filter(seen -> SUSPECT_STATES.contains(seen.state()))
                .forEach(seen -> suspicions.put(
                        new Subject(
                                seen.peer(), seen.shard().map(ShardId::value).orElse("")),
                        seen));
    }

    static boolean leadsMetadata(NodeStatus node) {
        return node.replica(ShardId.METADATA)
                .filter(replica -> replica.leads() && !replica.superseded())
                .isPresent();
    }

    /** Adds the findings that only the lists of the metadata's leader can prove. */
    ClusterJudge withCurrentLists() {
        listsAreCurrent = true;
        cluster.flatMap(id -> UnfinishedInit.findingOf(census, id)).ifPresent(findings::add);
        return this;
    }

    ClusterStatus judge() {
        if (cluster.isEmpty() && census.registered().isEmpty()) {
            List<ClusterFinding> only = census.answers().isEmpty()
                    ? slow.totalSilence()
                    : List.of(census.nodes().stream()
                            .flatMap(node -> node.findings().stream())
                            .map(ClusterFinding::from)
                            .filter(reported -> reported.code() == Code.NO_CLUSTER)
                            .findFirst()
                            .orElse(new ClusterFinding(
                                    Code.NO_CLUSTER, "", "", "the nodes are part of no cluster yet")));
            return new ClusterStatus(cluster, List.of(), List.of(), monitor, only);
        }
        if (!hasMetadata) {
            Optional<ShardCondition> metadata = Optional.of(ShardId.METADATA.value())
                    .filter(replicas::containsKey)
                    .map(this::conditionOf);
            ClusterFinding unavailable = slow.unavailableMetadata(metadata);
            findings.add(stoppedReplicas
                    .actionsWithoutMetadata(metadata)
                    .map(unavailable::withActions)
                    .orElse(unavailable));
        }
        List<ClusterStatus.Node> nodes = judgeNodes();
        census.nodes().forEach(this::addReported);
        setAside.stream()
                .filter(kept ->
                        !stoppedReplicas.awaitsRepair(kept.node(), kept.shard().name()))
                .forEach(kept -> findings.add(new ClusterFinding(
                                Code.REPLICA_SET_ASIDE,
                                kept.node(),
                                kept.shard().name(),
                                SetAsideReplica.finding(List.of(kept)).orElseThrow())
                        .with("{id}", kept.id())));
        findMoves();
        replicas.keySet().forEach(shard -> rivalsOf(shard).ifPresent(text -> add(Code.TWO_SIDES, "", shard, text)));
        Set<String> names = new TreeSet<>(records.keySet());
        if (!hasMetadata || census.shards().isEmpty()) {
            names.addAll(replicas.keySet());
        }
        List<ShardCondition> shards = names.stream().map(this::conditionOf).toList();
        shards.stream()
                .filter(shard -> shard.lifecycle() != ShardRecord.State.REMOVING)
                .forEach(this::judgeShard);
        shards.forEach(
                shard -> MetadataRedundancy.findingOf(shard, nodes.size()).ifPresent(findings::add));
        slow.explain(shards, findings);
        return new ClusterStatus(
                cluster,
                nodes,
                shards,
                monitor,
                findings.stream()
                        .sorted(Comparator.comparing(ClusterFinding::severity).thenComparing(ClusterFinding::code))
                        .toList());
    }

    private void add(Code code, String node, String shard, String message) {
        findings.add(new ClusterFinding(code, node, shard, message));
    }

    private void addOfNode(Code code, String name, String address, String message) {
        List<NextAction> actions =
                name.equals(address) ? DefaultActions.ofUnnamedNode(code, address) : DefaultActions.of(code, name, "");
        findings.add(new ClusterFinding(code, name, "", message, actions));
    }

    /** Goes by name, because a node that has moved may share its address with the record of one that is down. */
    private List<ClusterStatus.Node> judgeNodes() {
        Map<String, String> addresses = new TreeMap<>();
        Map<String, String> zones = new HashMap<>();
        Map<String, String> failures = new HashMap<>();
        for (NodeRecord listed : census.registered().orElse(List.of())) {
            addresses.put(listed.node().value(), listed.address());
            zones.put(listed.node().value(), listed.zone());
        }
        census.silent().forEach(node -> failures.put(node.address(), node.error()));
        boolean unlisted = census.registered().isEmpty();
        namedPeers()
                .filter(peer ->
                        unlisted || failures.containsKey(peer.address()) && !addresses.containsValue(peer.address()))
                .forEach(peer -> addresses.putIfAbsent(peer.id().node().value(), peer.address()));
        // While the list of nodes can be read, an address that nothing names was asked by mistake.
        failures.keySet().stream()
                .filter(address -> unlisted && !addresses.containsValue(address))
                .forEach(address -> addresses.put(address, address));
        findStrays(addresses, failures);
        serving.forEach((name, node) -> addresses.put(name, node.address()));
        List<ClusterStatus.Node> nodes = new ArrayList<>();
        addresses.forEach((name, address) -> {
            Optional<NodeStatus> status = Optional.ofNullable(serving.get(name));
            if (status.isEmpty()
                    && findings.stream().noneMatch(found -> found.node().equals(name))) {
                slow.lateNode(name, address)
                        .ifPresentOrElse(
                                findings::add,
                                () -> addOfNode(Code.NODE_DOWN, name, address, name + " does not answer"));
            }
            Optional<Observation> suspicion = status.flatMap(node -> suspicionOf(node.peer(), ""));
            suspicion.ifPresent(seen -> add(Code.NODE_SUSPECT, name, "", name + ": " + seen.reason()));
            String failure = failures.getOrDefault(address, "it was not found at " + address);
            nodes.add(new ClusterStatus.Node(
                    name,
                    address,
                    zones.getOrDefault(name, ""),
                    status.isEmpty() ? Optional.of(failure) : Optional.empty(),
                    suspicion));
        });
        return nodes;
    }

    /** Finds the nodes that run but do not serve this cluster, and adds the reasons to the failures by address. */
    private void findStrays(Map<String, String> addresses, Map<String, String> failures) {
        for (NodeStatus node : census.nodes()) {
            String name = node.node().value();
            String address = node.address();
            if (node.cluster().isPresent() && !node.cluster().equals(cluster)) {
                addStray(
                        name,
                        address,
                        "is part of another cluster, " + node.cluster().get());
            } else if (node.cluster().isEmpty() && addresses.containsKey(name)) {
                addStray(name, address, "has lost its disk, and is no part of the cluster any more");
                failures.put(address, "the node at " + address + " is in no cluster; it may have lost its disk");
            } else if (node.outOfService().isPresent()
                    && (census.registered().isEmpty() || addresses.containsValue(address))) {
                addStray(name, address, "serves nothing: " + node.outOfService().get());
                failures.put(address, node.outOfService().get());
            }
        }
        Map<String, String> names = new HashMap<>();
        addresses.forEach((name, address) -> names.putIfAbsent(address, name));
        for (Census.Silent node : census.silent()) {
            node.cluster()
                    .ifPresent(its -> addStray(
                            names.getOrDefault(node.address(), node.address()),
                            node.address(),
                            "is part of another cluster, " + its));
        }
    }

    private void addStray(String name, String address, String what) {
        addOfNode(
                Code.NODE_NOT_SERVING,
                name,
                address,
                (name.equals(address) ? "the node" : name) + " at " + address + " " + what);
    }

    /** Adds what only the node itself can know. */
    private void addReported(NodeStatus node) {
        String name = node.node().value();
        node.accessProblem().ifPresent(why -> add(Code.ACCESS_FILE_REJECTED, name, "", name + ": " + why));
        node.damaged().forEach((shard, why) -> addOfReplica(Code.REPLICA_DAMAGED, name, shard, why));
        node.stale().forEach(text -> add(Code.STALE_STATE, name, "", text));
        for (NodeStatus.Lapse lapse : node.lapses()) {
            Code code = switch (lapse.kind()) {
                case "archive" -> Code.ARCHIVE_STOPPED;
                case "log" -> Code.LOG_RETAINED;
                case "slot" -> Code.SLOT_INVALIDATED;
                case "arbiter" -> Code.ARBITER_PROBLEM;
                case "hand-over" -> Code.HANDOVER_UNFINISHED;
                default -> Code.STANDBY_STOPPED;
            };
            String shard = lapse.shard().value();
            if (code == Code.HANDOVER_UNFINISHED && serving.get(name) == node && runsOperationOn(node, shard)) {
                continue;
            }
            if (lapse.kind().equals(LateDemotion.LAPSE) && isHandingOver(lapse.shard())) {
                continue;
            }
            List<NextAction> actions = lapse.actions().isEmpty() ? DefaultActions.of(code, "", shard) : lapse.actions();
            if (code == Code.HANDOVER_UNFINISHED) {
                actions = DefaultActions.endingWithAbort(actions);
            }
            findings.add(new ClusterFinding(code, "", shard, "shard " + shard + ": " + lapse.text(), actions));
        }
        if (serving.get(name) == node) {
            node.findings().stream()
                    .filter(finding -> !finding.code().equals(Code.REJOIN_UNFINISHED.toString())
                            || !runsOperationOn(node, finding.shard()))
                    .map(ClusterFinding::from)
                    // Each member of the metadata reports an overdue backup.
                    .filter(finding -> finding.code() != Code.BACKUP_OVERDUE
                            || findings.stream().noneMatch(other -> other.code() == Code.BACKUP_OVERDUE))
                    .forEach(findings::add);
        }
    }

    private boolean isHandingOver(ShardId shard) {
        return census.nodes().stream()
                .flatMap(node -> node.lapses().stream())
                .anyMatch(lapse ->
                        lapse.kind().equals("hand-over") && lapse.shard().equals(shard));
    }

    private static boolean runsOperationOn(NodeStatus node, String shard) {
        return node.findings().stream()
                .anyMatch(finding -> finding.code().equals(Code.OPERATION_RUNNING.toString())
                        && finding.shard().equals(shard));
    }

    private Stream<Peer> namedPeers() {
        return replicas.values().stream()
                .flatMap(List::stream)
                .flatMap(replica -> replica.peers().stream())
                .distinct();
    }

    /** Finds the nodes that answer at one address while others look for them at another. */
    private void findMoves() {
        Map<PeerId, Set<String>> answersAt = new HashMap<>();
        census.nodes()
                .forEach(node -> answersAt
                        .computeIfAbsent(node.peer(), peer -> new TreeSet<>())
                        .add(node.address()));
        for (Peer sought : namedPeers().toList()) {
            Set<String> found = answersAt.getOrDefault(sought.id(), Set.of(sought.address()));
            String name = sought.id().node().value();
            if (!found.contains(sought.address())) {
                add(
                        Code.NODE_MOVED,
                        name,
                        "",
                        name + " has moved from " + sought.address() + " to " + String.join(" and ", found));
            }
        }
    }

    /** Compares the replicas that take writes under one name, which may not reach each other or be too old to notice. */
    private Optional<String> rivalsOf(String shard) {
        List<ReplicaStatus> writable =
                replicas.get(shard).stream().filter(ReplicaStatus::knowsMembers).toList();
        for (ReplicaStatus one : writable) {
            for (ReplicaStatus other : writable) {
                boolean named =
                        one == other || one.peers().stream().map(Peer::id).anyMatch(other.self()::equals);
                if (!named || !one.generation().equals(other.generation())) {
                    return Optional.of(shard + " is served by two sides, " + describe(one) + " and " + describe(other));
                }
            }
        }
        return recordedGeneration(shard)
                .flatMap(recorded -> writable.stream()
                        .filter(replica -> !replica.generation().equals(recorded))
                        .findFirst()
                        .map(replica -> shard + " is served by " + describe(replica)
                                + ", but the metadata has generation " + recorded));
    }

    private static String describe(ReplicaStatus replica) {
        return replica.node() + " (generation " + replica.generation() + ")";
    }

    private Optional<Generation> recordedGeneration(String shard) {
        return Optional.ofNullable(records.get(shard))
                .map(ShardRecord::descriptor)
                .map(ShardDescriptor::generation);
    }

    private Optional<Observation> suspicionOf(PeerId peer, String shard) {
        return Optional.ofNullable(suspicions.get(new Subject(peer, shard)));
    }

    /** Takes the members from the latest leader, else from the replica with the newest epoch, else from the metadata. */
    private ShardCondition conditionOf(String shard) {
        Optional<ShardRecord> listed = Optional.ofNullable(records.get(shard));
        List<ReplicaStatus> all = replicas.getOrDefault(shard, List.of());
        Generation newest = Stream.concat(
                        recordedGeneration(shard).stream(), all.stream().map(ReplicaStatus::generation))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        List<ReplicaStatus> current = all.stream()
                .filter(replica -> replica.generation().equals(newest))
                .toList();
        List<Peer> peers = current.stream()
                .filter(replica -> !replica.peers().isEmpty())
                .max(Comparator.comparing(ReplicaStatus::leads).thenComparing(ReplicaStatus::epoch))
                .map(ReplicaStatus::peers)
                .or(() -> listed.map(its -> its.descriptor().peers()))
                .orElse(List.of());
        List<ShardCondition.Member> members = new ArrayList<>();
        Optional<ShardRecord> active = listed.filter(its -> its.state() == ShardRecord.State.ACTIVE
                && its.descriptor().generation().equals(newest));
        for (Peer peer : active.map(its -> MissingVoters.declaredMembers(its.descriptor(), peers))
                .orElse(peers)) {
            members.add(new ShardCondition.Member(
                    peer,
                    serving.containsKey(peer.id().node().value()),
                    current.stream().filter(its -> its.self().equals(peer.id())).findFirst(),
                    suspicionOf(peer.id(), shard).or(() -> suspicionOf(peer.id(), ""))));
        }
        int declared = active.map(
                        its -> MissingVoters.declared(its, census.registered().orElse(List.of())))
                .orElse(0);
        return new ShardCondition(shard, listed, current, members, declared);
    }

    private void judgeShard(ShardCondition shard) {
        String name = shard.name();
        String stopped = shard.stoppedBy().orElse("");
        Optional<ShardRecord> restored = Optional.ofNullable(records.get(name))
                .filter(record -> record.firstState().isPresent()
                        && findings.stream().anyMatch(finding -> finding.code() == Code.RESTORE_UNFINISHED));
        if (restored.filter(ShardRecord::awaitsState).isPresent()) {
            return; // Its members are not meant to have it yet, and the finding of its restore says what to do.
        }
        if (!stopped.isEmpty() && shard.lifecycle() == ShardRecord.State.CREATING) {
            if (restored.isEmpty()) {
                add(Code.SHARD_CREATING, "", name, name + ": being created");
            }
        } else if (stopped.equals(ShardCondition.FENCED)) {
            add(Code.PRIMARY_FENCED, "", name, name + ": " + stopped);
        } else if (!stopped.isEmpty()) {
            List<NextAction> actions =
                    slow.stop(shard) ? DefaultActions.ofSlowNodes() : stoppedReplicas.actionsWhileDown(shard);
            findings.add(new ClusterFinding(Code.SHARD_DOWN, "", name, name + ": " + stopped, actions));
        } else if (!shard.isWhole() && shard.isAtLimit()) {
            add(Code.SHARD_AT_RISK, "", name, name + " stops if it loses another voter");
        }
        MissingVoters.findingOf(shard).ifPresent(findings::add);
        if (listsAreCurrent) {
            findings.addAll(UnlistedObservers.findingsOf(shard));
        }
        // A silent node and a missing leader are reported once, and not again for each replica.
        shard.members().stream()
                .filter(member -> member.nodeAnswers() && !(member.works() && stopped.equals(ShardCondition.NO_LEADER)))
                .forEach(member -> judgeMember(name, member));
        serving.forEach((node, status) -> {
            if (status.unopened().containsKey(name) && !shard.isWhole()) {
                addOfReplica(
                        Code.REPLICA_UNOPENED, node, name, status.unopened().get(name));
            }
        });
    }

    private void judgeMember(String shard, ShardCondition.Member member) {
        String node = member.node();
        if (member.replica().isEmpty() && (stoppedReplicas.awaitsRepair(node, shard) || slow.isStarting(node))
                || stoppedReplicas.differenceOn(node, shard).isPresent()) {
            return;
        }
        if (member.replica().isEmpty()) {
            boolean differed = setAside.stream()
                    .anyMatch(kept -> kept.node().equals(node)
                            && kept.shard().name().equals(shard)
                            && kept.cause() == SetAsideReplica.Cause.DIFFERENCE);
            addOfReplica(
                    differed ? Code.REPLICA_DIVERGED : Code.REPLICA_MISSING, node, shard, "the node does not have it");
        } else if (member.isLeaving()) {
            findings.add(new ClusterFinding(
                    Code.REPLICA_PROBLEM,
                    node,
                    shard,
                    shard + " on " + node + ": "
                            + ShardCondition.complaint(member.replica().get()).orElseThrow(),
                    List.of(NextAction.WAIT, NextAction.run("repair", shard, "--node", node))));
        } else if (member.isWell()) {
            suspicionOf(member.peer().id(), shard)
                    .ifPresent(seen -> addOfReplica(Code.REPLICA_SUSPECT, node, shard, seen.reason()));
        } else {
            ReplicaStatus replica = member.replica().get();
            Code code = replica.classifiedProblem()
                    .map(problem -> problem.kind().isDifference() ? Code.REPLICA_DIVERGED : Code.REPLICA_PROBLEM)
                    .orElse(ShardCondition.isBehind(replica) ? Code.REPLICA_BEHIND : Code.REPLICA_PROBLEM);
            String progress = replica.transfer()
                    .filter(any -> code == Code.REPLICA_BEHIND)
                    .map(transfer -> ", and " + transfer.describe())
                    .orElse("");
            addOfReplica(code, node, shard, ShardCondition.complaint(replica).orElseThrow() + progress);
        }
    }

    private void addOfReplica(Code code, String node, String shard, String text) {
        add(code, node, shard, shard + " on " + node + ": " + text);
    }
}
