package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.archive.WallTimes.Bound;
import io.quorate.wal.archive.WallTimes.Span;
import io.quorate.wal.log.Lsn;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A moment that a person names is found in a log whose own time stood still now and then. */
class WallTimesTest {
    private static final long HOUR = 3_600_000;
    private static final Lsn ALL = new Lsn(Long.MAX_VALUE);
    private static final WallTimes FROM_ONE = WallTimes.NONE.with(span(1, 1, 1, 0), 1);
    /** Entry 9 at two o'clock, entry 10 by the next leader at ten. */
    private static final WallTimes RESTARTED = FROM_ONE.with(span(10, 2, 2, 8), 2);

    private static Span span(long lsn, long epoch, long hour, long hoursBehind) {
        return new Span(new Lsn(lsn), epoch, hour * HOUR, hoursBehind * HOUR);
    }

    private static Instant at(long hour) {
        return Instant.ofEpochMilli(hour * HOUR);
    }

    @Test
    void entriesOfOneClusterTimeAreToldApartByTheirLeaders() {
        assertThat(RESTARTED.of(new Lsn(9), 2 * HOUR)).isEqualTo(at(2));
        assertThat(RESTARTED.of(new Lsn(10), 2 * HOUR)).isEqualTo(at(10));
        assertThat(RESTARTED.upTo(at(0)).lsn()).isEqualTo(Lsn.ZERO);
        assertThat(RESTARTED.upTo(at(1))).isEqualTo(new Bound(new Lsn(9), HOUR));
        assertThat(RESTARTED.upTo(at(9))).isEqualTo(new Bound(new Lsn(9), 9 * HOUR));
        assertThat(RESTARTED.upTo(at(11))).isEqualTo(new Bound(ALL, 3 * HOUR));
    }

    @Test
    void whatALeaderLeftUnarchivedIsDatedByItsOwnClock() {
        assertThat(FROM_ONE.with(span(9, 1, 2, 8), 2)).isEqualTo(FROM_ONE);
    }

    @Test
    void aLeadersClockIsFollowedForwardAndNotBack() {
        assertThat(FROM_ONE.with(span(5, 1, 2, -1), 1)).isEqualTo(FROM_ONE);
        assertThat(FROM_ONE.with(span(5, 1, 2, 1), 1).of(new Lsn(5), 2 * HOUR)).isEqualTo(at(3));
    }

    @Test
    void aMomentThatTwoLeadersShowedIsRefused() {
        WallTimes back = FROM_ONE.with(span(10, 2, 5, -2), 2);
        assertThat(back.upTo(at(2))).isEqualTo(new Bound(new Lsn(9), 2 * HOUR));
        assertThatThrownBy(() -> back.upTo(at(4))).hasMessageContaining("twice: at entry 10");
        assertThat(back.upTo(at(6))).isEqualTo(new Bound(ALL, 8 * HOUR));
    }

    @Test
    void aSpanIsForgottenWithItsLastEntry() {
        assertThat(RESTARTED.from(new Lsn(9))).isEqualTo(RESTARTED);
        assertThat(RESTARTED.from(new Lsn(11)).spans()).containsExactly(span(10, 2, 2, 8));
    }
}
