package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimeoutTest {
    private static final List<Slowdown> SLOWDOWNS = IntStream.rangeClosed(1, Slowdown.MAX.factor())
            .mapToObj(Slowdown::new)
            .toList();

    /** If the first of two rows is usually the shorter one, it then stays so. */
    private static void assertInOrder(Timeout... rows) {
        for (Slowdown slowdown : SLOWDOWNS) {
            assertThat(List.of(rows).stream().map(row -> row.of(1, slowdown)).toList())
                    .as("%s at %s", List.of(rows), slowdown)
                    .isSorted();
        }
    }

    @Test
    void eachRowBeginsAtItsUsualLengthAndNeverShrinksOrOverflows() {
        for (Timeout row : Timeout.values()) {
            List<Long> lengths =
                    SLOWDOWNS.stream().map(slowdown -> row.of(100, slowdown)).toList();
            assertThat(lengths).as("%s", row).startsWith(100L).isSorted().allMatch(length -> length <= 3_000);
            assertThat(row.of(Long.MAX_VALUE / 2, Slowdown.MAX)).isEqualTo(Long.MAX_VALUE);
            for (Slowdown slowdown : SLOWDOWNS) {
                long length = row.of(100, slowdown);
                assertThat(row.of(Duration.ofMillis(100), slowdown)).isEqualTo(Duration.ofMillis(length));
                assertThat(row.counted(length, slowdown)).isEqualTo(100);
                assertThat(row.growsAt(slowdown)).isEqualTo(length > 100);
            }
        }
    }

    @Test
    void aLeaderIsPolledAndAskedBeforeItIsGivenUp() {
        assertInOrder(Timeout.SENDER_POLL, Timeout.HEARTBEAT, Timeout.LEADER_SILENCE);
        assertInOrder(Timeout.TICK, Timeout.RETRY, Timeout.PEER_REPLY, Timeout.LEADER_SILENCE, Timeout.PEER_SILENCE);
    }

    @Test
    void anElectionHasTimeToFinishBeforeItsGroupLosesItsPermitOrIsReopened() {
        assertInOrder(Timeout.WITHOUT_LEADER, Timeout.VOTES, Timeout.ELECTION_PERMIT);
        assertInOrder(Timeout.VOTES, Timeout.STUCK_CANDIDATE);
    }

    @Test
    void aCallEndsBeforeItsThreadCountsAsBlocked() {
        assertInOrder(Timeout.ADMIN_REPLY, Timeout.BLOCKED_CODE);
        assertInOrder(Timeout.HEALTH_CHECK, Timeout.BLOCKED_CODE);
    }

    @Test
    void aNodeWithSpareCpuWaitsAtMostFourTimeoutsForAPeerWhateverThatHasReported() {
        for (Slowdown reported : SLOWDOWNS) {
            Slowdown allowed = Slowdown.NONE.allowingFor(reported);
            assertThat(Timeout.LEADER_SILENCE.of(1, allowed)).isLessThanOrEqualTo(2);
            assertThat(Timeout.PEER_SILENCE.of(1, allowed)).isLessThanOrEqualTo(4);
        }
    }

    /** The probes of nodes on one processor wait in the same queue, but take their samples at different moments. */
    @Test
    void nodesThatShareAnOverloadedProcessorAllowForEachOtherInFull() {
        for (Slowdown own : SLOWDOWNS.subList(1, SLOWDOWNS.size())) {
            for (Slowdown peer : SLOWDOWNS) {
                if (peer.factor() <= 4 * own.factor() || own.factor() >= 4) {
                    assertThat(own.allowingFor(peer)).isEqualTo(own.max(peer));
                }
                assertThat(Timeout.PEER_SILENCE.of(1, own.allowingFor(peer)))
                        .isEqualTo(Timeout.PEER_SILENCE.of(1, own.max(peer)));
            }
        }
    }

    @Test
    void aReportOutOfRangeCountsAsTheNearestSlowdown() {
        assertThat(Slowdown.of(Long.MAX_VALUE)).isEqualTo(Slowdown.MAX);
        assertThat(Slowdown.of(-3)).isEqualTo(Slowdown.NONE);
    }
}
