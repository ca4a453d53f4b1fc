package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.engine.LogProgress;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Follows a follower whose engine knows nothing of the other member. It has the window of the preset for many shards. */
class KeptLogAbsenceTest {
    private static final long MIB = 1 << 20;
    private static final long WINDOW = 1000;
    private static final OptionalLong SILENCE = OptionalLong.empty();
    private static final Peer OTHER =
            new Peer(new PeerId(new NodeId("n2"), new Incarnation(1)), "127.0.0.1:7002", Role.VOTER);

    private KeptLog kept = new KeptLog(WINDOW, 4 * MIB);
    private long stateBytes = 50 * MIB;
    private long first;
    private long last = -1;

    /** Each entry takes 1 KiB of disk. */
    private void write(long entries) {
        for (long i = 0; i < entries; i++) {
            kept.applied(++last, 960);
        }
    }

    private void checkpoint(OptionalLong answer) {
        kept.measured(new LogProgress(first, last, last, last, 0), (last - first + 1) << 10, 0);
        kept.surveyed(Map.of(OTHER, answer), false, first, stateBytes);
        first = Math.max(first, kept.purgeable(last, -1, List.of(), false) + 1);
    }

    private long leave() {
        write(20_000);
        checkpoint(OptionalLong.of(last));
        return last;
    }

    private void restart() {
        kept = new KeptLog(WINDOW, 4 * MIB);
        kept.opened(last);
    }

    private long length() {
        return last - first + 1;
    }

    @Test
    void whileAllMembersAreCurrentOnlyTheWindowStays() {
        leave();
        assertThat(length()).isEqualTo(WINDOW);
        assertThat(kept.isHolding()).isFalse();
    }

    @Test
    void fiveMinutesOfALargeLedgerStayAndGoOnceTheMemberIsCurrent() {
        stateBytes = 3072 * MIB;
        long left = leave();
        for (int minute = 0; minute < 5; minute++) {
            write(300_000);
            checkpoint(SILENCE);
        }
        assertThat(first).isEqualTo(left);
        assertThat(kept.heldBytes()).isBetween(1455 * MIB, 1470 * MIB);
        assertThat(kept.isOutdated()).isFalse();

        kept.surveyed(Map.of(OTHER, OptionalLong.of(last)), false, first, stateBytes);
        assertThat(kept.isOutdated()).isTrue();
        checkpoint(OptionalLong.of(last));
        assertThat(length()).isEqualTo(WINDOW);
        assertThat(kept.isHolding()).isFalse();
    }

    @Test
    void aMemberThatNeverReturnsLosesItsLogOnceTheStateIsSmaller() {
        long left = leave();
        write(51_000);
        checkpoint(SILENCE);
        assertThat(first).isEqualTo(left);
        write(1000);
        checkpoint(SILENCE);
        assertThat(length()).isBetween(51_200L, 51_300L);
        checkpoint(SILENCE);
        assertThat(length()).isEqualTo(8 * WINDOW);
    }

    @Test
    void aMemberThatReceivesAnotherReplicasCheckpointFindsTheLogAfterIt() {
        long left = leave();
        write(60_000);
        checkpoint(SILENCE);
        checkpoint(SILENCE);
        long received = last;
        write(40_000);
        checkpoint(OptionalLong.of(left));
        assertThat(first).isLessThanOrEqualTo(received);
    }

    @Test
    void theLogOutlastsRestartsButDoesNotGrowWithThem() {
        long left = leave();
        for (int restarts = 0; restarts < 2; restarts++) {
            write(20_000);
            checkpoint(SILENCE);
            restart();
        }
        write(10_000);
        checkpoint(SILENCE);
        assertThat(first).isEqualTo(left);
        assertThat(kept.heldBytes()).isGreaterThan(45 * MIB);

        restart();
        write(10_000);
        checkpoint(SILENCE);
        assertThat(length()).isEqualTo(10_000);
    }

    @Test
    void theLogFromBeforeARestartCountsAgainstTheDiskAtOnce() {
        leave();
        write(20_479);
        checkpoint(SILENCE);
        restart();
        kept.measured(new LogProgress(first, last, last, last, 0), 20 * MIB, 0);
        assertThat(kept.heldBytes()).isEqualTo(20 * MIB);
        kept.measured(new LogProgress(first, last, last, last, 0), 0, 448);
        assertThat(kept.heldBytes()).as("from a sample").isEqualTo(10 * MIB);
    }

    @Test
    void givingUpLeavesOnlyTheWindow() {
        leave();
        write(30_000);
        checkpoint(SILENCE);
        kept.giveUp();
        assertThat(kept.isOutdated()).isTrue();
        checkpoint(SILENCE);
        assertThat(length()).isEqualTo(WINDOW);
        assertThat(kept.isHolding()).isFalse();
    }

    @Test
    void aFullDiskKeepsOnlyTheWindow() {
        leave();
        write(30_000);
        checkpoint(SILENCE);
        assertThat(kept.purgeable(last, -1, List.of(), true)).isEqualTo(last - WINDOW);
    }

    @Test
    void anExplicitWindowGrowsOnlyEightfoldAndBindsTheHeapBudget() {
        assertThat(kept.configuredAfter(0)).isEqualTo(Long.MAX_VALUE);
        kept = new KeptLog(2000, 64 * MIB);
        long left = leave();
        write(30_000);
        checkpoint(SILENCE);
        assertThat(length()).isEqualTo(16_000);
        assertThat(kept.configuredAfter(left)).isEqualTo(last - 16_000);
        assertThat(kept.configuredAfter(last)).isEqualTo(last - 2000);
    }

    @Test
    void theHeapBudgetSparesOnlyWhatAMemberLacksNow() {
        long left = leave();
        write(30_000);
        assertThat(kept.neededAfter(left)).isEqualTo(left);
        assertThat(kept.neededAfter(last)).isEqualTo(last - 1);
    }

    @Test
    void aConfiguredLimitReplacesTheSizeOfTheStateInBothDirections() {
        kept = new KeptLog(WINDOW, 4 * MIB, OptionalLong.of(100 * MIB));
        long left = leave();
        write(90_000);
        checkpoint(SILENCE);
        assertThat(first).isEqualTo(left);

        kept = new KeptLog(WINDOW, 4 * MIB, OptionalLong.of(0));
        kept.opened(last);
        write(5000);
        checkpoint(SILENCE);
        assertThat(length()).isEqualTo(WINDOW);
    }
}
