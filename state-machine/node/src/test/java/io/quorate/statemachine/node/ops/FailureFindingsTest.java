package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.rocksdb.StallClock;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailureFindingsTest {
    private final ShardMetrics metrics = new ShardMetrics(new ShardId("s"));

    private List<ClusterFinding> findings(long nowNanos) {
        return FailureFindings.of(new NodeId("n1"), new ShardId("s"), metrics.failures(), nowNanos);
    }

    @Test
    void checkpointsThatKeepFailingAreAFindingUntilOneSucceeds() {
        Throwable failure = new UncheckedIOException("checkpoint failed", new IOException("a hard link to OPTIONS"));
        metrics.failures().checkpointFailed(failure);
        assertThat(findings(0)).isEmpty();

        metrics.failures().checkpointFailed(failure);
        assertThat(findings(0)).extracting(ClusterFinding::code).containsExactly(Code.CHECKPOINT_FAILING);
        assertThat(findings(0).get(0).message()).contains("s on n1", "a hard link to OPTIONS");

        metrics.checkpointed(1);
        assertThat(findings(0)).isEmpty();
    }

    @Test
    void aMergeProblemIsAFindingUntilACheckPasses() {
        metrics.failures().mergeChecked(Optional.of("it throws"));
        assertThat(findings(0)).extracting(ClusterFinding::code).containsExactly(Code.MERGE_FAILING);
        assertThat(findings(0).get(0).message()).isEqualTo("s on n1: <<data of s: it throws>>");

        metrics.failures().mergeChecked(Optional.empty());
        assertThat(findings(0)).isEmpty();
    }

    @Test
    void aRejectedIdempotencyKeyIsAFindingForAMinute() {
        long before = System.nanoTime();
        metrics.rejected(RejectReason.IDEMPOTENCY_KEY_REUSED);
        assertThat(findings(before)).isEmpty();

        metrics.rejected(RejectReason.TOO_MANY_IDEMPOTENCY_KEYS);
        assertThat(findings(before)).extracting(ClusterFinding::code).containsExactly(Code.IDEMPOTENCY_KEYS_FULL);
        assertThat(findings(System.nanoTime() + Duration.ofMinutes(1).toNanos()))
                .isEmpty();
    }

    @Test
    void aLastingStallIsAFindingThatNamesItsSetting() {
        StallClock clock = new StallClock();
        metrics.failures().watchStalls(clock::isLasting);
        clock.setWaiting(true, 0);
        assertThat(findings(1)).isEmpty();
        assertThat(findings(Duration.ofMinutes(1).toNanos())).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(Code.STORE_STALLED);
            assertThat(finding.message()).contains("s on n1");
            assertThat(Advice.summary(finding)).contains("backgroundThreads");
        });
    }

    @Test
    void aSessionLimitIsAFindingUntilABatchFindsRoomOrNoneComesForAMinute() {
        metrics.failures().sessionsChecked(Optional.of("is full"), 0);
        assertThat(findings(1)).extracting(ClusterFinding::code).containsExactly(Code.SESSIONS_FULL);
        assertThat(findings(Duration.ofMinutes(1).toNanos())).isEmpty();
        metrics.failures().sessionsChecked(Optional.empty(), 1);
        assertThat(findings(2)).isEmpty();
    }
}
