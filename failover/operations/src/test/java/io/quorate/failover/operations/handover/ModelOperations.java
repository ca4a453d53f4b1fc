package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.SafetyRules.Rule;
import io.quorate.failover.procedure.Intent;
import io.quorate.failover.procedure.IntentRules;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.node.EvacuationState;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A model cluster's stored intents and the leadership of its metadata. It does what {@code ProcedureModule} does on a node. */
final class ModelOperations {
    /** One intent, and the workers that run it. */
    static final class Operation {
        final ModelTask task;
        Intent intent;
        /** The last worker that a leader has started. */
        Optional<ModelWorker> worker = Optional.empty();
        /** The last worker whose claim was stored. */
        Optional<ModelWorker> owner = Optional.empty();
        /** Whether any worker has changed the cluster. */
        boolean changed;
        /** What the operator does after its end. */
        Runnable then = () -> {};

        Operation(ModelTask task, Intent intent) {
            this.task = task;
            this.intent = intent;
        }
    }

    /** One node's time as the leader. */
    static final class Term {
        boolean crashed;
        /** When the node learns of its successor. */
        long knowsAtNanos = Long.MAX_VALUE;
        /** A node that is elected again before it notices anything can write, with both its old and its new workers. */
        boolean canWrite = true;
    }

    private static final long TIMEOUT_MILLIS = 3000;

    final List<Operation> operations = new ArrayList<>();

    private final HandOverSimulation simulation;
    private final ModelWorld world;
    private Term term = new Term();

    ModelOperations(HandOverSimulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world;
    }

    /** Returns nothing if another operation is in the way. */
    Optional<Operation> submit(ModelTask task, boolean abort) {
        return submit(task, task.procedureKind(), abort);
    }

    private <A extends Record> Optional<Operation> submit(ModelTask task, ProcedureKind<A> kind, boolean abort) {
        A arguments = kind.arguments().cast(task.arguments(simulation));
        String id = kind.name() + "-" + Long.toHexString(world.random.nextLong());
        Submission request = new Submission(id, kind.name(), AdminJson.write(arguments), abort, TIMEOUT_MILLIS, true);
        List<Intent> stored = operations.stream().map(it -> it.intent).toList();
        Optional<Intent> same;
        try {
            same = IntentRules.match(stored, request, kind);
        } catch (AdminException conflict) {
            simulation.outcomes.add(conflict.error());
            return Optional.empty();
        }
        if (same.isPresent()) {
            Operation running = operations.get(stored.indexOf(same.get()));
            simulation.outcomes.add("joined");
            if (abort) {
                abort(running);
            }
            return Optional.of(running);
        }
        Rule.ONE_RUNNER.check(
                running().stream()
                        .noneMatch(other ->
                                other.task.shard().equals(task.shard()) && other.task.evacuates() == task.evacuates()),
                () -> "two operations work on " + task.shard());
        for (Operation other : running()) {
            other.intent
                    .memo()
                    .map(memo -> AdminJson.read(memo, EvacuationState.class))
                    .ifPresent(state -> Rule.ONE_RUNNER.check(
                            state.begun().stream()
                                    .noneMatch(it -> it.move().shard().equals(task.shard())),
                            () -> "an operation begins while " + task.shard() + " moves"));
        }
        Operation added = new Operation(
                task, Intent.of(stored.size() + 1, request, kind.subject(arguments), kind.locks(arguments), millis()));
        operations.add(added);
        simulation.after(0, this::adopt);
        return Optional.of(added);
    }

    private long millis() {
        return world.nowNanos / 1_000_000;
    }

    List<Operation> running() {
        return operations.stream().filter(it -> !it.intent.status().hasEnded()).toList();
    }

    boolean isLocked(String lock) {
        return running().stream().anyMatch(it -> it.intent.locks().contains(lock));
    }

    void abort(Operation operation) {
        Intent before = operation.intent;
        operation.intent = before.aborting(millis());
        if (operation.intent != before) {
            operation.worker.filter(worker -> worker.term == term).ifPresent(ModelWorker::wake);
        }
    }

    /** Ends a term, unless that has ended already, and elects the next leader. */
    void replaceLeader(Term old, boolean crashed) {
        old.crashed |= crashed;
        if (old == term) {
            old.knowsAtNanos = world.nowNanos + 2L * simulation.delay() * ModelWorld.TICK_NANOS;
            old.canWrite = !crashed && world.oneIn(3);
            term = new Term();
            simulation.after(world.random.nextInt(10), this::adopt);
        }
    }

    /** Gives a worker to each running operation that has none on the leader. */
    void adopt() {
        for (Operation operation : running()) {
            if (operation.worker.filter(it -> it.term == term && !it.hasStopped).isEmpty()) {
                operation.worker = Optional.of(new ModelWorker(simulation, this, operation, term));
                simulation.after(0, operation.worker.get()::step);
            }
        }
    }

    /** Makes a worker's compare-and-set. */
    void replace(Operation operation, ModelWorker writer, Intent expected, Intent next) {
        if (!operation.intent.equals(expected)) {
            throw new AdminException("CONFLICT", "the intent was changed meanwhile");
        }
        if (next.claim() > expected.claim()) {
            operation.owner = Optional.of(writer);
        }
        Rule.ONE_RUNNER.check(
                operation.owner.equals(Optional.of(writer))
                        && !expected.status().hasEnded(),
                () -> "a deposed runner has changed " + expected.id());
        operation.intent = next;
        if (next.status().hasEnded()) {
            writer.log(next.status().state() + " " + next.status().problem()
                    + next.status().result());
            simulation.outcomes.add(next.status().state().name());
            simulation.after(0, operation.then);
        }
        next.status().abortRefusal().ifPresent(refusal -> simulation.outcomes.add("abort refused"));
        next.status().problem().ifPresent(problem -> simulation.outcomes.add(problem.error()));
    }

    /** Checks what the operations have told their callers, once nothing is under way. */
    void checkEnded() {
        for (Operation operation : operations) {
            Intent intent = operation.intent;
            Rule.THERE_IS_A_WAY_ON.check(intent.status().hasEnded(), () -> "nobody runs " + intent.id());
            Rule.TRUE_OUTCOME.check(
                    !operation.changed
                            || intent.status()
                                    .problem()
                                    .filter(it -> !it.changed())
                                    .isEmpty(),
                    () -> intent.id() + " says that it has changed nothing");
        }
    }
}
