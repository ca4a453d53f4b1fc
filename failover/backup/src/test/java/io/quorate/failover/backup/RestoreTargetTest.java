package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.layout.Redundancy;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreTargetTest {
    @Test
    void aNarrowedLayoutSurvivesAsManyFailuresAsTheNodesAllow() {
        for (String text : List.of("raid0:4", "raid1:3", "raid10:3x2", "raid5:4+1", "raid6:4+2", "rs:10+4")) {
            Redundancy layout = Redundancy.parse(text);
            assertThat(RestoreTarget.fit(layout, 1)).isEmpty();
            assertThat(RestoreTarget.fit(layout, layout.width())).contains(layout);
            for (int nodes = 2; nodes < layout.width(); nodes++) {
                Redundancy fitted = RestoreTarget.fit(layout, nodes).orElseThrow();
                assertThat(fitted.width()).isEqualTo(nodes);
                assertThat(fitted.failuresSurvived()).isEqualTo(Math.min(nodes - 1, layout.failuresSurvived()));
            }
        }
    }
}
