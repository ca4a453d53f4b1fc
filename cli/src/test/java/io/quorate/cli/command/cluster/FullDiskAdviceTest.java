package io.quorate.cli.command.cluster;

import static io.quorate.cli.command.cluster.StatusSummaryTest.down;
import static io.quorate.cli.command.cluster.StatusSummaryTest.record;
import static io.quorate.cli.command.cluster.StatusSummaryTest.registered;
import static io.quorate.cli.command.cluster.StatusSummaryTest.replica;
import static io.quorate.cli.command.cluster.StatusSummaryTest.shards;
import static io.quorate.cli.command.cluster.StatusSummaryTest.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** A recovery gives up data, so {@code status} advises it only if free space would not bring a majority back. */
class FullDiskAdviceTest {
    private static ObjectNode full(int node, String shard) {
        ObjectNode status = up(node, replica(shard, node, 0).put("problem", "the Raft log cannot be written"));
        ClusterFinding finding = new ClusterFinding(Code.DISK_FULL, "n" + node, "", "the disk is full");
        status.putArray("findings").add(AdminJson.write(finding.toReport()));
        return status;
    }

    private static List<String> advisedWords(StatusSummary summary, Code code) {
        List<ClusterFinding> findings = summary.status().findings().stream()
                .filter(finding -> finding.code() == code)
                .toList();
        assertThat(findings).hasSize(1);
        return findings.getFirst().actions().stream()
                .flatMap(action -> action.command().stream())
                .toList();
    }

    private static StatusSummary orders(ObjectNode... nodes) {
        return StatusSummaryTest.of(registered(1, 2, 3), shards(record("orders", "ACTIVE", 1, 2, 3)), nodes);
    }

    @Test
    void aShardWhoseMajorityOnlyLacksSpaceNeedsNoRecovery() {
        assertThat(advisedWords(orders(full(1, "orders"), full(2, "orders"), down(3)), Code.SHARD_DOWN))
                .doesNotContain("recover");
    }

    @Test
    void metadataWhoseMajorityOnlyLacksSpaceNeedsNoRecovery() {
        StatusSummary summary =
                StatusSummaryTest.of(Optional.empty(), Optional.empty(), full(1, "meta"), full(2, "meta"), down(3));

        assertThat(advisedWords(summary, Code.METADATA_UNAVAILABLE)).doesNotContain("recover");
    }

    @Test
    void aLostMajorityStillNeedsARecoveryIfTheSurvivorIsFull() {
        assertThat(advisedWords(orders(full(1, "orders"), down(2), down(3)), Code.SHARD_DOWN))
                .contains("recover");
    }
}
