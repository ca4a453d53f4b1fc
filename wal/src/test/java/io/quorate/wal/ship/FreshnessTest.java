package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import org.junit.jupiter.api.Test;

class FreshnessTest {
    private final Freshness freshness = new Freshness();

    @Test
    void aStandbyThatFollowsAtASteadyDistanceGetsNoOlder() {
        for (int now = 10; now < 5000; now++) {
            freshness.primaryHad(new Lsn(now), now);
            freshness.standbyHas(new Lsn(now - 3));
            assertThat(freshness.time().orElse(0)).isEqualTo(now < 13 ? 0 : now - 3);
        }
    }

    @Test
    void aStandbyThatIsFarBehindIsNeverTakenForFresherThanItIs() {
        int last = 3 * Freshness.MOST_MARKS;
        for (int now = 1; now <= last; now++) {
            freshness.primaryHad(new Lsn(now), now);
        }
        freshness.standbyHas(new Lsn(last - 1));
        assertThat(freshness.time()).hasValue(Freshness.MOST_MARKS - 1);
        freshness.standbyHas(new Lsn(last));
        assertThat(freshness.time()).hasValue(last);
    }

    @Test
    void whatALostPrimaryHadIsNotWaitedForOnceItsSuccessorHasLess() {
        freshness.primaryHad(new Lsn(100), 1);
        freshness.primaryHad(new Lsn(90), 2);
        freshness.standbyHas(new Lsn(90));
        assertThat(freshness.time()).hasValue(2);
    }
}
