package io.quorate.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BundleStatusTest {
    @Test
    void theStepsOfAFindingNameNoPlaceAndNoFile() {
        ClusterFinding finding = new ClusterFinding(
                ClusterFinding.Code.POSSIBLE_LOSS,
                "",
                "orders",
                "secret",
                List.of(
                        NextAction.giveUp("raid", "delete", "orders", "secret"),
                        NextAction.giveUp("backup", "delete", "s3://secret/x", "--number", "1,2"),
                        NextAction.run("restore", "orders", "--from", "secret"),
                        NextAction.run("standby", "arbiter", "remove", "orders")));
        ClusterStatus.Node node = new ClusterStatus.Node("n1", "a:1", "", Optional.empty(), Optional.empty());

        List<String> lines = BundleStatus.findings(
                new ClusterStatus(Optional.empty(), List.of(node), List.of(), Optional.empty(), List.of(finding)));

        assertThat(lines.get(0))
                .doesNotContain("secret")
                .contains(
                        "quorate raid delete orders {omitted} --server a:1",
                        "quorate backup delete {omitted} --number 1,2",
                        "quorate standby arbiter remove orders",
                        "\"givesUpData\":true");
    }
}
