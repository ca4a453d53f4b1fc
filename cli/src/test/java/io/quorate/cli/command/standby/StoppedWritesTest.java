package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.failover.operations.handover.StandbySwitchover;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that runs its own steps dies while writes are stopped. The operator then does only what {@code status} lists. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoppedWritesTest {
    private LocalCluster nodes;
    private ClusterAdmin admin;
    private int shards;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        nodes = LocalCluster.daemons(directory).init(1);
        admin = nodes.admin();
    }

    @AfterAll
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    /** Ends a workflow without any cleanup, as the death of its process would. */
    private static void kill(String step, Consumer<Consumer<String>> workflow) {
        assertThatThrownBy(() -> workflow.accept(line -> {
                    if (line.matches(step + ".*")) {
                        throw new CancellationException("killed");
                    }
                }))
                .hasMessage("killed");
    }

    private ShardId create() {
        ShardId shard = new ShardId("s" + shards++);
        nodes.run("shards create " + shard + " --replicas 1");
        nodes.run("kv put " + shard + " first 1");
        return shard;
    }

    /** Runs the commands of the shard's finding, as far as a program may, until it is gone. */
    private void followStatus(ShardId shard) throws IOException {
        assertThat(nodes.json(ExitCode.PARTLY, "status").findValuesAsString("code"))
                .contains("handover_unfinished");
        for (NextAction action : unfinished(shard).orElseThrow().actions()) {
            if (action.kind() == NextAction.Kind.INSPECT || unfinished(shard).isEmpty()) {
                break;
            }
            assertThat(action.givesUpData()).isFalse();
            if (action.kind() == NextAction.Kind.COMMAND) {
                String line = String.join(" ", action.command()).replace("{address}", nodes.address(1));
                nodes.attempt(line + " --yes", step -> {});
            }
        }
        assertThat(unfinished(shard)).isEmpty();
        nodes.awaitHealthy();
    }

    private Optional<ClusterFinding> unfinished(ShardId shard) {
        return ClusterStatus.of(NodeModules.calls(admin).everybody()).findings().stream()
                .filter(finding -> finding.code() == ClusterFinding.Code.HANDOVER_UNFINISHED
                        && finding.shard().equals(shard.value()))
                .findFirst();
    }

    private void assertServes(String name) {
        assertThat(nodes.run("kv get " + name + " first")).contains("1");
        nodes.run("kv put " + name + " later 2");
    }

    @ParameterizedTest
    @CsvSource({"sending,", "promoting shard .*-b,", "changing the routes,", "sending,undoing"})
    void aSplitIsFinishedOrUndone(String step, String stepOfAbort) throws IOException {
        ShardId shard = create();
        String route = "r" + shard;
        NodeModules.calls(admin)
                .onMetadata(
                        ShardOps.CHANGE_ROUTE,
                        new ShardOps.Reroute(
                                route,
                                false,
                                Optional.empty(),
                                Optional.of(new KeyRanges(List.of(new KeyRanges.Range("", "", shard)))),
                                List.of()));
        ShardSplit.Request request =
                new ShardSplit.Request(List.of(), Optional.of("g"), Optional.empty(), LocalCluster.TIMEOUT);
        kill(step, progress -> new ShardSplit(admin, shard, progress).run(request));
        if (stepOfAbort != null) {
            kill(stepOfAbort, progress -> new ShardSplit(admin, shard, progress).abort());
        }
        nodes.expect(ExitCode.REFUSED, "kv put " + shard + " later 2");

        followStatus(shard);

        assertServes(route);
    }

    /** The advised command has neither {@code --name} nor {@code --end-slots}, which the first one needed. */
    @ParameterizedTest
    @CsvSource({"sending,", "promoting,", "sending,undoing"})
    void aSwitchoverIsFinishedOrUndone(String step, String stepOfAbort) throws IOException {
        ShardId shard = create();
        String spare = shard + "-spare";
        nodes.run("standby create " + spare + " --replicas 1");
        nodes.run("standby attach " + shard + " " + nodes.address(1) + " --as " + spare + " --name far");
        nodes.run("slots create " + shard + " reader");
        StandbySwitchover.Request request = new StandbySwitchover.Request("far", List.of(), true, LocalCluster.TIMEOUT);
        kill(step, progress -> new StandbySwitchover(admin, admin, shard, progress).run(request));
        if (stepOfAbort != null) {
            kill(stepOfAbort, progress -> new StandbySwitchover(admin, admin, shard, progress).abort());
        }
        nodes.expect(ExitCode.REFUSED, "kv put " + shard + " later 2");

        followStatus(shard);

        assertServes(stepOfAbort == null ? spare : shard.value());
    }
}
