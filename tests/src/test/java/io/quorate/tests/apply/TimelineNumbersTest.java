package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What replicas make of the versions and epochs of a new timeline. */
class TimelineNumbersTest extends KvReplicas {
    @Test
    void noVersionIsUsedAgainByTwoRestoresOfOneBackupWhateverTheClockShows() {
        for (Instant now : List.of(NOON, Instant.EPOCH, Instant.parse("2500-01-01T00:00:00Z"))) {
            Replica original = primary();
            long survivor = original.write();
            Replica first = original.copy();
            Replica second = original.copy();
            List<Long> lost = new ArrayList<>(List.of(original.write(), original.write(), original.write()));
            assertThat(lost).containsExactly(2L, 3L, 4L);
            for (Replica restored : List.of(
                    first.promoted(now), second.promoted(now.plusSeconds(1)).restart())) {
                assertThat(restored.matches(survivor)).isTrue();
                assertThat(restored.machine.numbering().lsnOf(survivor)).contains(new Lsn(1));
                assertThat(lost)
                        .allMatch(version ->
                                restored.machine.numbering().lsnOf(version).isEmpty());
                List<Long> fresh = List.of(restored.write(), restored.write());
                assertThat(fresh).doesNotContainAnyElementsOf(lost).allMatch(version -> version < 1L << 53);
                assertThat(restored.matches(fresh.get(1))).isTrue();
                lost.addAll(fresh);
            }
        }
    }

    @Test
    void aStandbyThatFollowsAcrossARecoveryGivesTheSameVersions() {
        Replica primary = primary("a");
        Replica standby = primary.copy();
        primary.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON));
        long version = primary.restart().write();
        primary.shipTo(standby);
        assertThat(version).isGreaterThan(2);
        assertThat(standby.restart().get(KEY).orElseThrow().version()).isEqualTo(version);
        assertThat(standby.machine.standing().epoch())
                .as("the term that fences senders")
                .isEqualTo(1);
    }

    @Test
    void aSplitKeepsTheVersionsAndEveryTimelineRaisesTheEpoch() {
        Replica whole = primary();
        whole.term = 50;
        whole.write();
        Replica low = whole.half(AT_M, LOW);
        assertThat(low.write()).isEqualTo(low.last().value());
        Replica behindTheClock = low.copy().promoted(NOON.minusSeconds(60));
        behindTheClock.write();
        Replica unstamped = behindTheClock.copy();
        unstamped.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(unstamped.group, false)));
        assertThat(unstamped.write()).isGreaterThan(behindTheClock.write());
        List<Long> epochs =
                List.of(whole.appliedEpoch, low.appliedEpoch, behindTheClock.appliedEpoch, unstamped.appliedEpoch);
        assertThat(epochs).startsWith(50L).isSorted().doesNotHaveDuplicates();
        LogRecord fenced = LogRecord.sessionless(EntryKind.USER, put("a").encode())
                .fencedBy(low.machine.standing().history().tokenOf(low.appliedEpoch));
        assertThat(low.commit(fenced)).isInstanceOf(Committed.class);
    }

    @Test
    void belowLevelTenVersionsStayLsns() {
        Replica replica = new Replica(VersionSupport.EMBEDDING, false);
        replica.write();
        replica.machine.continueIn(UUID.randomUUID(), 1, 99, Optional.of(NOON));
        Replica standby = replica.restart().copy();
        standby.commit(LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(standby.group, false)));
        assertThat(List.of(replica.write(), standby.write(), standby.appliedEpoch))
                .containsExactly(2L, 3L, 1L);
    }

    @Test
    void theRestoreOfAnOlderCopyRaisesTheLevelInTheSameEntry() {
        Replica old = new Replica(VersionSupport.EMBEDDING, false);
        old.write();
        Replica standby = old.copy();
        Replica restored = old.copy().promoted(NOON);
        assertThat(restored.last()).isEqualTo(new Lsn(2));
        long version = restored.write();
        restored.shipTo(standby);
        for (Replica replica : List.of(restored.restart(), standby.restart())) {
            assertThat(replica.machine.versions().featureLevel()).isEqualTo(VersionSupport.OWNERSHIP);
            assertThat(replica.get(KEY).orElseThrow().version())
                    .isEqualTo(version)
                    .isGreaterThan(3);
        }
    }
}
