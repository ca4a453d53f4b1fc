package io.quorate.failover.procedure;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The runner in virtual time, with a procedure that counts to three and cannot be undone from two on. */
class ProcedureRunnerTest {
    private static final Result COUNTED = new Result("counted", List.of(), Optional.empty(), List.of());

    private static final class World
            implements ProcedureRunner.Store, ProcedureRunner.Time, ProcedureRunner.Procedures {
        Intent intent;
        long now;
        int count;
        boolean changed;
        Optional<String> error = Optional.empty();
        BooleanSupplier losesRequest = () -> false;
        BooleanSupplier losesReply = () -> false;

        World(boolean abort) {
            Submission request = Submission.of("split", AdminOperation.EMPTY, abort, Duration.ofSeconds(30), true);
            intent = Intent.of(1, request, "s", List.of(), 0);
        }

        ProcedureRunner runner(String node) {
            return new ProcedureRunner(node, this, this, this);
        }

        boolean step(ProcedureRunner runner) {
            OptionalLong pause = runner.step();
            now += pause.orElse(0) + 1_000_000;
            return pause.isPresent();
        }

        ProcedureRunner runUntil(ProcedureRunner runner, BooleanSupplier stop) {
            int steps = 0;
            while (!stop.getAsBoolean() && step(runner)) {
                assertThat(++steps).as("steps").isLessThan(10_000);
            }
            return runner;
        }

        OperationStatus finish(ProcedureRunner runner) {
            runUntil(runner, () -> false);
            return intent.status();
        }

        @Override
        public Intent peek() {
            return intent;
        }

        @Override
        public Intent update(UnaryOperator<Intent> change) {
            if (losesRequest.getAsBoolean()) {
                throw new AdminException("NOT_LEADER", "no leader");
            }
            intent = change.apply(intent);
            if (losesReply.getAsBoolean()) {
                throw new AdminException("METADATA_UNAVAILABLE", "no reply");
            }
            return intent;
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long millis() {
            return now / 1_000_000;
        }

        private NextStep<Result> set(int next) {
            if (error.isPresent()) {
                throw new AdminException(error.get(), "planned");
            }
            return new NextStep.Act<>("to " + next, () -> {
                count = next;
                changed = true;
            });
        }

        @Override
        public Procedure<Result> open(Intent opened, Consumer<String> progress) {
            return new Procedure<>() {
                @Override
                public NextStep<Result> next(long nowNanos) {
                    return count == 3 ? new NextStep.Done<>(COUNTED) : set(count + 1);
                }

                @Override
                public NextStep<Result> nextOfAbort(long nowNanos) {
                    if (count >= 2) {
                        throw new AdminException("REFUSED", "too late");
                    }
                    return count == 0 ? new NextStep.Undone<>("undone") : set(0);
                }
            };
        }

        @Override
        public boolean mayHaveChanged() {
            return changed;
        }

        @Override
        public void release() {}
    }

    private final World world = new World(false);

    private ProcedureRunner at(int count) {
        return world.runUntil(world.runner("n1"), () -> world.count == count);
    }

    @Test
    void anOperationOutlastsAClusterOfWhichNoNodeAnswers() {
        ProcedureRunner runner = at(2);
        world.error = Optional.of("NO_NODE");
        world.runUntil(runner, () -> world.intent.status().problem().isPresent());
        world.error = Optional.empty();

        assertThat(world.finish(runner).result()).contains(COUNTED);
    }

    @Test
    void aSuccessorContinuesAndTheDeposedRunnerNeitherActsNorRecords() {
        ProcedureRunner deposed = at(1);
        ProcedureRunner successor = world.runner("n2");
        world.step(successor);
        Intent adopted = world.intent;

        world.finish(deposed);
        assertThat(world.intent).isEqualTo(adopted);
        assertThat(world.count).isEqualTo(1);

        OperationStatus end = world.finish(successor);
        assertThat(end.progress()).containsExactly("to 1", "node n2 continues the operation", "to 2", "to 3");
        assertThat(end.result()).contains(COUNTED);
        assertThat(end.node()).contains("n2");
    }

    @Test
    void anAbortUndoesItBeforeThePointOfNoReturn() {
        ProcedureRunner runner = at(1);
        world.intent = world.intent.aborting(0);

        assertThat(world.finish(runner).state()).isEqualTo(State.ABORTED);
        assertThat(world.count).isZero();
    }

    @Test
    void aRefusedAbortLetsItFinish() {
        ProcedureRunner runner = at(2);
        world.intent = world.intent.aborting(0);

        OperationStatus end = world.finish(runner);
        assertThat(end.state()).isEqualTo(State.DONE);
        assertThat(end.abortRefusal()).contains(new Failure("REFUSED", "too late", false));
    }

    @Test
    void anIntentThatOnlyAbortsNeverRunsForward() {
        World late = new World(true);
        late.count = 2;

        assertThat(late.finish(late.runner("n1")).state()).isEqualTo(State.FAILED);
        assertThat(late.count).isEqualTo(2);
    }

    @Test
    void aFailureDoesNotSwallowAnAbortThatArrivedMeanwhile() {
        ProcedureRunner runner = at(1);
        world.error = Optional.of("FAILED");
        world.step(runner);
        world.error = Optional.empty();
        world.intent = world.intent.aborting(0);

        assertThat(world.finish(runner).state()).isEqualTo(State.ABORTED);
    }

    @Test
    void anOperationThatHasChangedNothingGivesUpWhenItsCallerDoes() {
        world.error = Optional.of("NO_LEADER");

        OperationStatus end = world.finish(world.runner("n1"));
        assertThat(end.state()).isEqualTo(State.FAILED);
        assertThat(end.problem()).contains(new Failure("NO_LEADER", "planned", false));
    }

    @Test
    void aPassingErrorAfterAChangeIsReportedAndOutlasted() {
        ProcedureRunner runner = at(1);
        world.error = Optional.of("NO_LEADER");
        world.runUntil(runner, () -> world.intent.status().problem().isPresent());
        assertThat(world.intent.status().state()).isEqualTo(State.RUNNING);

        world.error = Optional.empty();
        world.runUntil(runner, () -> world.count == 3);
        assertThat(world.intent.status().problem()).isEmpty();
        assertThat(world.finish(runner).state()).isEqualTo(State.DONE);
    }

    @Test
    void retriesAreBounded() {
        ProcedureRunner runner = at(1);
        world.error = Optional.of("NO_LEADER");

        assertThat(world.finish(runner).problem()).contains(new Failure("NO_LEADER", "planned", true));
        assertThat(world.intent.status().state()).isEqualTo(State.FAILED);
    }

    @Test
    void withoutTheMetadataItGoesOnBrieflyAndRecordsTheEndLater() {
        ProcedureRunner runner = at(1);
        world.losesRequest = () -> true;
        world.runUntil(runner, () -> world.count == 2);
        assertThat(world.count).isEqualTo(2);

        world.now += Duration.ofMinutes(2).toNanos();
        world.runUntil(runner, () -> world.now > Duration.ofMinutes(5).toNanos());
        assertThat(world.count).isEqualTo(2);

        world.losesRequest = () -> false;
        assertThat(world.finish(runner).state()).isEqualTo(State.DONE);
    }

    @Test
    void theRecordedEndIsTrueWhateverIsLostAndWhenEverItIsAbortedOrAdopted() {
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            World lossy = new World(false);
            lossy.losesRequest = () -> random.nextInt(6) == 0;
            lossy.losesReply = () -> random.nextInt(6) == 0;
            ProcedureRunner runner = lossy.runner("n1");
            for (int step = 0; step < 12; step++) {
                lossy.step(runner);
                runner = random.nextInt(8) == 0 ? lossy.runner("n2") : runner;
                lossy.intent = random.nextInt(12) == 0 ? lossy.intent.aborting(0) : lossy.intent;
            }
            State end = lossy.finish(runner).state();
            assertThat(end + " at " + lossy.count).as("seed %d", seed).isIn("done at 3", "aborted at 0");
        }
    }
}
