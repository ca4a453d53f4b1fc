package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.HandOverSimulation.Fault;
import io.quorate.failover.operations.handover.ModelPort.Call;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** A process that runs a procedure. Each of its calls meets the simulation's next fault. */
abstract class ModelCaller implements ModelPort.Network {
    /** Ends the process. It is an error, so that no code under test handles it. */
    static final class CrashError extends Error {
        private static final long serialVersionUID = 1;

        CrashError() {
            super(null, null, false, false);
        }
    }

    final HandOverSimulation simulation;
    final ModelWorld world;
    final ModelTask task;
    /** Whether it has sent a change that was not refused. */
    boolean mayHaveChanged;

    private final int number;

    ModelCaller(HandOverSimulation simulation, ModelTask task) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.task = task;
        this.number = ++simulation.callers;
    }

    /** Lets another process continue the operation, while this one goes on. */
    abstract void depose();

    /** Lets another process abort the operation, and perhaps begin it again. */
    abstract void overtake();

    abstract void abort();

    /** Throws if the process was killed or interrupted while this call was under way. Only a node's runner can be. */
    void checkAwake(Call<?> call) {}

    void log(Object what) {
        simulation.log(number, what);
    }

    void noteProgress(String line) {
        if (line.startsWith("sending") && simulation.takeAbortInPause()) {
            abort();
        }
        simulation.familyOf(task.shard()).hasArbiter &= !line.equals(StandbySwitchover.ARBITER_STAYS_BEHIND);
    }

    @Override
    public <R> R send(Call<R> call) {
        Fault fault = simulation.nextFault();
        if (fault != Fault.NONE) {
            log(fault);
        }
        switch (fault) {
            case CRASH_AFTER, REPLY_LOST -> deliverUnanswered(call);
            case CRASH_IN_FLIGHT, DELAYED -> deliverLate(call);
            case REPEATED -> {
                deliverUnanswered(call);
                simulation.pass(world.random.nextInt(5));
            }
            case DEPOSED -> {
                depose();
                simulation.pass(simulation.delay());
            }
            case OVERTAKEN -> {
                overtake();
                simulation.pass(simulation.delay());
            }
            case ABORTED -> abort();
            case METADATA_DOWN ->
                task.cluster().downUntilNanos = world.nowNanos + simulation.delay() * ModelWorld.TICK_NANOS;
            default -> {}
        }
        switch (fault) {
            case CRASH_BEFORE, CRASH_AFTER, CRASH_IN_FLIGHT -> throw new CrashError();
            case REQUEST_LOST, REPLY_LOST, DELAYED -> {
                mayHaveChanged |= call.changesCluster();
                throw new AdminException("NO_ANSWER", "no answer to " + call);
            }
            default -> checkAwake(call);
        }
        if (call.shard().equals(ShardId.METADATA) && world.nowNanos < call.cluster().downUntilNanos) {
            simulation.pass(10);
            throw new AdminException("METADATA_UNAVAILABLE", "the metadata has no leader");
        }
        return deliver(call);
    }

    void deliverLate(Call<?> call) {
        mayHaveChanged |= call.changesCluster();
        simulation.after(simulation.delay(), () -> deliverUnanswered(call));
    }

    private void deliverUnanswered(Call<?> call) {
        try {
            deliver(call);
        } catch (AdminException unheard) {
            log(unheard);
        }
    }

    private Optional<HandOverPlan> storedPlan() {
        return Optional.ofNullable(task.cluster().plans.get(task.shard()));
    }

    private <R> R deliver(Call<R> call) {
        if (!call.changesCluster()) {
            return call.effect().get();
        }
        log(call);
        Optional<HandOverPlan> before = storedPlan();
        R reply = call.effect().get();
        mayHaveChanged = true;
        // An operator who abandons a committed switchover is told that its arbiter may be gone.
        if (before.filter(plan -> plan.stage() == Stage.COMMITTED).isPresent()
                && storedPlan().isEmpty()) {
            simulation.familyOf(task.shard()).hasArbiter = false;
        }
        simulation.checkAlways();
        return reply;
    }
}
