package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ShardGuardTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final ShardGuard LEASED = new ShardGuard(ShardGuard.Restriction.NEEDS_LEASE, Bytes.utf8("a"));
    private static final ShardGuard HELD = new ShardGuard(ShardGuard.Restriction.NO_PROMOTION, Bytes.utf8("b"));
    private static final LogEntry PROMOTION = new LogEntry(
            new Lsn(2), 1, 0, LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(GROUP, false)));

    private final FollowedLog log = FollowedLog.primary(GROUP);

    private boolean swap(ShardGuard expected, ShardGuard next) {
        return log.changeGuard(new ShardGuard.Swap(expected, next)).isEmpty();
    }

    @Test
    void aRecoveredStandbyLosesItsVoteAndIsNotPromoted() {
        log.demote(Bytes.EMPTY);
        swap(ShardGuard.ABSENT, HELD);
        log.recovered(GROUP, new Lsn(1));
        assertThat(FollowedLog.load(log.drainChange().orElseThrow()).standing().guard())
                .isEqualTo(ShardGuard.IN_DOUBT);
        assertThat(swap(HELD, ShardGuard.ABSENT)).isFalse();
        assertThat(log.answerToPromotion(PROMOTION.payload())).containsInstanceOf(Rejected.class);
        swap(ShardGuard.IN_DOUBT, ShardGuard.ABSENT);
        assertThat(log.answerToPromotion(PROMOTION.payload())).isEmpty();
    }

    @Test
    void aChangeNeedsTheExpectedGuardAndTheRightRole() {
        assertThat(swap(HELD, LEASED)).isFalse();
        assertThat(swap(ShardGuard.ABSENT, HELD)).isFalse();
        log.demote(Bytes.EMPTY);
        assertThat(swap(ShardGuard.ABSENT, LEASED)).isFalse();
        assertThat(log.standing().guard().isAbsent()).isTrue();
    }

    @Test
    void aStandbyIsPromotedOnlyOnceItsGuardAllowsIt() {
        log.demote(Bytes.EMPTY);
        swap(ShardGuard.ABSENT, HELD);
        assertThat(log.answerToPromotion(PROMOTION.payload())).containsInstanceOf(Rejected.class);
        swap(HELD, new ShardGuard(ShardGuard.Restriction.NONE, Bytes.utf8("c")));
        assertThat(log.answerToPromotion(PROMOTION.payload())).isEmpty();
        log.promote(PROMOTION);
        assertThat(log.standing().guard().isAbsent()).isTrue();
    }

    @Test
    void aPrimaryKeepsItsGuardUntilItFollowsASuccessor() {
        swap(ShardGuard.ABSENT, LEASED);
        log.demote(Bytes.EMPTY);
        log.promote(PROMOTION);
        assertThat(log.standing().guard()).isEqualTo(LEASED);
        log.demote(Bytes.EMPTY);
        log.followed(log.standing().history(), PROMOTION);
        assertThat(log.standing().guard().isAbsent()).isTrue();
        assertThat(log.drainChange().orElseThrow().at(4))
                .as("the version without a guard")
                .isEqualTo((byte) 1);
    }

    @Test
    void theStoredFormsAreFixed() {
        assertThat(new ShardGuard.Swap(LEASED, HELD).encode()).isEqualTo(hex("01010261020262"));
        assertThat(ShardGuard.Swap.decode(hex("01010261020262"))).isEqualTo(new ShardGuard.Swap(LEASED, HELD));
        assertThatThrownBy(() -> ShardGuard.Swap.decode(hex("02010261020262"))).hasMessageContaining("version 2");
        assertThatThrownBy(() -> ShardGuard.Swap.decode(hex("01030261020262"))).hasMessageContaining("restriction 3");

        swap(ShardGuard.ABSENT, LEASED);
        Bytes stored = log.drainChange().orElseThrow();
        assertThat(stored.slice(0, stored.length() - Integer.BYTES))
                .isEqualTo(hex("51464c5702" + "00".repeat(27) + "0001" + "00000000000000010000000000000002"
                        + "00".repeat(17) + "010261"));
        assertThat(FollowedLog.load(stored).standing()).isEqualTo(log.standing());
    }

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }
}
