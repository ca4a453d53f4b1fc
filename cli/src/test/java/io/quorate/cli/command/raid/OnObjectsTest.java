package io.quorate.cli.command.raid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.stripe.store.Progress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OnObjectsTest {
    @Test
    void whatIsLeftTakesAsLongAsAtThePaceSoFar() {
        assertThat(OnObjects.text(new Progress("a", 1 << 20, 11 << 20), Duration.ofMillis(2500)))
                .endsWith("MiB, 25 s left; at a");
        assertThat(OnObjects.text(new Progress("a", 5, 5), Duration.ofHours(1))).contains(", 0 s left");
    }
}
