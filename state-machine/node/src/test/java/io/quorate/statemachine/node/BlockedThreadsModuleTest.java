package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadWatch.Blocked;
import io.quorate.wal.engine.Work;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockedThreadsModuleTest {
    private static final NodeId NODE = new NodeId("n1");

    private static Blocked query(String shard, int thread, int seconds) {
        return new Blocked(
                Work.of("a query", new ShardId(shard), Work.Pace.PROMPT),
                "n1-query-" + thread,
                Duration.ofSeconds(seconds),
                "Reports.query(Reports.java:7)");
    }

    @Test
    void threadsThatOneCauseBlocksAreOneFinding() {
        assertThat(BlockedThreadsModule.findings(NODE, List.of(query("a", 1, 11), query("a", 2, 15))))
                .containsExactly(
                        new ClusterFinding(
                                ClusterFinding.Code.THREAD_BLOCKED,
                                "n1",
                                "a",
                                "n1: a query of shard a has blocked thread n1-query-2 and 1 more for 15 s, at Reports.query(Reports.java:7)"));
    }

    @Test
    void ofManyCausesTheOldestAreNamed() {
        List<ClusterFinding> findings = BlockedThreadsModule.findings(
                NODE,
                IntStream.range(0, 100).mapToObj(i -> query("s" + i, i, i)).toList());

        assertThat(findings).hasSize(BlockedThreadsModule.MAX_FINDINGS);
        assertThat(findings.get(0).shard()).isEqualTo("s99");
        assertThat(findings.get(findings.size() - 1).message()).endsWith("80 more causes on this node are not listed");
    }
}
