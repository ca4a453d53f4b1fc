package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.wal.resource.HeapShares;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class RatisSettingsTest {
    private static final RatisSettings LAN = RatisSettings.lan();

    private static BatchLimits batches(int maxBatchBytes) {
        return new BatchLimits(1024, maxBatchBytes, 2048, 4, 4096, 1 << 20);
    }

    @Test
    void aBatchMustFitAnEntryWithRoomForWhatIsAroundIt() {
        int largest = LAN.appenderBytes() - RatisSettings.ENTRY_OVERHEAD_BYTES;
        assertThat(LAN.withBatches(batches(largest)).batches().maxBatchBytes()).isEqualTo(largest);
        assertThatThrownBy(() -> LAN.withBatches(batches(largest + 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(String.valueOf(largest + 1))
                .hasMessageContaining(String.valueOf(LAN.appenderBytes()));
        assertThatThrownBy(() -> LAN.withBatches(batches(Integer.MAX_VALUE)))
                .as("no overflow")
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void onlyGroupsGetTheShortThresholdForPauses() {
        RaftProperties properties = LAN.toProperties(Path.of("raft"));
        assertThat(RaftServerConfigKeys.sleepDeviationThreshold(properties))
                .isEqualTo(RaftServerConfigKeys.SLEEP_DEVIATION_THRESHOLD_DEFAULT);

        LAN.addForGroups(properties);

        assertThat(RaftServerConfigKeys.sleepDeviationThreshold(properties).toLong(TimeUnit.MILLISECONDS))
                .isEqualTo(100);
    }

    @Test
    void noPauseOfTheProcessClosesTheServerForGood() {
        assertThat(RaftServerConfigKeys.closeThreshold(LAN.toProperties(Path.of("raft")))
                        .toLong(TimeUnit.DAYS))
                .isGreaterThan(365);
    }

    @Test
    void anAppenderSleepsBehindErrorsUntilAboutTheNextHeartbeat() {
        assertThat(LAN.toProperties(Path.of("raft")).get("raft.server.log.appender.retry.policy"))
                .isEqualTo("10ms,10, 100ms,1000000");
        assertThat(RatisSettings.manyShards()
                        .toProperties(Path.of("raft"))
                        .get("raft.server.log.appender.retry.policy"))
                .isEqualTo("210ms,10, 250ms,1000000");
    }

    @Test
    void deadlinesAreLookedAtRarelyOnlyWhereFailoverTakesLonger() {
        assertThat(LAN.tickMillis()).isEqualTo(10);
        assertThat(RatisSettings.manyShards().tickMillis()).isEqualTo(100);
    }

    @Test
    void whatRatisReadsIsWhatWasChecked() {
        RaftProperties properties = LAN.toProperties(Path.of("raft"));
        assertThat(RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSizeInt())
                .isEqualTo(LAN.appenderBytes());
        assertThat(RaftServerConfigKeys.Log.writeBufferSize(properties).getSizeInt())
                .isEqualTo(LAN.writeBufferBytes());
        assertThat(RaftServerConfigKeys.Log.segmentSizeMax(properties).getSizeInt())
                .isEqualTo(LAN.segmentBytes());
    }

    @Test
    void onlyTheDefaultLogCacheShrinksWithTheHeap() {
        assertThat(LAN.fittedTo(new HeapShares(3L << 30))).isEqualTo(LAN);
        assertThat(LAN.fittedTo(new HeapShares(Long.MAX_VALUE))).isEqualTo(LAN);
        assertThat(LAN.fittedTo(new HeapShares(768 << 20)).segmentBytes()).isEqualTo(8 << 20);
        assertThat(LAN.fittedTo(new HeapShares(768 << 20)).cachedSegmentBytes()).isEqualTo(12 << 20);
        assertThat(LAN.fittedTo(new HeapShares(64 << 20)).segmentBytes()).isEqualTo(LAN.appenderBytes());
        assertThat(RatisSettings.manyShards().fittedTo(new HeapShares(64 << 20)))
                .isEqualTo(RatisSettings.manyShards());
    }

    @Test
    void theLimitForAbsentMembersSurvivesOtherChanges() {
        RatisSettings limited = LAN.withAbsenceLog(5).withFrames(false).fittedTo(new HeapShares(64 << 20));
        assertThat(limited.absenceLogBytes()).hasValue(5);
        assertThatThrownBy(() -> LAN.withAbsenceLog(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theWindowsOfThePresetsAreNoExplicitSettings() {
        for (RatisSettings preset : List.of(LAN, RatisSettings.manyShards())) {
            KeptLog kept = new KeptLog(preset.keptEntries(), preset.keptBytes());
            assertThat(kept.configuredAfter(-1)).isEqualTo(Long.MAX_VALUE);
        }
    }

    /** So that one is on its way to the followers while another is written or applied. */
    @Test
    void everyPresetKeepsMoreThanOneBatchInFlight() {
        assertThat(LAN.batches().maxInFlight()).isGreaterThan(1);
        assertThat(RatisSettings.manyShards().batches().maxInFlight()).isGreaterThan(1);
    }
}
