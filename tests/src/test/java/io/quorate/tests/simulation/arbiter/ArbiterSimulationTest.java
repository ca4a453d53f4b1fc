package io.quorate.tests.simulation.arbiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.shard.LeaseGate;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.SeedRuns;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.arbiter.ArbiterRun.Guarantee;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ArbiterSimulationTest {
    private static final SeedRuns RUNS =
            new SeedRuns("ArbiterSimulationTest#thereAreNeverTwoWritableSides", new ArbiterRun());

    /** Each is a change of one line. */
    enum Mistake {
        NO_MARGIN_FOR_DRIFT(core("TakeoverCore", "LeaseTiming.WAIT_NANOS", "LeaseTiming.LEASE_NANOS")),
        A_LOST_RECORD_GRANTS_LEASES(core("Vote", "this == OPEN || this == RELEASED", "this != CLAIMED")),
        A_LOST_RECORD_FREES_THE_PRIMARY(
                core("Vote", "return this == RELEASED", "return this == RELEASED || this == MISSING")),
        A_HEARTBEAT_REOPENS_THE_VOTE(core(
                "ArbiterRecord",
                "vote == Vote.OPEN ? new ArbiterRecord(vote,",
                "vote != Vote.RELEASED ? new ArbiterRecord(Vote.OPEN,")),
        A_CLAIM_BEFORE_THE_PRIMARY_IS_GUARDED(core("ArbiterRecord", "&& beats > 0", "")),
        A_RELEASE_UNDOES_A_CLAIM(
                core("ArbiterRecord", "vote == Vote.OPEN ? with(Vote.RELEASED) : this", "with(Vote.RELEASED)")),
        A_PROMOTION_SKIPS_THE_WAIT(
                core("GuardStage", "REVOKING(Restriction.NO_PROMOTION", "REVOKING(Restriction.NONE")),
        NO_CHECK_AT_THE_ACKNOWLEDGEMENT(Patch.ofMain(
                "state-machine/shard", LeaseGate.class.getName(), "return isFenced() &&", "return false &&")),
        DIRECT_HEARTBEATS_ARE_IGNORED(
                core("TakeoverCore", "direct = beat; restartSilence(now);", ""), Guarantee.PRIMARY_KEEPS_SERVING),
        THE_ARBITERS_HEARTBEATS_ARE_IGNORED(
                core("TakeoverCore", "record.beats() != seen.beats()", "false"), Guarantee.PRIMARY_KEEPS_SERVING),
        SILENCE_DOES_NOT_ADD_UP(core("TakeoverCore", "silenceNanos +=", "silenceNanos ="), Guarantee.PROMOTION_IN_TIME);

        private final Patch patch;
        private final Guarantee breaks;

        Mistake(Patch patch) {
            this(patch, Guarantee.ONE_WRITABLE_SIDE);
        }

        Mistake(Patch patch, Guarantee breaks) {
            this.patch = patch;
            this.breaks = breaks;
        }

        private static Patch core(String name, String before, String after) {
            return Patch.ofMain("failover", "io.quorate.failover.arbiter.core." + name, before, after);
        }
    }

    @Test
    void thereAreNeverTwoWritableSides() {
        RUNS.run(1_000, ArbiterRun.Reached.values());
    }

    @Test
    @Tag("chaos")
    void manyMoreSeedsPass() {
        System.out.println(RUNS.run(50_000, ArbiterRun.Reached.values()));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void theSameSeedsFindEachPlantedBug(Mistake mistake, @TempDir Path directory) throws Exception {
        Consumer<Simulator> patched = PatchedBuild.load(
                ArbiterRun.class, List.of(Vote.class, LeaseGate.class), List.of(mistake.patch), directory);

        assertThat(LongStream.range(0, 1_000)
                        .mapToObj(seed -> SeedRuns.failureOf(patched, new Simulator(seed)))
                        .flatMap(Optional::stream)
                        .filter(failure -> failure instanceof RuleViolation broken
                                && broken.rule().equals(mistake.breaks.name()))
                        .findFirst())
                .as("a seed that breaks " + mistake.breaks)
                .isPresent();
    }
}
