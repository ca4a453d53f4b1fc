package io.quorate.failover.operations.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.repair.ClusterRepair.Kind;
import io.quorate.failover.operations.repair.ClusterRepair.Result;
import io.quorate.failover.operations.repair.ClusterRepair.Task;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RepairStateTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final Optional<ShardId> ORDERS = Optional.of(new ShardId("orders"));
    private static final Task DAMAGED =
            new Task(Kind.DAMAGED, N1, "127.0.0.1:7001", ORDERS, "bad checksum", Optional.empty());
    private static final Task WIPED =
            new Task(Kind.WIPED, N1, "127.0.0.1:7001", Optional.empty(), "empty", Optional.empty());
    private static final RepairOptions ONE_SHARD = new RepairOptions(ORDERS, Optional.empty(), false);

    @Test
    void theNextRunnerGetsTheJobAndOnlyTheSuccesses() {
        Result done = new Result(WIPED, true, "refilled");
        RepairState state = RepairState.NEW
                .withChecked(List.of(N1))
                .ending(Optional.of(done))
                .ending(Optional.of(new Result(DAMAGED, false, "no leader")))
                .beginning(DAMAGED, new UUID(1, 2));

        assertThat(state.repaired()).containsExactly(done);
        assertThat(AdminJson.read(AdminJson.asReceived(state), RepairState.class))
                .isEqualTo(state);
    }

    @Test
    void aRepairOfOneShardReportsAWipedNodeAndLeavesItAlone() {
        assertThat(RepairState.covers(ONE_SHARD, WIPED)).isTrue();
        assertThat(RepairState.covers(
                        new RepairOptions(Optional.of(ShardId.METADATA), Optional.empty(), false), DAMAGED))
                .isFalse();
        assertThat(RepairState.withoutRunning(ONE_SHARD, false, DAMAGED)).isEmpty();
        List<Result> results =
                RepairState.withoutRunning(ONE_SHARD, true, WIPED).stream().toList();
        assertThat(results)
                .singleElement()
                .extracting(Result::detail)
                .asString()
                .contains("without a shard");
        assertThat(RepairState.report(results, List.of(), true).complete()).isFalse();
    }

    @Test
    void aDryRunIsCompleteIfNothingIsInTheWay() {
        List<Result> results = List.of(
                RepairState.withoutRunning(RepairOptions.ALL, true, DAMAGED).orElseThrow());

        assertThat(RepairState.report(results, List.of(), true).complete()).isTrue();
        assertThat(RepairState.report(results, List.of("n2 is down"), true).complete())
                .isFalse();
        assertThat(RepairState.report(results, List.of(), false).complete()).isFalse();
    }

    @Test
    void aSecondPlanRepeatsNoTask() {
        List<Result> results = List.of(new Result(DAMAGED, true, "refilled"));

        assertThat(RepairState.isNewDamage(DAMAGED, results)).isFalse();
        assertThat(RepairState.isNewDamage(WIPED, results)).isTrue();
    }
}
