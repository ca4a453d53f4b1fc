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
    private static final WallTimes FROM_ONE = WallTimes.NONE.with(span(1, 1, 1, 0));
    /** Entry 9 at two o'clock, entry 10 by the next leader at ten. */
    private static final WallTimes RESTARTED = FROM_ONE.with(span(10, 2, 2, 8));

    private static Span span(long lsn, long epoch, long hour, long hoursBehind) {
        return new Span(new Lsn(lsn), epoch, hour * HOUR, hoursBehind * HOUR, false);
    }

    private static Instant at(long hour) {
        return Instant.ofEpochMilli(hour * HOUR);
    }

    @Test
    void entriesOfOneClusterTimeAreToldApartByTheirLeaders() {
        assertThat(RESTARTED.of(new Lsn(9), 2 * HOUR)).isEqualTo(at(2));
        assertThat(RESTARTED.of(new Lsn(10), 2 * HOUR)).isEqualTo(at(10));
        assertThat(RESTARTED.upTo(at(0)).lsn()).isEqualTo(Lsn.ZERO);
        assertThat(RESTARTED.upTo(at(1))).isEqualTo(new Bound(new Lsn(9), HOUR, false));
        assertThat(RESTARTED.upTo(at(9))).isEqualTo(new Bound(new Lsn(9), 9 * HOUR, false));
        assertThat(RESTARTED.upTo(at(11))).isEqualTo(new Bound(ALL, 3 * HOUR, false));
    }

    @Test
    void whatALeaderLeftUnarchivedIsDatedByItsOwnClock() {
        assertThat(FROM_ONE.with(new Span(new Lsn(9), 1, 2 * HOUR, 8 * HOUR, true)))
                .isEqualTo(FROM_ONE);
    }

    @Test
    void whereALeaderArchivedNothingTheBoundIsAnEstimate() {
        WallTimes guessed = FROM_ONE.with(new Span(new Lsn(10), 2, 2 * HOUR, 8 * HOUR, true))
                .with(span(20, 3, 4, 8));
        assertThat(guessed.upTo(at(1)).estimated()).isFalse();
        assertThat(guessed.upTo(at(3))).isEqualTo(new Bound(new Lsn(9), 3 * HOUR, true));
        assertThat(guessed.upTo(at(11)).estimated()).isTrue();
        assertThat(guessed.upTo(at(13)).estimated()).isFalse();
    }

    @Test
    void aLeadersClockIsFollowedForwardAndNotBack() {
        assertThat(FROM_ONE.with(span(5, 1, 2, -1))).isEqualTo(FROM_ONE);
        assertThat(FROM_ONE.with(span(5, 1, 2, 1)).of(new Lsn(5), 2 * HOUR)).isEqualTo(at(3));
    }

    @Test
    void aMomentThatTwoLeadersShowedIsRefused() {
        WallTimes back = FROM_ONE.with(span(10, 2, 5, -2));
        assertThat(back.upTo(at(2))).isEqualTo(new Bound(new Lsn(9), 2 * HOUR, false));
        assertThatThrownBy(() -> back.upTo(at(4))).hasMessageContaining("twice: at entry 10");
        assertThat(back.upTo(at(6))).isEqualTo(new Bound(ALL, 8 * HOUR, false));
    }

    @Test
    void aSpanIsForgottenWithItsLastEntry() {
        assertThat(RESTARTED.from(new Lsn(9))).isEqualTo(RESTARTED);
        assertThat(RESTARTED.from(new Lsn(11)).spans()).containsExactly(span(10, 2, 2, 8));
    }
}
