package io.quorate.statemachine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.LeaderDurable;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShardGuard;
import org.junit.jupiter.api.Test;

class LeaseGateTest {
    private static final ShardGuard FIRST = new ShardGuard(ShardGuard.Restriction.NEEDS_LEASE, Bytes.utf8("first"));
    private static final Committed COMMITTED = new Committed(new Lsn(1), ApplyResult.OK);

    private ShardGuard guard = FIRST;
    private long now = Long.MAX_VALUE - 5;
    private final LeaseGate gate = new LeaseGate(new ShardId("orders"), () -> guard, () -> now);

    @Test
    void onlyAGuardedReplicaStartsFenced() {
        assertThat(gate.refusal().orElseThrow().message()).contains("orders is fenced");
        guard = ShardGuard.ABSENT;
        assertThat(gate.refusal()).isEmpty();
        assertThat(gate.checked(COMMITTED)).isSameAs(COMMITTED);
    }

    @Test
    void aWriteThatOutlastsTheLeaseIsNotAcknowledged() {
        gate.extend(FIRST, now + 10);
        gate.extend(FIRST, now + 1);
        now += 9;
        assertThat(gate.checked(COMMITTED)).isSameAs(COMMITTED);
        now++;
        assertThat(gate.checked(COMMITTED)).isInstanceOf(Indeterminate.class);
        assertThat(gate.checked(new LeaderDurable(1, 1))).isInstanceOf(Indeterminate.class);
        Rejected rejected = new Rejected(RejectReason.QUEUE_FULL, "full");
        assertThat(gate.checked(rejected)).isSameAs(rejected);
    }

    @Test
    void aLeaseCountsOnlyUnderItsOwnGuard() {
        gate.extend(FIRST, now + 10);
        guard = new ShardGuard(ShardGuard.Restriction.NEEDS_LEASE, Bytes.utf8("second"));
        gate.extend(FIRST, now + 20);
        assertThat(gate.isFenced()).isTrue();
    }
}
