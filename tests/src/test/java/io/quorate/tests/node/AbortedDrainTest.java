package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationState;
import io.quorate.statemachine.node.EvacuationSteps;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drain moves a shard from n2 to n3. It is interrupted from its progress callback, and its next runner aborts it. */
@Tag("integration")
class AbortedDrainTest {
    private static final ShardId ORDERS = new ShardId("orders");
    private static final EvacuationSteps.Order DRAIN =
            new EvacuationSteps.Order(new NodeId("n2"), Optional.empty(), Set.of(), Set.of(), false);

    private EvacuationState stored = EvacuationState.NEW;

    private EvacuationSteps steps(ClusterAdmin admin) {
        return new EvacuationSteps(admin, DRAIN, stored, state -> stored = state, shard -> Optional.empty());
    }

    private static void runAll(Supplier<Optional<Runnable>> next) {
        Stream.generate(next)
                .takeWhile(Optional::isPresent)
                .forEach(step -> step.orElseThrow().run());
    }

    private void interruptAt(String text, LocalCluster nodes) {
        try (ClusterAdmin admin = new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
            if (line.contains(text)) {
                throw new CancellationException(line);
            }
        })) {
            assertThatThrownBy(() -> runAll(steps(admin)::next)).isInstanceOf(CancellationException.class);
        }
    }

    @ParameterizedTest(name = "{0}, interrupted at ''{1}''")
    @CsvSource({
        "raft, takes the place, n2, n3",
        "raft, completing, n3, n2",
        "gossip, moving shard, n2, n3",
        "gossip, completing, n3, n2"
    })
    void aMoveIsWithdrawnUntilItsNewcomerCountsAndIsFinishedAfterwards(
            String engine, String step, String stays, String leaves, @TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new LogApplication())) {
            nodes.startAll(3);
            nodes.run("init --voters 1");
            nodes.run("shards create orders --nodes n1,n2 --consensus " + engine);
            interruptAt(step, nodes);

            try (ClusterAdmin admin = nodes.admin()) {
                EvacuationSteps abort = steps(admin);
                runAll(abort::nextOfAbort);

                assertThat(abort.report().problems()).isEmpty();
                assertThat(abort.report().moves()).hasSize(stays.equals("n3") ? 1 : 0);
                assertThat(stored.locks()).isEmpty();
                await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
                    assertThat(admin.members(ORDERS).roles())
                            .isEqualTo(Map.of(new NodeId("n1"), Role.VOTER, new NodeId(stays), Role.VOTER));
                    assertThat(nodes.host(leaves).shards().find(ORDERS)).isEmpty();
                });
            }
        }
    }
}
