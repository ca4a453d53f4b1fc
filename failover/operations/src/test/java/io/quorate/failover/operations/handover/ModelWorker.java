package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelOperations.Operation;
import io.quorate.failover.operations.handover.ModelOperations.Term;
import io.quorate.failover.operations.handover.ModelPort.Call;
import io.quorate.failover.procedure.Intent;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureRunner;
import io.quorate.statemachine.node.ModelEvacuation;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Takes the place of {@code ProcedureWorker}: it steps a real {@link ProcedureRunner}, and is its store, clock and network. */
final class ModelWorker extends ModelCaller
        implements ProcedureRunner.Store, ProcedureRunner.Time, ProcedureRunner.Procedures {
    final Term term;
    boolean hasStopped;

    private final ModelOperations cluster;
    private final Operation operation;
    private final ProcedureRunner runner;
    /** What the node's own replica shows. */
    private Intent replica;

    private boolean woken;
    private boolean mustInterrupt;

    ModelWorker(HandOverSimulation simulation, ModelOperations cluster, Operation operation, Term term) {
        super(simulation, operation.task);
        this.cluster = cluster;
        this.operation = operation;
        this.term = term;
        this.replica = operation.intent;
        this.runner = new ProcedureRunner("n1", this, this, this);
    }

    void step() {
        woken = false;
        mustInterrupt = false;
        OptionalLong pause = OptionalLong.empty();
        try {
            pause = term.crashed || isDeposed() ? pause : runner.step();
        } catch (CrashError e) {
            simulation.outcomes.add("crashed");
            cluster.replaceLeader(term, true);
        } finally {
            Thread.interrupted();
        }
        if (pause.isPresent()) {
            simulation.after(woken ? 0 : (int) (pause.getAsLong() / ModelWorld.TICK_NANOS), this::step);
        } else {
            hasStopped = true;
            simulation.after(5, cluster::adopt);
        }
    }

    void wake() {
        woken = true;
        mustInterrupt = true;
    }

    private boolean isDeposed() {
        return world.nowNanos >= term.knowsAtNanos;
    }

    private void checkRunner() {
        if (isDeposed()) {
            throw new AdminException("DEPOSED", "this node no longer runs the operation");
        }
    }

    @Override
    public <R> R send(Call<R> call) {
        if (Thread.currentThread().isInterrupted()) {
            throw new AdminException("INTERRUPTED", "interrupted before " + call);
        }
        if (call.changes()) {
            checkRunner();
        }
        return super.send(new Call<>(call.name(), call.cluster(), call.shard(), call.changes(), () -> {
            R reply = call.effect().get();
            operation.changed |= call.changesCluster();
            return reply;
        }));
    }

    @Override
    void checkAwake(Call<?> call) {
        if (term.crashed) {
            deliverLate(call);
            throw new CrashError();
        }
        if (mustInterrupt && !call.name().equals(Call.INTENT)) {
            mustInterrupt = false;
            deliverLate(call);
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "interrupted during " + call);
        }
    }

    @Override
    void depose() {
        cluster.replaceLeader(term, false);
    }

    @Override
    void overtake() {
        depose();
        abort();
        if (!world.oneIn(3)) {
            operation.then = () -> cluster.submit(task, false);
        }
    }

    @Override
    void abort() {
        cluster.abort(operation);
    }

    @Override
    public Intent peek() {
        checkRunner();
        replica = term.canWrite ? operation.intent : replica;
        return replica;
    }

    @Override
    public Intent update(UnaryOperator<Intent> change) {
        checkRunner();
        if (!term.canWrite) {
            throw new AdminException("METADATA_UNAVAILABLE", "no majority confirms this leader");
        }
        Intent before = operation.intent;
        Intent after = change.apply(before);
        boolean changes = !after.equals(before);
        // An interrupt does not reach the store, and is kept for the next call.
        mustInterrupt |= Thread.interrupted();
        send(new Call<>(Call.INTENT, task.cluster(), ShardId.METADATA, changes, () -> {
            if (changes) {
                cluster.replace(operation, this, before, after);
            }
            return after;
        }));
        replica = after;
        return after;
    }

    @Override
    public long nanos() {
        return world.nowNanos;
    }

    @Override
    public long millis() {
        return world.nowNanos / 1_000_000;
    }

    @Override
    public Procedure<Result> open(Intent intent, Consumer<String> progress) {
        if (task.evacuates()) {
            ModelMembers members = new ModelMembers(this, task.cluster(), cluster::isLocked);
            return new ModelEvacuation(ModelTask.LEAVING, members, runner.memoOf(intent));
        }
        Procedure<Result> steps = task.open(this, intent.request());
        return new Procedure<>() {
            @Override
            public NextStep<Result> next(long nowNanos) {
                return observe(steps.next(nowNanos));
            }

            @Override
            public NextStep<Result> nextOfAbort(long nowNanos) {
                return observe(steps.nextOfAbort(nowNanos));
            }
        };
    }

    private NextStep<Result> observe(NextStep<Result> step) {
        if (step instanceof NextStep.Act<Result> act) {
            noteProgress(act.progress());
        }
        return step;
    }

    @Override
    public boolean mayHaveChanged() {
        return mayHaveChanged;
    }

    @Override
    public void release() {}
}
