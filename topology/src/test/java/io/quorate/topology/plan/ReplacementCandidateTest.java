package io.quorate.topology.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplacementCandidateTest {
    private static final List<String> STAYING = List.of("east/a", "east/b");

    private static ReplacementCandidate node(String name, String zone, boolean spare, int replicas) {
        return new ReplacementCandidate(new NodeId(name), zone, spare, replicas);
    }

    @Test
    void zonesCountBeforeSparesAndSparesBeforeLoad() {
        List<ReplacementCandidate> best = List.of(
                node("n9", "west/a", false, 9),
                node("n8", "east/c", true, 5),
                node("n7", "east/c", false, 1),
                node("n5", "east/c", false, 2),
                node("n6", "east/c", false, 2),
                node("n4", "east/a", true, 0));
        List<ReplacementCandidate> reversed = new ArrayList<>(best);
        Collections.reverse(reversed);

        assertThat(ReplacementCandidate.rank(reversed, STAYING)).isEqualTo(best);
    }

    @Test
    void aSharedZoneIsAcceptableOnlyIfTheLeavingMemberSharedOneToo() {
        ReplacementCandidate sharing = node("n4", "east/a", false, 0);

        assertThat(sharing.keepsZonesApart("east/c", STAYING)).isFalse();
        assertThat(sharing.keepsZonesApart("east/b", STAYING)).isTrue();
        assertThat(node("n4", "", false, 0).keepsZonesApart("", List.of("", "")))
                .isTrue();
    }
}
