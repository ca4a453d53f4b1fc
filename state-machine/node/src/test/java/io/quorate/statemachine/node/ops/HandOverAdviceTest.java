package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandOverAdviceTest {
    private static final ShardId SHARD = new ShardId("s");

    @ParameterizedTest
    @CsvSource({
        "true, PREPARING, shards split s",
        "true, ABORTING, shards split s --abort",
        "false, COMMITTED, standby switchover s {address}",
        "false, ABORTING, standby switchover s {address} --abort"
    })
    void theFirstCommandContinuesInTheDirectionOfThePlan(boolean split, Stage stage, String command) {
        Optional<Route> division =
                split ? Optional.of(new KeyRanges(List.of(new KeyRanges.Range("", "", SHARD)))) : Optional.empty();
        HandOverPlan plan = new HandOverPlan(
                SHARD, new UUID(1, 2), stage, List.of(), division, Optional.empty(), List.of(), Optional.empty());

        assertThat(ProtectionLapses.stepsFor(plan).get(1).command()).containsExactly(command.split(" "));
    }
}
