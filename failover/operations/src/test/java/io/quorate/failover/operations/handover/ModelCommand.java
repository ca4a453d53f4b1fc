package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelPort.Call;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminException;

/** A command that runs a procedure in its own process. The operator repeats it if it crashes or fails. */
final class ModelCommand extends ModelCaller {
    private final Procedure<HandOverReport> procedure;
    private final int failuresLeft;
    private boolean aborts;
    private boolean beginsAgain;
    private boolean repeated;
    private boolean acting;

    ModelCommand(HandOverSimulation simulation, ModelTask task, boolean aborts, int failuresLeft) {
        super(simulation, task);
        this.aborts = aborts;
        this.failuresLeft = failuresLeft;
        this.procedure = task.open(this);
    }

    void stepAfter(int delayTicks) {
        simulation.after(delayTicks, this::step);
    }

    private void step() {
        boolean aborting = aborts;
        try {
            acting = false;
            NextStep<HandOverReport> step =
                    aborting ? procedure.nextOfAbort(world.nowNanos) : procedure.next(world.nowNanos);
            if (step instanceof NextStep.Act<HandOverReport> act) {
                acting = true;
                noteProgress(act.progress());
                act.change().run();
                stepAfter(0);
            } else if (step instanceof NextStep.Wait<HandOverReport> wait) {
                stepAfter(wait.nanos() == 0 ? -1 : (int) (wait.nanos() / ModelWorld.TICK_NANOS));
            } else {
                log(step);
                end(step.getClass().getSimpleName());
            }
        } catch (CrashError e) {
            end("crashed");
            repeat(aborts, failuresLeft);
        } catch (AdminException e) {
            log(e);
            end(e.error());
            if (failuresLeft > 0) { // An abort that is refused has come too late, so the operation goes on.
                repeat(aborts && !(aborting && e.error().equals("REFUSED")), failuresLeft - 1);
            }
        }
    }

    private void end(String outcome) {
        simulation.outcomes.add(outcome);
        if (beginsAgain) {
            new ModelCommand(simulation, task, false, 1).stepAfter(0);
        }
    }

    private void repeat(boolean abort, int failures) {
        if (!repeated) {
            repeated = true;
            new ModelCommand(simulation, task, abort, failures).stepAfter(world.random.nextInt(10));
        }
    }

    @Override
    public <R> R send(Call<R> call) {
        if (call.changes() && !acting) {
            throw new AssertionError("a procedure changes the cluster while it decides: " + call);
        }
        return super.send(call);
    }

    @Override
    void depose() {
        repeat(aborts, failuresLeft);
    }

    @Override
    void overtake() {
        ModelCommand other = new ModelCommand(simulation, task, true, 1);
        other.beginsAgain = !world.oneIn(3);
        other.stepAfter(0);
    }

    @Override
    void abort() {
        aborts = true;
    }
}
