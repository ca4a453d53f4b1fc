package io.quorate.failover.repair;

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
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationReport;
import io.quorate.statemachine.node.NodeEvacuation;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds what needs a repair, and repairs one thing at a time. A call that is repeated continues the last one. Blocking. */
public final class ClusterRepair {
    /** Long enough for the elections after a restart. */
    private static final Duration SETTLE = Duration.ofSeconds(15);

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Consumer<String> progress;

    /** What is wrong. */
    public enum Kind {
        /** The node reports damage, or a repair that has not finished. */
        DAMAGED,
        /** A member's node does not have the replica. */
        MISSING,
        /** The node has returned with an empty data directory. */
        WIPED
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
            return shard.map(name -> name + " on ").orElse("node ") + node;
        }
    }

    /** A task with what was done, or with why it failed. */
    public record Result(Task task, boolean repaired, String detail) {}

    public ClusterRepair(ClusterAdmin admin, Consumer<String> progress) {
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
                    follow(node.address(), RepairOps.SCRUB, shard);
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
                throw new AdminException("METADATA_UNAVAILABLE", "a repair needs a majority of the voters of meta");
            }
            return census;
        });
    }

    private static List<Task> tasksIn(Census census) {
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
            }
        }
        return tasks.stream()
                .distinct()
                .sorted(Comparator.comparing(
                        task -> !task.shard().orElse(ShardId.METADATA).equals(ShardId.METADATA)))
                .toList();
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

    private static Optional<String> obstacleIn(Stream<ShardCondition> shards) {
        return shards.filter(shard -> shard.replicas().stream().noneMatch(ReplicaStatus::knowsMembers))
                .findFirst()
                .map(
                        shard -> "shard " + shard.name()
                                + " has too few working replicas; start its other nodes, or see 'quorate recover --help' and 'quorate salvage list' if they are lost or damaged too");
    }

    /** Carries a task out, unless it has an obstacle. */
    public Result run(Task task) {
        if (task.obstacle().isPresent()) {
            return new Result(task, false, task.obstacle().get());
        }
        progress.accept("repairing " + task.subject());
        try {
            if (task.kind() != Kind.WIPED) {
                return new Result(task, true, follow(task.address(), RepairOps.REFILL, task.shard()));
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

    /** The node holds each call for a moment, and ends the job if it makes no progress. */
    private String follow(
            String address, AdminOperation<RepairOps.Job, RepairOps.Progress> operation, Optional<ShardId> shard) {
        RepairOps.Job job = new RepairOps.Job(UUID.randomUUID(), shard);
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
