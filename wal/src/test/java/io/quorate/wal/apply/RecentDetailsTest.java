package io.quorate.wal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryDetails;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentDetailsTest {
    private final RecentOutcomes outcomes = new RecentOutcomes();
    private final RecentDetails details = outcomes.details();

    private Optional<Long> wallClock(long lsn, long clusterMillis) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        return details.between(new Lsn(lsn), new Lsn(lsn + 100))
                .wallClockMillis(new LogEntry(new Lsn(lsn), 1, clusterMillis, record));
    }

    @Test
    void anEntryIsDatedByTheReadingBeforeItAndNeverGoesBack() {
        details.clockChanged(new EntryDetails.Clock(new Lsn(5), 1000, 1010));
        details.clockChanged(new EntryDetails.Clock(new Lsn(9), 200, 1050));

        assertThat(wallClock(4, 10)).isEmpty();
        assertThat(wallClock(8, 50)).contains(1050L);
        assertThat(wallClock(10, 60)).contains(1050L);
        assertThat(wallClock(11, 900)).contains(1100L);
    }

    @Test
    void theOldestDetailsAreForgottenAndAllAtAJump() {
        int last = RecentDetails.MAX_REFUSALS + 1;
        for (int lsn = 1; lsn <= last; lsn++) {
            details.refused(new Lsn(lsn), Optional.of("sold"));
            details.clockChanged(new EntryDetails.Clock(new Lsn(lsn), lsn, 0));
        }

        assertThat(details.between(new Lsn(1), new Lsn(2)).refusals())
                .containsExactly(new EntryDetails.Refused(new Lsn(2), Optional.of("sold")));
        assertThat(wallClock(last - RecentDetails.MAX_CLOCKS, 0)).isEmpty();
        assertThat(wallClock(last, 0)).contains((long) last);
        outcomes.jumpedTo(new Lsn(last));
        assertThat(details.between(new Lsn(1), new Lsn(last))).isEqualTo(EntryDetails.NONE);
    }
}
