package io.quorate.failover.operations.repair;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationReport;
import io.quorate.statemachine.node.NodeEvacuation;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.statemachine.node.ShardMove;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what needs a repair, and repairs one thing at a time. A call that is repeated continues the last one. Blocking. */
public final class ClusterRepair {
    /** Long enough for the elections after a restart. */
    private static final Duration SETTLE = Duration.ofSeconds(15);

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Consumer<String> progress;
    private final Targets targets;

    /** What is wrong. */
    public enum Kind {
        /** The node reports damage, or a repair that has not finished. */
        DAMAGED,
        /** A member's node does not have the replica. */
        MISSING,
        /** The node has returned with an empty data directory. */
        WIPED,
        /** The shard has fewer voters than it should, because a repair or a replacement was interrupted. */
        VACANT,
        /** A gossip replica has handed its writes over, and its removal was interrupted. */
        LEAVING,
        /** Chunks of the shard's striped objects are missing or damaged. The task names the shard's leader. */
        CHUNKS
    }

    /**
     * Which nodes may take the place of a missing voter.
     *
     * @param lost nodes that are not waited for any longer
     */
    public record Targets(Set<NodeId> lost, Set<NodeId> spares, Set<NodeId> excluded) {
        public static final Targets ANY = new Targets(Set.of(), Set.of(), Set.of());

        boolean takes(NodeRecord node) {
            return !excluded.contains(node.node()) && (node.chunks() != ChunkUse.NONE || spares.contains(node.node()));
        }
    }

    /**
     * One thing to repair.
     *
     * @param shard empty for a wiped node
     * @param obstacle why it cannot be repaired now
     */
    public record Task(
            Kind kind, NodeId node, String address, Optional<ShardId> shard, String reason, Optional<String> obstacle) {
        public String subject() {
            return switch (kind) {
                case VACANT -> "voters of " + shard.orElseThrow();
                case CHUNKS -> "chunks of " + shard.orElseThrow();
                default -> shard.map(name -> name + " on ").orElse("node ") + node;
            };
        }
    }

    /** A task with what was done, or with why it failed. */
    public record Result(Task task, boolean repaired, String detail) {}

    public ClusterRepair(ClusterAdmin admin, Consumer<String> progress) {
        this(admin, progress, Targets.ANY);
    }

    public ClusterRepair(ClusterAdmin admin, Consumer<String> progress, Targets targets) {
        this.targets = targets;
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.progress = progress;
    }

    /** Optionally has the chosen nodes read their files, and returns why some of those nodes could not be checked. */
    public List<String> check(Predicate<NodeId> nodes, Optional<ShardId> shard, boolean scrub) {
        List<String> problems = new ArrayList<>();
        for (NodeRecord node : calls.nodes(calls.deadline())) {
            try {
                if (nodes.test(node.node())
                        && calls.call(node.address(), NodeOps.HELLO, AdminOperation.EMPTY)
                                .cluster()
                                .isPresent()
                        && scrub) {
                    progress.accept("checking the files of node " + node.node());
                    follow(node.address(), RepairOps.SCRUB, new RepairOps.Job(UUID.randomUUID(), shard));
                }
            } catch (AdminException e) {
                Attempts.rethrowIfDenied(e);
                problems.add("node " + node.node() + " was not checked: " + e.getMessage());
            }
        }
        return problems;
    }

    /** Returns the chosen tasks, with those of the metadata first. Changes nothing. */
    public List<Task> plan(Predicate<Task> chosen) {
        return Attempts.settled(
                Math.min(calls.deadline(), System.nanoTime() + SETTLE.toNanos()),
                "the shards to elect leaders",
                () -> tasksIn(census()).stream().filter(chosen).toList(),
                tasks -> tasks.stream().allMatch(task -> task.obstacle().isEmpty()));
    }

    private Census census() {
        return calls.eventually(calls.deadline(), "the cluster's metadata", () -> {
            Census census = calls.everybody();
            if (census.registered().isEmpty() || census.shards().isEmpty()) {
                throw new AdminException(
                        AdminError.METADATA_UNAVAILABLE, "a repair needs a majority of the voters of meta");
            }
            return census;
        });
    }

    private List<Task> tasksIn(Census census) {
        ClusterStatus status = ClusterStatus.of(census);
        List<ShardCondition> shards = status.shards().stream()
                .filter(shard -> shard.lifecycle() == ShardRecord.State.ACTIVE)
                .toList();
        List<Task> tasks = new ArrayList<>();
        for (NodeStatus node : census.nodes()) {
            boolean listed = census.registered().orElseThrow().stream()
                    .anyMatch(record -> record.peer().equals(node.peer())
                            || record.node().equals(node.node())
                                    && record.address().equals(node.address()));
            if (listed
                    && node.dismissed().isEmpty()
                    && (node.cluster().isEmpty()
                            || node.cluster().equals(status.cluster())
                                    && node.problem().isEmpty())) {
                wiped(node, shards).ifPresent(tasks::add);
                addReplicas(node, shards, tasks);
                addRemovals(node, shards, tasks);
            }
        }
        for (ShardCondition shard : shards) {
            if (shard.missingVoters() > 0) {
                vacant(shard, census, tasks).ifPresent(tasks::add);
            }
        }
        return tasks.stream()
                .distinct()
                .sorted(Comparator.comparing(
                        task -> !task.shard().orElse(ShardId.METADATA).equals(ShardId.METADATA)))
                .toList();
    }

