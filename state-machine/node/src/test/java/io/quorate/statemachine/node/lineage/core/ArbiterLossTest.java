package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ShardGuard;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArbiterLossTest {
    private final AtomicLong clock = new AtomicLong(1000);
    private final ModelSide primary = new ModelSide(1, false, clock);
    private final ModelSide standby = new ModelSide(2, true, clock);

    @BeforeEach
    void guard() {
        primary.shipTo(standby);
        primary.setArbiter(standby);
    }

    private void recoverWith(ShardGuard guard) {
        primary.generation = primary.generation.recovered();
        primary.history = primary.history.promoted(primary.member().descriptor().groupId(), new Lsn(5), false);
        primary.guard = guard;
    }

    private ArbiterLoss loss() {
        return new ArbiterLoss(primary.member(), primary.family);
    }

    private SideState state() {
        return new Neighbors(primary.member(), Map.of(primary.side.shard(), primary.family)).state();
    }

    @Test
    void aPrimaryThatHasLostItsGuardWritesOnlyAfterItsStandbyHasStoodDown() {
        recoverWith(ShardGuard.ABSENT);
        assertThat(state()).as("before the loss is recorded").isEqualTo(SideState.UNLEASED);
        primary.record();
        recoverWith(ShardGuard.ABSENT);
        primary.record();
        assertThat(state()).as("after a second recovery").isEqualTo(SideState.UNLEASED);

        primary.call(standby);

        assertThat(standby.guard).isEqualTo(ShardGuard.ABSENT);
        assertThat(state()).isEqualTo(SideState.PRIMARY);
    }

    @Test
    void theLossIsReportedUntilTheArbiterIsSetAgain() {
        recoverWith(ShardGuard.ABSENT);
        primary.record();
        primary.call(standby);
        primary.shipTo(standby);
        assertThat(loss().exists()).isTrue();

        primary.setArbiter(standby);
        primary.call(standby);

        assertThat(loss().exists()).isFalse();
        assertThat(standby.guard.forbidsPromotion()).isTrue();
    }

    @Test
    void anEarlierGuardCountsAsALossButThePresentOneDoesNot() {
        recoverWith(primary.guard);
        primary.record();
        assertThat(loss().exists()).isFalse();

        ShardGuard earlier = primary.guard;
        primary.setArbiter(standby);
        recoverWith(earlier);
        primary.record();

        assertThat(state()).isEqualTo(SideState.UNLEASED);
    }

    @Test
    void anArbiterThatWasRemovedOnPurposeIsNoLoss() {
        recoverWith(primary.guard);
        primary.record();
        primary.guard = ShardGuard.ABSENT;
        primary.record();
        recoverWith(ShardGuard.ABSENT);
        primary.record();

        assertThat(loss().exists()).isFalse();
    }

    @Test
    void aRemovedArbiterThatARestartReplaysIsNoLoss() {
        ShardGuard removed = primary.guard;
        recoverWith(removed);
        primary.record();
        primary.guard = ShardGuard.ABSENT;
        primary.record();

        primary.guard = removed;
        primary.family = primary.member().recordIn(primary.family, clock.get());
        primary.guard = ShardGuard.ABSENT;
        primary.record();

        assertThat(loss().exists()).isFalse();
        assertThat(state()).isEqualTo(SideState.PRIMARY);
    }

    @Test
    void aStandbyStandsDownEvenAfterAnOperatorHasGivenTheArbiterUp() {
        recoverWith(ShardGuard.ABSENT);
        primary.family = loss().removed(clock.get());
        primary.record();
        assertThat(state()).isEqualTo(SideState.PRIMARY);
        assertThat(loss().exists()).isFalse();

        primary.call(standby);

        assertThat(standby.guard).isEqualTo(ShardGuard.ABSENT);
    }
}
