package io.quorate.tests.simulation.swim;

import io.quorate.gossip.swim.SwimCore;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.SeedRuns;
import io.quorate.tests.simulation.Simulator;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The random runs, unchanged, must find each planted bug. */
@Tag("integration")
class PlantedSwimBugsTest {
    private static final int MAX_SEEDS = 1_000;

    enum Bug {
        STALE_CLAIM_REVIVES_THE_DEAD(
                SwimRule.CLAIMS_ONLY_GROW,
                "MemberTable",
                "known.isEmpty() || claim.overrides(known.get());",
                "known.isEmpty() || claim.overrides(known.get()) || claim.isLive() && !known.get().isLive();"),
        RUMOR_OF_DEATH_IS_BELIEVED(
                SwimRule.DEATH_FOLLOWS_SUSPICION,
                "MemberTable",
                "hearsay ? rumor.member().withState(MemberState.SUSPECT) : rumor.member();",
                "rumor.member();"),
        REFUTATION_KEEPS_THE_NUMBER(SwimRule.ALL_AGREE, "Refuter", "claim.incarnation() + 1", "claim.incarnation()"),
        ANY_MEMBER_AT_THE_ADDRESS_ANSWERS(
                SwimRule.ALL_AGREE,
                "SwimCore",
                "state.count(MembershipCounter.MISADDRESSED);",
                "if (message.kind() == Kind.PING && !isSelf(sender)) { answer(message); }");

        private final SwimRule breaks;
        private final Patch patch;

        Bug(SwimRule breaks, String className, String before, String after) {
            this.breaks = breaks;
            this.patch = Patch.ofMain("gossip", SwimCore.class.getPackageName() + "." + className, before, after);
        }
    }

    @ParameterizedTest
    @EnumSource
    void someSeedBreaksTheExpectedRuleAndPassesWithoutTheBug(Bug bug, @TempDir Path directory) throws Exception {
        Consumer<Simulator> withBug =
                PatchedBuild.load(RandomSwimRun.class, List.of(SwimCore.class), List.of(bug.patch), directory);
        SeedRuns.assertFindsBug(withBug, new RandomSwimRun(), bug.breaks, MAX_SEEDS);
    }
}
