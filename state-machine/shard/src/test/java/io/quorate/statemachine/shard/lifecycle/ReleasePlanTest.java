package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.shard.lifecycle.ReleasePlan.Usage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReleasePlanTest {
    private static final long MIB = 1 << 20;

    private static Usage<String> usage(String name, long files, long settled, long pending, long window) {
        return new Usage<>(name, files * MIB, settled * MIB, pending * MIB, window * MIB);
    }

    @Test
    void aNodeWithAmpleRoomReleasesNothingHoweverLargeItsShardsAre() {
        List<Usage<String>> replicas = List.of(usage("large", 500_000, 0, 500, 64));

        assertThat(ReleasePlan.of(replicas, ReleasePlan.AMPLE_BYTES).due()).isEmpty();
    }

    @Test
    void aSmallDiskReleasesOnceTheExcessOfAllReplicasPassesHalfOfItsSpareSpace() {
        List<Usage<String>> replicas =
                List.of(usage("a", 70, 10, 10, 10), usage("b", 90, 10, 20, 20), usage("c", 31, 1, 0, 0));

        assertThat(ReleasePlan.of(replicas, 400 * MIB).due()).isEmpty();
        assertThat(ReleasePlan.of(replicas, 390 * MIB).due()).containsExactly("b", "a");
    }

    @Test
    void aFullDiskDoesNotCompactAStoreAgainForAFewWrites() {
        assertThat(ReleasePlan.of(List.of(usage("live", 503, 500, 3, 0)), -10 * MIB)
                        .due())
                .isEmpty();
        assertThat(ReleasePlan.of(List.of(usage("live", 505, 500, 5, 0)), -10 * MIB)
                        .due())
                .containsExactly("live");
    }

    @Test
    void theWindowsOfIdleShardsShareAnEighthOfTheSpareSpace() {
        List<Usage<String>> idle =
                IntStream.range(0, 8).mapToObj(i -> usage("s" + i, 1, 1, 0, 64)).toList();

        ReleasePlan<String> plan = ReleasePlan.of(idle, 512 * MIB);

        assertThat(plan.windowBytes()).isEqualTo(8 * MIB);
        assertThat(plan.due()).hasSize(6);
        assertThat(ReleasePlan.of(idle, 128 * MIB).windowBytes()).isZero();
    }
}
