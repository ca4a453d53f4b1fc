package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.failover.operations.repair.ClusterRepair.Task;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Refills what is damaged or missing. One thread owns it.
 *
 * <ol>
 *   <li>Check the options and the nodes.
 *   <li>Carry out the tasks of a {@link ClusterRepair} one at a time. The memo names the running task, which a successor finishes after a crash.
 *   <li>Plan again, and then repair the chunks.
 * </ol>
 *
 * <p>Each task is its own point of no return, since it may have taken a voter out. One that fails goes into the report, so a repair always ends.
 */
public final class RepairProcedure implements Procedure<RepairReport> {
    private enum Stage {
        CHECK_OPTIONS,
        CHECK_NODES,
        PLAN,
        PLAN_AGAIN,
        CHUNKS,
        REPORT
    }

    private final ClusterAdmin admin;
    private final RepairOptions options;
    private final boolean dryRun;
    private final Memo memo;
    private final ClusterRepair repair;
    private final Deque<Task> tasks = new ArrayDeque<>();
    private final List<String> problems = new ArrayList<>();
    private final List<ClusterRepair.Result> results;
    private RepairState state;
    private Stage stage = Stage.CHECK_OPTIONS;

    /** @param dryRun whether to report the tasks instead of carrying them out */
    public RepairProcedure(
            ClusterAdmin admin, RepairOptions options, boolean dryRun, Memo memo, Consumer<String> progress) {
        this.admin = admin;
        this.options = options;
        this.dryRun = dryRun;
        this.memo = memo;
        this.state = memo.read(RepairState.class).orElse(RepairState.NEW);
        this.results = new ArrayList<>(state.repaired());
        StoredPolicy policy = new PolicyCalls(admin).current();
        this.repair = new ClusterRepair(
                admin, progress, new ClusterRepair.Targets(Set.of(), policy.spares(), policy.maintenance()));
    }

    @Override
    public NextStep<RepairReport> next(long nowNanos) {
        if (state.running().isPresent()) {
            return new NextStep.Act<>("", this::resume);
        }
        if (!tasks.isEmpty()) {
            return new NextStep.Act<>("", () -> begin(tasks.remove()));
        }
        return switch (stage) {
            case CHECK_OPTIONS -> act(this::checkOptions, Stage.CHECK_NODES);
            case CHECK_NODES -> act(this::checkNodes, Stage.PLAN);
            case PLAN ->
                act(() -> tasks.addAll(repair.plan(task -> RepairState.covers(options, task))), Stage.PLAN_AGAIN);
            case PLAN_AGAIN -> act(this::planAgain, Stage.CHUNKS);
            case CHUNKS ->
                act(
                        () -> results.addAll(repair.chunks(this::isChosen, options.shard(), options.scrub(), dryRun)),
                        Stage.REPORT);
            case REPORT -> new NextStep.Done<>(RepairState.report(results, problems, dryRun));
        };
    }

    /** A task that has begun may have taken a voter out, so it is finished. */
    @Override
    public NextStep<RepairReport> nextOfAbort(long nowNanos) {
        if (state.running().isPresent()) {
            return new NextStep.Act<>("finishing the repair that has begun", this::resume);
        }
        List<String> parts = new ArrayList<>(List.of("no further repair begins"));
        results.forEach(
                it -> parts.add(it.task().subject() + ": " + (it.repaired() ? "" : "not repaired: ") + it.detail()));
        return new NextStep.Undone<>(String.join("; ", parts));
    }

    private NextStep<RepairReport> act(Runnable step, Stage following) {
        return new NextStep.Act<>("", () -> {
            step.run();
            checkNotInterrupted();
            stage = following;
        });
    }

    /** The tasks report an interruption as a failure of their own, which must not count as their outcome. */
    private static void checkNotInterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new AdminException(AdminError.INTERRUPTED, "the repair was interrupted");
        }
    }

    private void record(RepairState next) {
        memo.write(next);
        state = next;
    }

    private boolean isChosen(NodeId node) {
        return options.node().orElse(node).equals(node);
    }

    private List<NodeId> nodes() {
        return admin.typed().nodes().stream().map(known -> known.peer().node()).toList();
    }

    private void checkOptions() {
        options.shard().ifPresent(admin::find);
        if (options.node().isPresent() && !nodes().contains(options.node().get())) {
            throw new AdminException(
                    AdminError.UNKNOWN_NODE,
                    "the cluster has no node " + options.node().get());
        }
    }

    /** A scrub may take hours, so each node's is recorded by itself. */
    private void checkNodes() {
        List<NodeId> left = nodes().stream()
                .filter(node -> isChosen(node) && !state.checked().contains(node))
                .toList();
        for (List<NodeId> batch : options.scrub() ? left.stream().map(List::of).toList() : List.of(left)) {
            List<String> unchecked = repair.check(batch::contains, options.shard(), options.scrub());
            checkNotInterrupted();
            problems.addAll(unchecked);
            if (unchecked.isEmpty()) {
                record(state.withChecked(batch));
            }
        }
    }

    /** A command that was given during a long repair follows that one, and expects it to cover the damage known by then. */
    private void planAgain() {
        if (!results.isEmpty() && results.stream().allMatch(ClusterRepair.Result::repaired)) {
            tasks.addAll(
                    repair.plan(task -> RepairState.covers(options, task) && RepairState.isNewDamage(task, results)));
        }
    }

    private void begin(Task task) {
        Optional<ClusterRepair.Result> skipped = RepairState.withoutRunning(options, dryRun, task);
        if (skipped.isPresent()) {
            results.add(skipped.get());
        } else {
            record(state.beginning(task, UUID.randomUUID()));
            finish();
        }
    }

    /** The other tasks decide again by themselves. A removal would also remove a replica that was added after it. */
    private void resume() {
        Task task = state.running().orElseThrow().task();
        if (task.kind() == ClusterRepair.Kind.LEAVING
                && repair.plan(task::equals).isEmpty()) {
            record(state.ending(Optional.empty()));
        } else {
            finish();
        }
    }

    private void finish() {
        RepairState.Running running = state.running().orElseThrow();
        ClusterRepair.Result result = repair.run(running.task(), running.job());
        checkNotInterrupted();
        record(state.ending(Optional.of(result)));
        results.add(result);
    }
}
