package io.quorate.statemachine.shard.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import org.junit.jupiter.api.Test;

class DroppedKeysTest {
    @Test
    void aKeyWithoutRoomIsCertainlyNotAppliedOnlyIfNoKeyWasEverDropped() {
        Rejected full = new Rejected(RejectReason.TOO_MANY_IDEMPOTENCY_KEYS, "full");
        Rejected reused = new Rejected(RejectReason.IDEMPOTENCY_KEY_REUSED, "reused");

        assertThat(ShardAppends.doubtIfKeyWasDropped(full, false)).isEqualTo(full);
        assertThat(ShardAppends.doubtIfKeyWasDropped(reused, true)).isEqualTo(reused);
        assertThat(ShardAppends.doubtIfKeyWasDropped(full, true))
                .isInstanceOfSatisfying(
                        Indeterminate.class,
                        unknown -> assertThat(unknown.forgotten()).isTrue());
    }
}
