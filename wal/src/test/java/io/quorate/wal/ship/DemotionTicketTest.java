package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DemotionTicketTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final String HISTORY = "0001" + "00000000000000010000000000000002" + "00".repeat(9);
    private static final LogEntry PROMOTION = new LogEntry(
            new Lsn(2), 1, 0, LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(GROUP, false)));

    private final FollowedLog log = FollowedLog.primary(GROUP);
    private final DemotionTicket first = log.standing().ticket();

    private static boolean demote(FollowedLog log, DemotionTicket ticket) {
        return log.demote(new DemotionTicket.Command(ticket, false).encode()).isEmpty();
    }

    private void cancel(DemotionTicket ticket) {
        assertThat(log.demote(new DemotionTicket.Command(ticket, true).encode()))
                .isEmpty();
    }

    @Test
    void aCancelledTicketDemotesNothingEvenAfterARestart() {
        cancel(first);
        FollowedLog restarted = FollowedLog.load(log.drainChange().orElseThrow());

        assertThat(demote(restarted, first)).isFalse();
        assertThat(restarted.isStandby()).isFalse();
        assertThat(demote(restarted, log.standing().ticket())).isTrue();
        assertThat(restarted.isStandby()).isTrue();
    }

    @Test
    void aLateCancellationLeavesTheNextTicketValid() {
        cancel(first);
        DemotionTicket second = log.standing().ticket();
        cancel(first);

        assertThat(demote(log, second)).isTrue();
    }

    @Test
    void aDemotionMayBeRepeatedUntilThePromotion() {
        assertThat(demote(log, first)).isTrue();
        assertThat(demote(log, first)).isTrue();
        log.promote(PROMOTION);

        assertThat(demote(log, first)).isFalse();
        assertThat(log.isStandby()).isFalse();
    }

    @Test
    void aNewShardOfTheSameNameRefusesTheTicket() {
        assertThat(demote(FollowedLog.primary(new UUID(3, 4)), first)).isFalse();
    }

    @Test
    void theStoredFormsStayTheSame() {
        assertThat(hex(new DemotionTicket.Command(first, true).encode()))
                .isEqualTo("ffff0101" + "0000000000000000" + HISTORY);

        log.changeGuard(new ShardGuard.Swap(
                ShardGuard.ABSENT, new ShardGuard(ShardGuard.Restriction.NEEDS_LEASE, Bytes.utf8("a"))));
        cancel(first);
        Bytes stored = log.drainChange().orElseThrow();

        assertThat(hex(stored))
                .startsWith("51464c5703" + "00".repeat(27) + HISTORY + "00".repeat(8) + "0000000000000001" + "01");
        assertThat(FollowedLog.load(stored).standing()).isEqualTo(log.standing());
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
