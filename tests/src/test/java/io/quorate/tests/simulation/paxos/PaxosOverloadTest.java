package io.quorate.tests.simulation.paxos;

import static io.quorate.tests.simulation.paxos.PlantedBug.ofCore;

import io.quorate.paxos.core.PaxosReplica;
import io.quorate.tests.simulation.PatchedBuild;
import io.quorate.tests.simulation.PatchedBuild.Patch;
import io.quorate.tests.simulation.SeedRuns;
import io.quorate.tests.simulation.paxos.OverloadedRestart.Rule;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PaxosOverloadTest {
    private static final int SEEDS = 10;
    private static final Patch NO_EXTRA_TIME =
            ofCore("Context", "millis + loads.extraMillis(", "millis + 0 * loads.extraMillis(");
    private static final Patch FIXED_SILENCE =
            ofCore("PeerLiveness", "load.allowedSilenceMillis(timeoutMillis, link.load)", "timeoutMillis");
    private static final Patch EVERY_BREAK_COUNTS = ofCore("PeerLiveness", "link.reachable && !repeats", "false");
    private static final Patch NO_WAIT_FOR_RIVALS = ofCore("Canvass", "context.loads.own().queueMillis()", "0");

    enum Bug {
        /** A node ignores the load of its peers, and only slows its replicas' clock to a quarter while its own tick waits. */
        ONLY_A_SLOWER_CLOCK(
                Rule.RECOVERS,
                NO_EXTRA_TIME,
                FIXED_SILENCE,
                EVERY_BREAK_COUNTS,
                NO_WAIT_FOR_RIVALS,
                ofCore("TickQueue", "|| now - ranAt < lastWaitMillis", ""),
                ofNode("private long replicaTime() { return simulator.now();", """
                        private boolean tickWaits;
                        private long skippedMillis;
                        private long lastMillis = Long.MIN_VALUE;
                        private long replicaTime() {
                            return lastMillis = Math.max(lastMillis, simulator.now() - skippedMillis);"""),
                ofNode("if (ticks.offer(now, Slowdown.of(processor.slowdown()))) {", """
                        tickWaits = !ticks.offer(now, Slowdown.NONE);
                        skippedMillis += tickWaits ? settings.tickMillis() * 3 / 4 : 0;
                        if (!tickWaits) {""")),
        LATE_PINGS_TAKEN_FOR_A_FAILURE(Rule.RECOVERS, FIXED_SILENCE),
        DROPPED_CONNECTION_TAKEN_FOR_A_FAILURE(Rule.RECOVERS, EVERY_BREAK_COUNTS),
        SLOW_REQUESTS_REPEATED(
                Rule.FEW_MESSAGES,
                ofCore(
                        "Context",
                        "return millis + loads",
                        "return millis < settings.paceMillis() ? millis : millis + loads")),
        STARVED_LEADER_KEPT(Rule.STARVED_REPLACED, ofCore("Roles", "replaceIfLeader(peer);", "")),
        SHORTAGE_NEVER_FORGOTTEN(
                Rule.FAST_FAILOVER,
                ofCore("PeerLiveness", "link.load = ping.load();", "link.load = link.load.max(ping.load());"));

        final Rule breaks;
        final List<Patch> patches;

        Bug(Rule breaks, Patch... patches) {
            this.breaks = breaks;
            this.patches = List.of(patches);
        }

        private static Patch ofNode(String before, String after) {
            return Patch.ofTest(BusyNode.class.getName(), before, after);
        }
    }

    @Test
    void slowNodesElectAboutOnceAndFastOnesReplaceALeaderOnTime() {
        new SeedRuns(
                        "PaxosOverloadTest#slowNodesElectAboutOnceAndFastOnesReplaceALeaderOnTime",
                        new OverloadedRestart())
                .run(SEEDS);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void someSeedBreaksTheExpectedRuleAndPassesWithoutTheBug(Bug bug, @TempDir Path directory) throws Exception {
        SeedRuns.assertFindsBug(
                PatchedBuild.load(OverloadedRestart.class, List.of(PaxosReplica.class), bug.patches, directory),
                new OverloadedRestart(),
                bug.breaks,
                SEEDS);
    }
}
