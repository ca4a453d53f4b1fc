package io.quorate.tests.simulation.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.core.PaxosReplica;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.SeedRuns;
import io.quorate.tests.simulation.Simulator;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The random runs, unchanged, must find each planted bug. */
class PlantedPaxosBugsTest {
    /** Any change of the core shifts what a seed does, so this is far more than a bug usually needs. */
    private static final int MAX_SEEDS = 2_000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void someSeedBreaksTheExpectedRuleAndPassesWithoutTheBug(PlantedBug bug) throws Exception {
        Consumer<Simulator> withBug = randomRun(bug.patches, directory.resolve("with"));
        OptionalLong seed = LongStream.range(0, MAX_SEEDS)
                .filter(candidate -> SeedRuns.failureOf(withBug, new Simulator(candidate))
                        .filter(failure -> failure instanceof RuleViolation broken
                                && broken.rule().equals(bug.breaks.name()))
                        .isPresent())
                .findFirst();
        assertThat(seed).as("a seed that breaks " + bug.breaks).isPresent();
        System.out.println(bug + " breaks " + bug.breaks + " with seed " + seed.getAsLong());

        List<Patch> preparation = bug.patches.subList(1, bug.patches.size());
        Consumer<Simulator> withoutBug =
                preparation.isEmpty() ? new RandomPaxosRun() : randomRun(preparation, directory.resolve("without"));
        assertThat(SeedRuns.failureOf(withoutBug, new Simulator(seed.getAsLong())))
                .as("the failure of seed " + seed.getAsLong() + " without the bug")
                .isEmpty();
    }

    @Test
    void everyRuleHasABugThatBreaksIt() {
        assertThat(Arrays.stream(PlantedBug.values()).map(bug -> bug.breaks)).contains(PaxosRule.values());
    }

    @Test
    void aPatchThatNoLongerAppliesIsNamed() {
        List<Patch> stale = List.of(PlantedBug.ofCore("Acceptor", "noSuchMethod();", ""));
        assertThatThrownBy(() -> randomRun(stale, directory))
                .hasMessageContaining("the patch no longer applies: Acceptor.java has 'noSuchMethod();' 0 times");
    }

    private static Consumer<Simulator> randomRun(List<Patch> patches, Path directory) throws Exception {
        return PatchedBuild.load(RandomPaxosRun.class, List.of(PaxosReplica.class), patches, directory);
    }
}