    /** Returns nothing if the refill of a replica or of a node restores the voter anyway. */
    private Optional<Task> vacant(ShardCondition shard, Census census, List<Task> others) {
        ShardId id = new ShardId(shard.name());
        VacancyPlan plan = planVacancy(shard, census);
        Set<NodeId> listed = shard.listed().stream()
                .flatMap(record -> record.descriptor().peers().stream())
                .map(peer -> peer.id().node())
                .collect(Collectors.toSet());
        List<Task> ofSuccessor = others.stream()
                .filter(task -> plan.successor().map(task.node()::equals).orElse(true))
                .toList();
        if (ofSuccessor.stream()
                .anyMatch(task -> task.kind() == Kind.WIPED
                        ? listed.contains(task.node())
                        : task.shard().equals(Optional.of(id)))) {
            return Optional.empty();
        }
        boolean joinsFirst =
                plan.successor().isPresent() && ofSuccessor.stream().anyMatch(task -> task.kind() == Kind.WIPED);
        return Optional.of(new Task(
                Kind.VACANT,
                plan.target()
                        .map(peer -> peer.id().node())
                        .or(plan::successor)
                        .orElse(shard.leader().orElseThrow().node()),
                plan.target().map(Peer::address).orElse(""),
                Optional.of(id),
                "it has " + (shard.declaredVoters() - shard.missingVoters()) + " of its " + shard.declaredVoters()
                        + " voters",
                plan.obstacle().filter(why -> !joinsFirst)));
    }

    /** A blank node is not let in while a shard needs its old disk, which may only be unmounted. */
    private static Optional<Task> wiped(NodeStatus node, List<ShardCondition> shards) {
        List<ShardCondition> affected = shards.stream()
                .filter(shard -> shard.listed().stream()
                        .flatMap(record -> record.descriptor().peers().stream())
                        .anyMatch(peer -> peer.id().node().equals(node.node())
                                && !peer.id().equals(node.peer())))
                .toList();
        if (affected.isEmpty() && node.cluster().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Task(
                Kind.WIPED,
                node.node(),
                node.address(),
                Optional.empty(),
                "it has lost its data directory",
                obstacleIn(affected.stream())));
    }

    private static void addReplicas(NodeStatus node, List<ShardCondition> shards, List<Task> tasks) {
        Map<String, String> reasons = new TreeMap<>(node.damaged());
        shards.stream()
                .filter(shard -> shard.members().stream()
                        .anyMatch(member -> member.peer().id().equals(node.peer())
                                && member.replica().isEmpty()))
                .forEach(shard -> reasons.putIfAbsent(shard.name(), "the node does not have it"));
        reasons.forEach((name, reason) -> tasks.add(new Task(
                node.damaged().containsKey(name) ? Kind.DAMAGED : Kind.MISSING,
                node.node(),
                node.address(),
                Optional.of(new ShardId(name)),
                reason,
                obstacleIn(shards.stream().filter(shard -> shard.name().equals(name))))));
    }

    /** The refill of a damaged replica also begins with a handover, but that replica is to stay. */
    private static void addRemovals(NodeStatus node, List<ShardCondition> shards, List<Task> tasks) {
        shards.stream()
                .filter(shard -> !node.damaged().containsKey(shard.name()))
                .filter(shard -> shard.members().stream()
                        .anyMatch(member -> member.peer().id().equals(node.peer()) && member.isLeaving()))
                .forEach(shard -> tasks.add(new Task(
                        Kind.LEAVING,
                        node.node(),
                        node.address(),
                        Optional.of(new ShardId(shard.name())),
                        "its removal was interrupted",
                        Optional.empty())));
    }

    private static Optional<String> obstacleIn(Stream<ShardCondition> shards) {
        return shards.filter(shard -> shard.replicas().stream().noneMatch(ReplicaStatus::knowsMembers))
                .findFirst()
                .map(
                        shard -> "shard " + shard.name()
                                + " has too few working replicas; start its other nodes, or see 'quorate recover --help' if they are lost, and 'quorate salvage rebuild --help' if they are damaged too");
    }

    /** Carries a task out, unless it has an obstacle. */
    public Result run(Task task) {
        return run(task, UUID.randomUUID());
    }

