package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TimelineReserveTest {
    private static final UUID GROUP = new UUID(1, 1);

    @Test
    void plannedDemotionsEndWhileEmergenciesStillHaveTimelines() {
        FollowedLog log = FollowedLog.primary(GROUP);
        while (TimelineReserve.objectionToDemotion(log.standing().history()).isEmpty()) {
            assertThat(TimelineReserve.warning(log.standing().history())).isEmpty();
            demoteAndPromote(log);
        }
        assertThat(TimelineReserve.objectionToDemotion(log.standing().history()).orElseThrow())
                .startsWith("has used 240 of its 256 timelines");

        assertThat(TimelineReserve.warning(log.standing().history())).isPresent();
    }

    private static void demoteAndPromote(FollowedLog log) {
        Bytes promotion = FollowedLog.promotion(GROUP, false);
        log.demote(Bytes.EMPTY);
        assertThat(log.answerToPromotion(promotion)).isEmpty();
        log.promote(new LogEntry(
                new Lsn(log.standing().history().life()), 1, 0, LogRecord.sessionless(EntryKind.PROMOTE, promotion)));
    }
}
