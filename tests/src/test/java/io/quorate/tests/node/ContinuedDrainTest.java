package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationState;
import io.quorate.statemachine.node.EvacuationSteps;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ContinuedDrainTest {
    private static final EvacuationSteps.Order DRAIN =
            new EvacuationSteps.Order(new NodeId("n2"), Optional.empty(), Set.of(), Set.of(), false);

    private EvacuationState stored = EvacuationState.NEW;

    private EvacuationSteps steps(ClusterAdmin admin) {
        return new EvacuationSteps(admin, DRAIN, stored, state -> stored = state, shard -> Optional.empty());
    }

    /** A drain is continued when its runner has died, and that node may be the only one that can take the shards. */
    @ParameterizedTest(name = "after the move has begun: {0}")
    @ValueSource(booleans = {false, true})
    void itWaitsForTheOnlyTargetToRestart(boolean begun, @TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new LogApplication())) {
            nodes.startAll(3);
            nodes.run("init --voters 1");
            nodes.run("shards create orders --nodes n1,n2");
            try (ClusterAdmin admin =
                    new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
                        if (line.contains("waiting for [n3]")) {
                            assertThatCode(() -> nodes.start(3)).doesNotThrowAnyException();
                        }
                    })) {
                EvacuationSteps first = steps(admin);
                do {
                    first.next().orElseThrow().run();
                } while (begun && stored.begun().isEmpty());
                nodes.stop(3);

                EvacuationSteps continued = steps(admin);
                Stream.generate(continued::next)
                        .takeWhile(Optional::isPresent)
                        .forEach(step -> step.orElseThrow().run());

                assertThat(continued.report().problems()).isEmpty();
                assertThat(admin.members(new ShardId("orders")).roles())
                        .containsOnlyKeys(new NodeId("n1"), new NodeId("n3"));
            }
        }
    }
}