    /** The same with the id of the job on the task's node. A call that repeats the id follows that job. */
    public Result run(Task task, UUID job) {
        if (task.obstacle().isPresent()) {
            return new Result(task, false, task.obstacle().get());
        }
        progress.accept("repairing " + task.subject());
        try {
            if (task.kind() == Kind.VACANT) {
                return fill(task);
            }
            if (task.kind() == Kind.LEAVING) {
                admin.removePeer(task.shard().orElseThrow(), task.node());
                return new Result(task, true, "removed, as an earlier command had begun to");
            }
            if (task.kind() != Kind.WIPED) {
                return new Result(
                        task, true, follow(task.address(), RepairOps.REFILL, new RepairOps.Job(job, task.shard())));
            }
            EvacuationReport report = NodeEvacuation.of(admin, task.node()).replaceWith(task.address());
            return new Result(
                    task,
                    report.isComplete(),
                    report.isComplete()
                            ? "refilled; writes to gossip shards that only its old disk had are lost"
                            : String.join("; ", report.problems()));
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            return new Result(task, false, e.getMessage());
        }
    }

    /** Decides again before each newcomer, because earlier tasks or another caller may have changed the members. */
    private Result fill(Task task) {
        ShardId id = task.shard().orElseThrow();
        Set<NodeId> added = new TreeSet<>();
        while (true) {
            calls.awaitLeader(id, calls.deadline());
            Census census = census();
            Optional<ShardCondition> shard = ClusterStatus.of(census).shards().stream()
                    .filter(found ->
                            found.name().equals(id.value()) && found.leader().isPresent())
                    .findFirst();
            if (shard.isEmpty()) {
                return new Result(task, false, "shard " + id + " has lost its leader; repeat the repair");
            }
            if (shard.get().missingVoters() == 0) {
                return new Result(
                        task, true, "it has all its voters again" + (added.isEmpty() ? "" : ", with " + added));
            }
            VacancyPlan plan = planVacancy(shard.get(), census);
            if (plan.target().isEmpty() || !added.add(plan.target().get().id().node())) {
                return new Result(task, false, plan.obstacle().orElse("another caller keeps changing its members"));
            }
            admit(shard.get().leader().orElseThrow(), plan);
        }
    }

    private VacancyPlan planVacancy(ShardCondition shard, Census census) {
        DiskRoom room = new DiskRoom(calls);
        return VacancyPlan.of(shard, census, targets, peer -> room.objection(new ShardId(shard.name()), peer));
    }

    /** Each step is conditional on the members that were seen, so that two callers cannot fill one place twice. */
    private void admit(ReplicaStatus leader, VacancyPlan plan) {
        Peer target = plan.target().orElseThrow();
        ShardMembers members = new ShardMembers(leader.shard(), leader.generation(), Set.copyOf(leader.peers()));
        Optional<Peer> abandoned =
                plan.successor().flatMap(members::on).filter(peer -> !peer.id().equals(target.id()));
        if (abandoned.isPresent()) {
            members = ShardMove.drop(admin, members, abandoned.get().id().node());
        }
        admin.addPeer(members, target.address(), target.role());
    }

    /**
     * Rebuilds the missing chunks of striped objects, and returns a result for each shard in which something was wrong.
     *
     * @param nodes limits it to the shards that have chunks on these nodes
     * @param scrub whether to read every chunk and rewrite the damaged ones; otherwise only shards with a finding are visited
     */
    public List<Result> chunks(Predicate<NodeId> nodes, Optional<ShardId> shard, boolean scrub, boolean dryRun) {
        ClusterStatus status = ClusterStatus.of(census());
        Set<String> reported = status.findings().stream()
                .filter(finding -> finding.code() == ClusterFinding.Code.STRIPES_DEGRADED
                        || finding.code() == ClusterFinding.Code.STRIPES_LOST)
                .map(ClusterFinding::shard)
                .collect(Collectors.toSet());
        return status.shards().stream()
                .filter(found ->
                        found.lifecycle() == ShardRecord.State.ACTIVE && (scrub || reported.contains(found.name())))
                .flatMap(found -> found.leader().stream())
                .filter(leader ->
                        !leader.isStandby() && shard.orElse(leader.shard()).equals(leader.shard()))
                .flatMap(leader -> new ChunkRepair(admin, leader.shard(), leader.node(), progress)
                        .run(nodes, scrub, dryRun).stream())
                .toList();
    }

    /** The node holds each call for a moment, and ends the job if it makes no progress. */
    private String follow(
            String address, AdminOperation<RepairOps.Job, RepairOps.Progress> operation, RepairOps.Job job) {
        while (true) {
            RepairOps.Progress now = calls.eventually(
                    calls.deadline(), "the node at " + address, () -> calls.call(address, operation, job));
            if (now.done()) {
                return now.text();
            }
            progress.accept(now.text());
        }
    }
}
