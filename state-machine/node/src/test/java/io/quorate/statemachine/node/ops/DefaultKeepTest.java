package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.protocol.LogOps;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DefaultKeepTest {
    private static Duration keepFor(Duration age) {
        return DefaultKeep.forPlace(
                "/a", new LogOps.Probed(Optional.empty(), Optional.empty(), Optional.of(age.toSeconds())));
    }

    @Test
    void anEmptyPlaceAndAYoungArchiveGetThirtyDays() {
        assertThat(keepFor(Duration.ZERO)).hasDays(30);
        assertThat(keepFor(Duration.ofDays(30))).hasDays(30);
    }

    @Test
    void theOperatorMustChooseIfTheDefaultMayDeleteHistory() {
        assertThatThrownBy(() -> keepFor(Duration.ofDays(400))).hasMessageContainingAll("400 days", "--keep forever");
        assertThatThrownBy(() -> DefaultKeep.forPlace("/a", LogOps.Probed.failed("no route")))
                .hasMessageContainingAll("no route", "--keep forever");
    }
}
