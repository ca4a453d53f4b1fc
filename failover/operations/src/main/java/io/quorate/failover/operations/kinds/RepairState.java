package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.failover.operations.repair.ClusterRepair.Result;
import io.quorate.failover.operations.repair.ClusterRepair.Task;
import io.quorate.topology.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a repair has done, and what it is doing. Pure.
 *
 * @param checked the nodes that have answered, and have read their files if that was asked for
 * @param repaired only the successes, so that the next runner tries the rest again
 */
record RepairState(List<NodeId> checked, Optional<Running> running, List<Result> repaired) {
    static final RepairState NEW = new RepairState(List.of(), Optional.empty(), List.of());

    /** @param job lets the next runner follow the same job on the task's node */
    record Running(Task task, UUID job) {}

    RepairState withChecked(List<NodeId> nodes) {
        return new RepairState(Stream.concat(checked.stream(), nodes.stream()).toList(), running, repaired);
    }

    RepairState beginning(Task task, UUID job) {
        return new RepairState(checked, Optional.of(new Running(task, job)), repaired);
    }

    RepairState ending(Optional<Result> result) {
        return new RepairState(
                checked,
                Optional.empty(),
                Stream.concat(repaired.stream(), result.filter(Result::repaired).stream())
                        .toList());
    }

    /** Returns whether a repair with these options reports a task. */
    static boolean covers(RepairOptions options, Task task) {
        return options.node().orElse(task.node()).equals(task.node())
                && (options.shard().isEmpty()
                        || task.shard().isEmpty()
                        || task.shard().equals(options.shard()));
    }

    /** Returns the result of a task that is not to be carried out. */
    static Optional<Result> withoutRunning(RepairOptions options, boolean dryRun, Task task) {
        boolean excluded = options.shard().isPresent() && task.shard().isEmpty();
        Optional<String> obstacle =
                excluded ? Optional.of("it was wiped; run 'quorate repair' without a shard") : task.obstacle();
        if (!dryRun && obstacle.isEmpty()) {
            return Optional.empty();
        }
        Task blocked = new Task(task.kind(), task.node(), task.address(), task.shard(), task.reason(), obstacle);
        return Optional.of(new Result(blocked, false, obstacle.orElse("would be repaired, because " + task.reason())));
    }

    /** Returns whether a task is damage that appeared while these repairs ran. */
    static boolean isNewDamage(Task task, List<Result> results) {
        return (task.kind() == ClusterRepair.Kind.DAMAGED || task.kind() == ClusterRepair.Kind.WIPED)
                && task.obstacle().isEmpty()
                && results.stream()
                        .map(Result::task)
                        .noneMatch(done ->
                                done.node().equals(task.node()) && done.shard().equals(task.shard()));
    }

    static RepairReport report(List<Result> results, List<String> problems, boolean dryRun) {
        boolean complete = problems.isEmpty()
                && results.stream().allMatch(it -> dryRun ? it.task().obstacle().isEmpty() : it.repaired());
        return new RepairReport(
                complete, results.stream().map(RepairState::describe).toList(), problems);
    }

    private static RepairReport.Repair describe(Result result) {
        Task task = result.task();
        return new RepairReport.Repair(
                task.kind().name(),
                task.node(),
                task.shard(),
                task.subject(),
                task.reason(),
                result.repaired(),
                result.detail());
    }
}
