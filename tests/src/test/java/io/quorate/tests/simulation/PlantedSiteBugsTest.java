package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case plants a bug in what decides between sites, and expects their simulation to report the rule that it breaks. */
@Tag("chaos")
class PlantedSiteBugsTest {
    private static final PatchedTestRun SIMULATION =
            new PatchedTestRun("failover/operations", "io.quorate.failover.operations.handover.SiteSimulationTest");

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            statemachine.node.lineage.core.PrimaryFacts # new Fact.StripedFiles(hasFiles) # new Fact.StripedFiles(false) # NO_SILENT_LOSS
            statemachine.node.lineage.core.FamilyMember # family.isDetached(side()) ? next.withCopy(promoted) # false ? next.withCopy(promoted) # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.FamilyMember # withPresence(withRecovery(family, nowMillis), # withPresence(family, # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.Neighbors # .or(this::inheritedFence) # .or(Optional::empty) # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.Claims # return split.promotion().map(history -> new Claim(stored, history, stored.stamp())); # return Optional.of(new Claim(stored, stored.history(), 1L << 52)); # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.Neighbors # return SideState.UNLEASED; # ; # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.SideState # BYPASSED(Right.NONE # BYPASSED(Right.PROMOTE_ITSELF # ONE_WRITABLE_SIDE
            statemachine.node.lineage.core.LocalLog # answer.namesake() # false # HEALTHY_MEANS_HEALTHY
            statemachine.node.lineage.FamilyFindings # declared.unfedStandbys(receivers).stream() # Stream.<Link>empty() # HEALTHY_MEANS_HEALTHY
            statemachine.node.lineage.core.Claims # .or(() -> winnerWithinHalf(claims)) # .or(Optional::empty) # ONE_WRITABLE_SIDE
            failover.operations.rejoin.RemovalGate # former.banPromotion(); # ; # LAST_COPY_IS_KEPT
            failover.operations.rejoin.RemovalGate # if (answer.proven()) # if (true) # LAST_COPY_IS_KEPT
            statemachine.node.ops.StandbyLapses # promotion.stream()) # Stream.<NextAction>empty()) # THERE_IS_A_WAY_ON
            """)
    void aBugIsCaught(String className, String before, String after, String rule) throws Exception {
        String module = className.startsWith("failover.") ? "failover/operations" : "state-machine/node";
        Patch bug = Patch.ofMain(module, "io.quorate." + className, before, after);

        assertThat(SIMULATION.failureOf("theRulesHoldForAnOperatorWhoFollowsTheStatus", bug, directory))
                .contains(rule);
    }
}
