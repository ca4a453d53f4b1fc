package io.quorate.failover.operations.kinds;

import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationReport;
import io.quorate.statemachine.node.EvacuationState;
import io.quorate.statemachine.node.EvacuationSteps;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A replacement or a drain, whose state is the operation's memo.
 *
 * <ol>
 *   <li>Register the new node, if there is one, and keep new chunks off the old one.
 *   <li>Move each replica, that of the metadata first. A move is stored before its first change, so a successor finishes it after a crash.
 *   <li>Move the chunks, and look for shards that were created meanwhile.
 *   <li>In a replacement, remove the old node. It cannot be aborted once all shards have left that node.
 * </ol>
 *
 * <p>A drain has no point of no return, but an abort keeps the moves that have finished.
 */
public final class EvacuationProcedure implements Procedure<EvacuationReport> {
    private final EvacuationSteps steps;

    private EvacuationProcedure(EvacuationSteps.Order order, ProcedureKind.Connections connections) {
        ClusterAdmin admin = connections.here();
        Memo memo = connections.memo();
        // An operation that is delayed may need this very move to go on.
        Function<ShardId, Optional<String>> users = shard -> connections
                .holderOf(EvacuationState.lockOf(shard))
                .map(Submission::id)
                .filter(id -> new OperationClient(admin).get(id).problem().isEmpty())
                .map(id -> "operation " + id);
        steps = new EvacuationSteps(
                admin, order, memo.read(EvacuationState.class).orElse(EvacuationState.NEW), memo::write, users);
    }

    static Procedure<Result> open(EvacuationSteps.Order order, ProcedureKind.Connections connections) {
        String node = subject(order.node());
        String outcome = order.address()
                .map(address -> " is replaced by the node at " + address)
                .orElse(" is drained");
        return new Reported<>(
                new EvacuationProcedure(order, connections),
                "moving everything off " + node,
                report -> Reported.result(node + outcome, report.problems(), report));
    }

    /** Returns the subject and the lock of an operation that empties a node. */
    static String subject(NodeId node) {
        return "node " + node;
    }

    @Override
    public NextStep<EvacuationReport> next(long nowNanos) {
        Optional<Runnable> step = steps.next();
        return step.isPresent() ? new NextStep.Act<>("", step.get()) : new NextStep.Done<>(steps.report());
    }

    @Override
    public NextStep<EvacuationReport> nextOfAbort(long nowNanos) {
        Optional<Runnable> step = steps.nextOfAbort();
        if (step.isPresent()) {
            return new NextStep.Act<>("", step.get());
        }
        EvacuationReport report = steps.report();
        List<String> parts = new ArrayList<>(List.of("the node stays in the cluster"));
        report.moves().forEach(move -> parts.add("shard " + move.shard() + " stays on " + move.target()));
        report.problems().forEach(problem -> parts.add("not undone: " + problem));
        return new NextStep.Undone<>(String.join("; ", parts));
    }
}
