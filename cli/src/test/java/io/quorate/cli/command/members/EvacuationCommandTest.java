package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EvacuationState;
import io.quorate.statemachine.node.EvacuationSteps;
import io.quorate.statemachine.node.NodeEvacuation;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Moves shards of all engines and a striped file off a dead node and a live one, with interruptions. */
@Tag("integration")
class EvacuationCommandTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    private CommandRun run(ExitCode expected, String command) {
        return nodes.expect(expected, command + " --server " + nodes.servers(3));
    }

    private String ok(String command) {
        return run(ExitCode.OK, command).out();
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    /** Starts a cluster with one shard of each engine. */
    private void startThreeNodes() throws IOException {
        nodes = LocalCluster.daemons(directory).init(3);
        for (String engine : ENGINES) {
            ok("shards create " + engine + " --consensus " + engine);
            ok("kv put " + engine + " apple 3 --concern all");
        }
    }

    @Test
    void aDeadNodeIsReplacedAndALiveOneDrained() throws IOException {
        startThreeNodes();
        Path file = Files.writeString(directory.resolve("file"), "striped\n".repeat(10_000));
        ok("raid put raft file " + file + " --redundancy raid5:2+1");

        checkRefusals();
        nodes.stop(3);
        replaceTheThird();
        drainTheSecond();

        for (String engine : ENGINES) {
            assertThat(ok("kv get " + engine + " apple")).isEqualToIgnoringNewLines("3");
            assertThat(ok("peers list " + engine)).contains("n1.", "n4.", "n6.").doesNotContain("n2.", "n3.", "n5.");
        }
        ok("raid get raft file --save " + directory.resolve("copy"));
        assertThat(directory.resolve("copy")).hasSameBinaryContentAs(file);
        checkLeaderlessShard();
    }

    @Test
    void aNodeThatReturnsWithItsOldReplicasIsStillRemoved() throws IOException {
        startThreeNodes();
        nodes.start(4);
        nodes.stop(3);
        EvacuationSteps.Order order =
                new EvacuationSteps.Order(new NodeId("n3"), Optional.of(nodes.address(4)), Set.of(), Set.of(), false);
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), Duration.ofSeconds(60), line -> {})) {
            EvacuationSteps steps =
                    new EvacuationSteps(admin, order, EvacuationState.NEW, state -> {}, shard -> Optional.empty());
            while (steps.report().moves().size() <= ENGINES.size()) {
                steps.next().orElseThrow().run();
            }

            nodes.start(3);
            for (Optional<Runnable> step = steps.next(); step.isPresent(); step = steps.next()) {
                step.get().run();
            }

            assertThat(steps.report().problems()).isEmpty();
            assertThat(steps.report().removed()).isTrue();
        }
        ENGINES.forEach(engine -> assertThat(ok("kv get " + engine + " apple")).isEqualToIgnoringNewLines("3"));
    }

    private void checkLeaderlessShard() throws IOException {
        ok("shards create lonely --nodes n5");
        nodes.stop(5);
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), Duration.ofSeconds(3), line -> {})) {
            assertThat(NodeEvacuation.of(admin, new NodeId("n6"))
                            .dryRun()
                            .drain(Set.of(), Set.of())
                            .problems())
                    .anyMatch(problem -> problem.startsWith("members of shard lonely"));
        }
    }

    private void checkRefusals() {
        run(ExitCode.NOT_FOUND, "nodes drain n77");
        run(ExitCode.UNAVAILABLE, "nodes replace n3 " + nodes.address(4));
        assertThat(run(ExitCode.REFUSED, "nodes replace n3 " + nodes.address(2)).err())
                .contains("n2 is already a member");
        assertThat(run(ExitCode.PARTLY, "nodes drain n3 --dry-run").out())
                .contains("shard meta: every other node is a member");
    }

    private void replaceTheThird() throws IOException {
        nodes.start(4);
        String replace = "nodes replace n3 " + nodes.address(4);
        assertThat(ok(replace + " --dry-run"))
                .contains("shard paxos: voter would move to n4", "chunks of raft would move");
        assertThat(ok("nodes list")).doesNotContain("n4", "chunks: none");
        interruptAt(
                "takes the place of n3 in shard meta", "n3", evacuation -> evacuation.replaceWith(nodes.address(4)));

        JsonNode report = Json.MAPPER.readTree(ok(replace + " --json"));

        assertThat(report.path("moves").findValuesAsString("shard")).containsExactly("meta", "gossip", "paxos", "raft");
        assertThat(report.path("removed").asBoolean()).isTrue();
        ok("raid status raft");
        assertThat(ok(replace)).isEqualToIgnoringNewLines("node n3 is removed from the cluster");
    }

    private void drainTheSecond() throws IOException {
        nodes.start(5);
        ok("nodes add " + nodes.address(5));
        ok("nodes zone n1 a");
        ok("nodes zone n5 a");
        assertThat(run(ExitCode.PARTLY, "nodes drain n2 --dry-run").out()).contains("more voters into one zone");
        nodes.start(6);
        ok("nodes add " + nodes.address(6));
        ok("failover maintenance on n6");
        run(ExitCode.PARTLY, "nodes drain n2 --dry-run");
        ok("failover maintenance off n6");
        interruptAt("replacement of n2 in shard gossip", "n2", evacuation -> evacuation.drain(Set.of(), Set.of()));
        interruptAt("replacement of n2 in shard paxos", "n2", evacuation -> evacuation.drain(Set.of(), Set.of()));

        CommandRun drain = run(ExitCode.OK, "nodes drain n2");

        assertThat(drain.err()).contains("[1/2] moving shard paxos to n6");
        assertThat(drain.out()).contains("node n2 is drained");
        ok("shards create later");
        assertThat(ok("peers list later"))
                .as("although n2 has the fewest replicas")
                .doesNotContain("n2.");
        ok("shards remove later --yes");
        ok("nodes remove n2 --yes");
    }

    private void interruptAt(String text, String node, Consumer<NodeEvacuation> call) {
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), Duration.ofMinutes(1), line -> {
                    if (line.contains(text)) {
                        throw new CancellationException(line);
                    }
                })) {
            assertThatThrownBy(() -> call.accept(NodeEvacuation.of(admin, new NodeId(node))))
                    .isInstanceOf(CancellationException.class);
        }
    }
}
