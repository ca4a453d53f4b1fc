package io.quorate.failover.operations.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Inheritance;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** What only a runner does to a switchover: it interrupts a step, and makes new attempts without an operator. */
class UnattendedSwitchoverTest implements ModelPort.Network {
    private static final ShardId ORDERS = HandOverSimulation.ORDERS;

    private final ModelWorld world = new ModelWorld(0);
    private final ModelShard primary;
    private boolean interruptsDemotion;

    UnattendedSwitchoverTest() {
        world.home.hasTickets = false;
        primary = world.home.create(ORDERS, false);
        new SafetyRules(world, ORDERS, "mz").write();
        world.attachStandby(ORDERS);
    }

    @Override
    public <R> R send(ModelPort.Call<R> call) {
        if (interruptsDemotion && call.name().equals(LogOps.DEMOTE.name())) {
            interruptsDemotion = false;
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "the demotion is under way");
        }
        return call.effect().get();
    }

    private Procedure<HandOverReport> attempt(long mark) {
        return new StandbySwitchover(
                        new ModelPort(world, world.home, this),
                        new ModelPort(world, world.remote, this),
                        ORDERS,
                        line -> {})
                .procedure(
                        new StandbySwitchover.Request(ModelWorld.STANDBY, List.of(), true, Duration.ofSeconds(5)),
                        mark);
    }

    private void runUntil(Procedure<HandOverReport> procedure, BooleanSupplier stop) {
        for (int steps = 0; !stop.getAsBoolean(); steps++) {
            assertThat(steps).isLessThan(1000);
            world.tick(true);
            if (procedure.next(world.nowNanos) instanceof NextStep.Act<HandOverReport> act) {
                act.change().run();
            }
        }
    }

    private boolean isAt(Stage stage) {
        return world.home.plans.containsKey(ORDERS)
                && world.home.plans.get(ORDERS).stage() == stage;
    }

    @Test
    void anInterruptDoesNotLeaveADemotionUnderWay() {
        interruptsDemotion = true;

        runUntil(attempt(1), Thread::interrupted);

        assertThat(primary.isWritable()).isFalse();
    }

    @Test
    void aNewAttemptDoesNotOverrideAnOperatorsPromotion() {
        runUntil(attempt(1), () -> isAt(Stage.COMMITTED));
        primary.promote(Inheritance.NOTHING);

        assertThatThrownBy(() -> runUntil(attempt(1), () -> isAt(Stage.DONE)))
                .hasMessageContaining("was promoted again");
        assertThat(primary.isWritable()).isTrue();

        runUntil(attempt(2), () -> isAt(Stage.DONE));
        assertThat(world.remote.get(ORDERS).isWritable()).isTrue();
    }
}
