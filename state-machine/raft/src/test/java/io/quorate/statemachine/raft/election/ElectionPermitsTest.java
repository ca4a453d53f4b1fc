package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionPermitsTest {
    private static final int AT_ONCE = 16;
    private static final long TURN_NANOS = 1_000;

    private int slowdown = 1;
    private final Set<Integer> leftToOthers = new HashSet<>();
    private final ElectionPermits turns =
            new ElectionPermits(AT_ONCE, Duration.ofNanos(TURN_NANOS), () -> Slowdown.of(slowdown), new Random(1));
    private final List<Integer> begun = new ArrayList<>();
    private final Set<Integer> led = new HashSet<>();

    private void loseLeaders(int groups) {
        for (int i = 0; i < groups; i++) {
            int group = i;
            ElectionPermits.Attempt attempt = new ElectionPermits.Attempt() {
                @Override
                public boolean isNeeded() {
                    return !led.contains(group);
                }

                @Override
                public boolean isPreferred() {
                    return !leftToOthers.contains(group);
                }

                @Override
                public void begin() {
                    begun.add(group);
                }
            };
            turns.add(attempt, 0);
        }
    }

    @Test
    void aFewGroupsDoNotWait() {
        loseLeaders(AT_ONCE);
        assertThat(begun).hasSize(AT_ONCE);
        assertThat(turns.advance(1)).isFalse();
    }

    @Test
    void aNewLeaderFreesATurnAndAGroupThatHearsItsLeaderAgainTakesNone() {
        loseLeaders(AT_ONCE + 3);
        led.addAll(List.of(0, AT_ONCE));
        assertThat(turns.advance(1)).isTrue();
        assertThat(begun).hasSize(AT_ONCE + 1).endsWith(AT_ONCE + 1);
    }

    @Test
    void groupsWithoutAMajorityDoNotBlockTheOthers() {
        loseLeaders(2 * AT_ONCE);
        assertThat(turns.advance(TURN_NANOS - 1)).isTrue();
        assertThat(turns.advance(TURN_NANOS)).isFalse();
        assertThat(begun).hasSize(2 * AT_ONCE);
    }

    @Test
    void aSlowNodeHasFewerTurnsAndDoesNotAddToThoseThatAreLate() {
        slowdown = 10;
        loseLeaders(100);
        turns.advance(10 * TURN_NANOS - 1);
        assertThat(begun).hasSize(AT_ONCE / 2);

        slowdown = 1;
        turns.advance(10 * TURN_NANOS - 1);
        assertThat(begun).hasSize(AT_ONCE / 2 + AT_ONCE);
    }

    @Test
    void onlyASlowNodeYieldsTurnsToMoreImportantWork() {
        slowdown = 2;
        turns.setYielding(true);
        loseLeaders(100);
        assertThat(begun).hasSize(AT_ONCE / 4);

        slowdown = 1;
        turns.advance(1);
        assertThat(begun).hasSize(AT_ONCE);
    }

    @Test
    void groupsThatAreLeftToOtherNodesComeLast() {
        leftToOthers.addAll(List.of(AT_ONCE, AT_ONCE + 1));
        loseLeaders(2 * AT_ONCE + 2);

        turns.advance(TURN_NANOS);
        assertThat(begun).hasSize(2 * AT_ONCE).doesNotContainAnyElementsOf(leftToOthers);
        turns.advance(2 * TURN_NANOS);
        assertThat(begun).containsAll(leftToOthers);
    }
}
