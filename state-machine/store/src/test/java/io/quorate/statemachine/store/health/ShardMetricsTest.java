package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardMetricsTest {
    @Test
    void eachNumberOfAnArchiveIsShownUnderItsNameAndInItsUnit() {
        ShardMetrics metrics = new ShardMetrics(new ShardId("s1"));
        metrics.sending(
                "a",
                ShardShipping.Receiver.ARCHIVE,
                () -> new ShipProgress(
                        new Lsn(9), 2, 3, Optional.of(Duration.ofMillis(4500)), 5, 6, Optional.of("away")));

        assertThat(List.of("lag.entries", "lag.bytes", "age.seconds", "sent.bytes.total", "failures.total", "problems"))
                .map(name -> metrics.registry()
                        .getGauges()
                        .get("quorate.archive." + name + ";shard=s1;slot=a")
                        .getValue()
                        .toString())
                .containsExactly("2", "3", "4.5", "5", "6", "1");
    }
}
