package io.quorate.statemachine.shard.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Generation;
import org.junit.jupiter.api.Test;

class TransferMarkTest {
    /** The reason is part of the stored form, so its words must not change. */
    @Test
    void theStoredMarkNamesItsCauseAndOneGeneration() {
        SetAsideReplica copy = new SetAsideReplica(
                "s-n1-00000000",
                "n1",
                new SetAsideReplica.Source("s", 1, "raft", "kv"),
                7,
                "a recovery keeps it until this node has received generation 1000001",
                "");

        assertThat(copy.cause()).isEqualTo(SetAsideReplica.Cause.TRANSFER);
        assertThat(copy.awaitsTransferOf(Generation.FIRST.recovered())).isTrue();
        assertThat(copy.awaitsTransferOf(Generation.FIRST.recovered().recovered()))
                .isFalse();
    }
}
