package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.backup.ShardInventory.Source;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardInventoryTest {
    private static final LogHistory FIRST = LogHistory.of(new UUID(1, 1));
    private static final LogHistory PROMOTED = FIRST.promoted(new UUID(2, 2), new Lsn(7), false);

    private static Source shard(String name, boolean standby, LogHistory history, String... routes) {
        return new Source(new ShardId(name), UUID.randomUUID(), standby, history, List.of(routes), false);
    }

    private static Stream<String> writable(Source... shards) {
        ShardInventory inventory = new ShardInventory(Map.of(), List.of(shards), List.of(), List.of());
        return Stream.of(shards)
                .filter(shard -> !inventory.restoresAsStandby(shard))
                .map(shard -> shard.name().value());
    }

    @Test
    void aManualSplitIsUndoneButASwitchoverIsNot() {
        Source primary = shard("y", false, PROMOTED);
        assertThat(writable(shard("x", true, FIRST, "users"), primary, shard("z", true, FIRST)))
                .containsExactly("x");
        assertThat(writable(shard("x", true, FIRST, "users"), primary)).containsExactly("y");
        assertThat(writable(shard("x", true, PROMOTED, "users"), primary, shard("z", true, PROMOTED)))
                .containsExactly("y");
    }
}
