package io.quorate.statemachine.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PrimaryWatchTest {
    private static final int EPOCH = 3;

    private long millis;
    private final PrimaryWatch watch = new PrimaryWatch(() -> millis * 1_000_000, new Random(1));

    /** One request, with the token of an answer. */
    private void hear(long token, long epoch) {
        watch.called();
        watch.heard(token, new Lsn(7), epoch);
    }

    private long answer() {
        long token = watch.token();
        millis += 10;
        return token;
    }

    @Test
    void silenceLastsSinceTheLastRequestAlsoIfThatWasRefused() {
        assertThat(watch.silence(EPOCH)).isEmpty();
        hear(answer(), EPOCH);
        millis += 50;
        assertThat(watch.silence(EPOCH)).contains(Duration.ofMillis(50));
        watch.called();
        millis += 20;
        assertThat(watch.silence(EPOCH)).contains(Duration.ofMillis(20));
    }

    @Test
    void aStandbyThatNeverHasWhatThePrimarySaidLastIsAsFreshAsWhatItSaidBefore() {
        for (int lsn = 1; lsn < 100; lsn++) {
            watch.heard(answer(), new Lsn(lsn), EPOCH);
            watch.applied(lsn - 1);
        }
        assertThat(watch.staleness()).contains(Duration.ofMillis(21));
    }

    @Test
    void nobodyIsWaitedForWhoWasNotHeardOfInThisEpoch() {
        hear(0, EPOCH);
        assertThat(watch.silence(EPOCH)).as("it has no answer of this leader").isEmpty();
        long token = answer();
        hear(token, EPOCH);
        assertThat(watch.silence(EPOCH + 1))
                .as("another may have led meanwhile")
                .isEmpty();
        hear(token, EPOCH + 1);
        assertThat(watch.silence(EPOCH + 1)).isPresent();
        assertThat(watch.silence(0)).as("closed").isEmpty();
    }

    @Test
    void afterAFarewellOnlyAnAnswerToALaterAnswerCounts() {
        long before = answer();
        hear(before, EPOCH);
        long onItsWay = answer();
        watch.farewell(onItsWay);
        watch.heard(onItsWay, new Lsn(8), EPOCH);
        hear(onItsWay, EPOCH);
        assertThat(watch.silence(EPOCH)).isEmpty();
        assertThat(watch.news()).as("for whoever promotes it by hand").isPresent();
        millis++;
        hear(answer(), EPOCH);
        assertThat(watch.silence(EPOCH)).contains(Duration.ZERO);
    }

    @Test
    void aFarewellCountsNeitherTwiceNorInAnotherProcess() {
        long used = answer();
        watch.farewell(used);
        millis++;
        hear(answer(), EPOCH);

        watch.farewell(used);
        assertThat(watch.silence(EPOCH)).isPresent();

        PrimaryWatch other = new PrimaryWatch(() -> millis * 1_000_000, new Random(2));
        millis += 1000;
        watch.farewell(other.token());
        assertThat(watch.silence(EPOCH)).isPresent();
    }
}
