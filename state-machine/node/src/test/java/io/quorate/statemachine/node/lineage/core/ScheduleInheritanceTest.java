package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.node.lineage.core.ScheduleInheritance.Schedule;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScheduleInheritanceTest {
    private static final Schedule HOURLY = new Schedule("/backups", 3_600_000, 24);

    private final AtomicLong clock = new AtomicLong(1000);
    private final ModelSide primary = new ModelSide(1, false, clock);
    private final ModelSide standby = new ModelSide(2, true, clock);
    private final ModelSide third = new ModelSide(3, true, clock);

    private static ScheduleInheritance of(ModelSide side) {
        return new ScheduleInheritance(side.side, side.family);
    }

    private void declare(ModelSide side, Optional<Schedule> schedule) {
        side.family = of(side).declaring(schedule, clock.get());
    }

    @BeforeEach
    void backUpThePrimary() {
        primary.record();
        declare(primary, Optional.of(HOURLY));
        primary.shipTo(standby);
    }

    @Test
    void eachPromotionLeavesTheScheduleBehindOnce() {
        assertThat(of(standby).leftBehind()).isEmpty();
        standby.promote(false);
        assertThat(of(standby).leftBehind()).contains(HOURLY);
        standby.family = standby.family.declare(standby.side, of(standby).reported(), clock.get());
        assertThat(of(standby).leftBehind()).isEmpty();

        standby.call(primary);
        standby.shipTo(primary);
        primary.promote(false);
        assertThat(of(primary).leftBehind()).isEmpty();

        primary.call(standby);
        primary.shipTo(standby);
        standby.promote(false);
        assertThat(of(standby).leftBehind()).contains(HOURLY);
    }

    @Test
    void theLatestWordBeforeThePromotionCounts() {
        Schedule moved = new Schedule("/elsewhere", HOURLY.everyMillis(), 2);
        declare(primary, Optional.of(moved));
        primary.call(standby);
        declare(primary, Optional.empty());
        primary.shipTo(third);
        standby.promote(false);
        third.promote(false);

        assertThat(of(standby).leftBehind()).contains(moved);
        assertThat(of(third).leftBehind()).isEmpty();
    }

    @Test
    void theEndOfACascadeInheritsFromItsHead() {
        standby.shipTo(third);
        third.promote(false);

        assertThat(of(third).leftBehind()).contains(HOURLY);
    }

    @Test
    void aScheduleThatWasGivenUpDoesNotReturnWithTheNextPromotion() {
        standby.promote(false);
        standby.shipTo(third);
        third.promote(false);

        assertThat(of(third).leftBehind()).isEmpty();
    }

    @Test
    void aFormerPrimaryInheritsFromItsLostSuccessor() {
        standby.promote(false);
        Schedule own = new Schedule("/successor", 1000, 1);
        declare(standby, Optional.of(own));
        standby.call(primary);
        primary.promote(false);

        assertThat(of(primary).leftBehind()).contains(own);
    }

    @Test
    void aSplitAndADetachedCopyInheritNothing() {
        primary.shipTo(third);
        primary.detach(third);
        primary.call(third);
        third.promote(false);
        standby.promote(false);
        standby.family = standby.family.declare(standby.side, of(standby).reported(), clock.get());
        standby.standby = true;
        standby.splitAfter = Optional.of(new Lsn(30));
        standby.record();

        assertThat(of(third).leftBehind()).isEmpty();
        assertThat(of(standby).leftBehind()).isEmpty();
    }

    @Test
    void aScheduleIsNotMistakenForStripedFilesAndIsDeclaredOnce() {
        standby.promote(false);

        assertThat(new PrimaryFacts(standby.member(), standby.family).dueLosses())
                .isEmpty();
        assertThat(of(primary).declaring(Optional.of(HOURLY), 9999)).isSameAs(primary.family);
        assertThat(of(standby).declaring(Optional.empty(), 9999)).isSameAs(standby.family);
    }
}
