package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TableActionsTest {
    @Test
    void anIndexThatLacksARowOrHasOneTwiceBreaksTheRule() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableKeys(2, Set.of()), 1)) {
            for (String key : List.of("d", "e")) {
                shard.apply(new KvCommand.Put(Bytes.utf8(key), Bytes.EMPTY).encode());
            }
            assertThat(shard.query("all")).isEqualTo("d e");
            shard.upgrade(2);
            String listing = shard.query("all");

            assertThat(listing).isEqualTo("d e" + TableKeys.INDEXED + "d e");
            TableActions.checkIndex("s", listing);
            shard.apply(TableKeys.LOSE_INDEX);
            for (String wrong : List.of(shard.query("all"), listing + " e")) {
                assertThatThrownBy(() -> TableActions.checkIndex("s", wrong)).isInstanceOf(RuleViolation.class);
            }
        }
    }
}
