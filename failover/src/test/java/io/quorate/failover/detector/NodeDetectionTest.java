package io.quorate.failover.detector;

import static io.quorate.failover.detector.VirtualObservers.peer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.detector.VirtualObservers.Machine;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeDetectionTest {
    private static final String HEALTHY = "HEALTHY NONE";

    private final VirtualObservers cluster = new VirtualObservers(3);
    private final Machine n1 = cluster.node(1);
    private final Machine n2 = cluster.node(2);
    private final Machine n3 = cluster.node(3);

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 200, 300, 400})
    void aKilledNodeFailsWithinTwoSecondsAndRecoversSlowly(int phase) {
        cluster.run(phase);
        n3.killed = true;
        cluster.run(2000);
        assertThat(List.of(n1.sees(3), n2.sees(3))).containsOnly("FAILED REFUSED");
        assertThat(n1.seesReplica(3)).isEqualTo("FAILED NODE");

        n3.killed = false;
        cluster.run(3000);
        assertThat(n1.sees(3)).isEqualTo("FAILED RECOVERING");
        cluster.run(3000);
        assertThat(n1.history(3)).containsExactly(Health.FAILED, Health.HEALTHY);
    }

    @Test
    void tenMinutesWithPausesOfHalfASecondChangeNoState() {
        Random random = new Random(1);
        for (long millis = 0; millis < 600_000; ) {
            Machine victim = cluster.node(1 + random.nextInt(3));
            long gap = 50L * (1 + random.nextInt(40));
            victim.paused = true;
            cluster.run(500);
            victim.paused = false;
            cluster.run(gap);
            millis += 500 + gap;
        }
        assertThat(cluster.events()).isEmpty();
        assertThat(n1.sees(3)).isEqualTo(HEALTHY);
    }

    @Test
    void aPausedObserverFailsButBlamesNoOtherNode() {
        long before = n1.report().nowMillis();
        n1.paused = true;
        cluster.run(3000);
        assertThat(n2.sees(1)).isEqualTo("FAILED SILENT");
        cluster.run(30_000);
        n1.paused = false;
        n3.paused = true;
        cluster.run(3000);
        assertThat(n1.report().trustsTimers()).isFalse();
        assertThat(n1.report().nowMillis() - before).isLessThan(4000);
        assertThat(n1.events).isEmpty();

        cluster.run(2000);
        assertThat(n1.sees(3)).isEqualTo("FAILED SILENT");
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void aClockJumpNeitherFailsANodeNorAgesAFailure(long jump) {
        n3.killed = true;
        cluster.run(3000);
        n1.events.clear();
        n1.clockOffset = jump;
        cluster.run(500);
        assertThat(n1.report().trustsTimers()).isFalse();
        cluster.run(5000);

        HealthReport report = n1.report();
        assertThat(report.trustsTimers()).isTrue();
        assertThat(report.timeIn(report.node(peer(3)).orElseThrow().health()).toSeconds())
                .isBetween(6L, 8L);
        assertThat(n1.events).isEmpty();
    }

    @Test
    void aNodeThatAnswersOthersIsOnlyDegraded() {
        n1.unreachable.add(peer(3));
        n3.unreachable.add(peer(1));
        cluster.run(30_000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED PARTITIONED");
        assertThat(n1.history(3)).containsExactly(Health.DEGRADED);
        assertThat(n2.events).isEmpty();
    }

    @Test
    void aOneWayPartitionDegradesInEitherDirection() {
        n1.unreachable.add(peer(3));
        n2.unreachable.add(peer(3));
        cluster.run(20_000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED PARTITIONED");
        cluster.heal();
        cluster.run(10_000);
        n3.unreachable.addAll(Set.of(peer(1), peer(2)));
        cluster.run(20_000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED CUT_OFF");
        assertThat(n1.history(3)).containsExactly(Health.DEGRADED, Health.HEALTHY, Health.DEGRADED);
    }

    @Test
    void aFlappingLinkSettlesOnDegraded() {
        for (int flap = 0; flap < 15; flap++) {
            n1.unreachable.add(peer(3));
            cluster.run(5000);
            cluster.heal();
            cluster.run(9000);
        }
        assertThat(n1.history(3))
                .hasSizeLessThanOrEqualTo(5)
                .doesNotContain(Health.FAILED)
                .endsWith(Health.DEGRADED);
        cluster.run(20_000);
        assertThat(n1.sees(3)).isEqualTo(HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 250, 500, 1000})
    void aNodeThatIsCutOffSaysSoAndBlamesNoOtherNode(int delayOfSecondLink) {
        n1.unreachable.add(peer(2));
        cluster.run(delayOfSecondLink);
        cluster.isolate(1);
        cluster.run(10_000);
        assertThat(n1.report().reachesMajority()).isFalse();
        assertThat(n1.sees(1)).isEqualTo("DEGRADED CUT_OFF");
        assertThat(n2.sees(1)).isEqualTo("FAILED SILENT");

        cluster.heal();
        cluster.run(15_000);
        assertThat(n1.history(2)).isEqualTo(n1.history(3)).containsExactly(Health.UNKNOWN, Health.HEALTHY);
        assertThat(n2.sees(1)).isEqualTo(HEALTHY);
    }

    @Test
    void aCutOffObserverBlamesNoOlderNodeAlthoughNoneCanVouchForAnother() {
        n2.monitored = false;
        n3.monitored = false;
        cluster.run(2000);
        n2.killed = true; // a firewall rejects on one link, and drops on the other
        n1.unreachable.add(peer(3));
        cluster.run(8000);
        n2.killed = false;
        cluster.heal();
        cluster.run(8000);
        assertThat(n1.history(2)).isEqualTo(n1.history(3)).containsExactly(Health.UNKNOWN);
    }

    @Test
    void aBriefLossOfTheMajorityDoesNotRestartTheTimeOfAFailure() {
        n3.killed = true;
        cluster.run(3000);
        n2.paused = true;
        cluster.run(5000);
        n2.paused = false;
        cluster.run(10_000);
        assertThat(n1.history(3)).containsExactly(Health.FAILED);
    }

    @Test
    void aNodeWithoutAMonitorIsUnknownAndCountsTowardsTheMajority() {
        n2.monitored = false;
        n3.monitored = false;
        cluster.run(30_000);
        assertThat(n1.sees(3)).isEqualTo("UNKNOWN NO_MONITOR");
        assertThat(n1.seesReplica(3)).isEqualTo("UNKNOWN NODE");
        assertThat(n1.history(3)).containsExactly(Health.UNKNOWN);
        assertThat(n1.sees(1)).isEqualTo(HEALTHY);
    }

    @Test
    void aNodeIsFollowedToItsNewAddress() {
        n3.addresses.put(peer(3), "elsewhere:1");
        cluster.run(5000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED PARTITIONED");
        n1.addresses.put(peer(3), "elsewhere:1");
        cluster.run(6000);
        assertThat(n1.sees(3)).isEqualTo(HEALTHY);
    }

    @Test
    void aDiskIsSlowOnlyIfItStaysMuchSlowerThanTheOthers() {
        ProbeResult slow = new ProbeResult(50_000, "", false);
        n3.disk = slow;
        cluster.run(2000);
        n3.disk = n1.disk;
        cluster.run(10_000);
        assertThat(cluster.events()).isEmpty();

        n3.disk = slow;
        cluster.run(6500);
        assertThat(List.of(n1.sees(3), n3.sees(3))).containsOnly("DEGRADED DISK_SLOW");
        assertThat(n1.events.get(0).now().reason()).isEqualTo("an fsync takes 50.0 ms, against 0.5 ms on other nodes");

        n1.disk = slow;
        n2.disk = slow;
        cluster.run(10_000);
        assertThat(List.of(n1.sees(1), n1.sees(2), n1.sees(3))).containsOnly(HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"3600000000,''", "0,Input/output error"})
    void aHungOrBrokenDiskDegradesItsNodeAndThenFailsIt(long micros, String error) {
        n3.disk = new ProbeResult(micros, error, false);
        cluster.run(5500);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED DISK_STALLED");
        cluster.run(17_000);
        assertThat(n1.sees(3)).isEqualTo("FAILED DISK_STALLED");
        n3.disk = n1.disk;
        cluster.run(8000);
        assertThat(n1.sees(3)).isEqualTo(HEALTHY);
    }

    @Test
    void aFullDiskNeverFailsItsNode() {
        n3.disk = new ProbeResult(0, "No space left on device", true);
        cluster.run(30_000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED DISK_FULL");
    }

    @Test
    void onlyALastingSuspicionDegrades() {
        n1.suspected.add(peer(3));
        cluster.run(4000);
        assertThat(n1.sees(3)).isEqualTo(HEALTHY);
        cluster.run(4000);
        assertThat(n1.sees(3)).isEqualTo("DEGRADED SUSPECTED");
    }

    @Test
    void aNodeThatAnswersIrregularlyIsGivenMoreTime() {
        for (int pause = 0; pause < 30; pause++) {
            n3.paused = true;
            cluster.run(1400);
            n3.paused = false;
            cluster.run(1000);
        }
        n3.paused = true;
        cluster.run(3000);
        assertThat(n1.events).isEmpty();
        cluster.run(3000);
        assertThat(n1.sees(3)).isEqualTo("FAILED SILENT");
    }

    @Test
    void settingsThatTolerateLessThanTwoPollsAreRefused() {
        Duration second = Duration.ofSeconds(1);
        assertThatThrownBy(() -> new HealthSettings(second, second, second, second, second, second))
                .hasMessage("toleratedPause is PT1S, but must be from 2000 ms to one hour");
    }

    @Test
    void nodesThatAreShortOfCpuBlameNoNodeOrDiskButNoticeAKill() {
        for (Machine node : List.of(n1, n2, n3)) {
            node.slowdown = Slowdown.of(10);
            node.answerMillis = 4000;
        }
        n2.disk = new ProbeResult(4_000_000, "", false);
        cluster.run(120_000);
        assertThat(cluster.events()).isEmpty();

        n3.answerMillis = 0;
        n3.killed = true;
        cluster.run(20_000);
        assertThat(n1.sees(3)).isEqualTo("FAILED REFUSED");
    }
}
