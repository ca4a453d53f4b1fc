package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Automatic failover on three real voters and a spare, with a shard of each engine. */
@Tag("integration")
class AutomaticFailoverTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private ClusterAdmin admin;
    private FailoverAdmin failover;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.startAll(4);
        CommandRun.run("init --server " + nodes.servers(3));
        admin = ClusterAdmin.of(nodes.servers(3).split(","));
        failover = FailoverAdmin.of(admin);
        admin.addNode(nodes.address(4));
        run("failover spare on n4");
        for (String engine : ENGINES) {
            run("shards create " + engine + " --consensus " + engine);
            assertThat(admin.members(new ShardId(engine)).roles())
                    .as("new shards avoid the spare")
                    .doesNotContainKey(new NodeId("n4"));
            run("kv put " + engine + " key kept");
        }
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    @Test
    void theClusterMovesLeadersReplacesItsOwnPlannerAndFencesIt() throws IOException {
        badInputChangesNothing();
        leadersLeaveABrokenDiskOnlyOnceFailoverIsEnabled();

        int planner = Integer.parseInt(leader("meta").substring(1));
        nodes.stop(planner);
        eventually(() -> assertThat(run("failover status")).contains("unless it recovers", "[WAITING]"));
        run("failover enable --replace-after 1s");
        awaitDone(Kind.REMOVE_NODE, 1);
        assertReplaced("n" + planner);
        assertThat(run("failover history --limit 100"))
                .contains("shard meta: replace n" + planner + " by n4", "has been FAILED", "1. n4: spare");

        QuorateNode returned = nodes.start(planner).node();
        eventually(() -> assertThat(returned.dismissal().orElse("")).contains("automatic failover"));
        assertThat(returned.host()).isEmpty();
        assertThat(Json.MAPPER
                        .readTree(run("failover disable --json"))
                        .path("enabled")
                        .asBoolean(true))
                .isFalse();
    }

    private void badInputChangesNothing() {
        FailoverPolicy before = failover.policy();
        assertFails("failover enable --replace-after 10ms", ExitCode.USAGE, "from 1 second");
        assertFails("failover enable --max-failed -1", ExitCode.USAGE, "negative");
        assertFails("failover enable --prefer-zones east", ExitCode.REFUSED, "no node is in zone east");
        assertFails("failover maintenance off n9", ExitCode.NOT_FOUND, "no node n9");
        assertFails("failover spare maybe n1", ExitCode.USAGE, "maybe");
        assertThat(failover.policy()).isEqualTo(before);
    }

    private void leadersLeaveABrokenDiskOnlyOnceFailoverIsEnabled() throws IOException {
        List<String> led = List.of("meta", "raft", "paxos");
        led.forEach(shard -> run("leader transfer " + shard + " n1"));
        Path probe = directory.resolve("n1/PROBE");
        Files.move(
                Files.createSymbolicLink(directory.resolve("link"), directory), probe, StandardCopyOption.ATOMIC_MOVE);
        eventually(() ->
                assertThat(run("failover plan")).contains("shard meta: move the leader from n1", "its disk fails"));
        assertThat(led).extracting(this::leader).containsOnly("n1");
        assertThat(failover.history(1)).isEmpty();

        run("failover enable --balance off");
        awaitDone(Kind.MOVE_LEADER, 3);
        assertThat(led).extracting(this::leader).doesNotContain("n1");
        Files.delete(probe);
    }

    /** The shards' leaders look for chunks to rebuild once a minute. */
    @Test
    @Tag("chaos")
    void aNodeWithTheOnlyCopyOfChunksIsKeptAndCleanedUpWhenItReturns() throws IOException {
        Path input = Files.writeString(directory.resolve("input"), "content ".repeat(100_000));
        run("nodes chunks n4 spare");
        run("raid put raft safe " + input + " --redundancy raid5:2+1 --chunk 64KiB");
        run("raid put paxos fragile " + input + " --redundancy raid0:3 --chunk 64KiB");
        run("failover enable --replace-after 1s");
        nodes.stop(1);
        awaitDone(Kind.REPLACE, 4);
        assertReplaced("n1");
        eventually(() -> assertThat(run("failover status")).contains("chunks on n1 have not all been rebuilt"));
        try (ClusterObjects objects = admin.objects(new ShardId("raft"))) {
            eventually(
                    () -> assertThat(objects.store().find("safe").orElseThrow().nodes())
                            .doesNotContain(new NodeId("n1")));
        }

        QuorateNode returned = nodes.start(1).node();
        awaitDone(Kind.DELETE_REPLICA, 4);
        awaitDone(Kind.RESTORE_CHUNK_USE, 1);
        assertThat(returned.host().orElseThrow().shards().all()).isEmpty();
        assertThat(run("nodes list")).doesNotContain("chunks: none");
        run("raid get paxos fragile --save " + directory.resolve("output"));
        assertThat(directory.resolve("output")).hasSameBinaryContentAs(input);
    }

    @Test
    @Tag("chaos")
    void replacementsWhoseSpareDiesAreWithdrawnAndRepeatedWhenItReturns() throws IOException {
        run("failover enable --replace-after 3s");
        run("failover maintenance on n3");
        nodes.stop(3);
        eventually(() -> assertThat(run("failover status")).contains("[MAINTENANCE]"));
        run("failover maintenance off n3");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> nodes.replicas("raft").size() == 3);
        nodes.stop(4);
        eventually(() -> assertThat(failover.history(100))
                .extracting(FailoverDecision::outcome)
                .contains(Outcome.WITHDRAWN)
                .doesNotContain(Outcome.RUNNING));

        nodes.start(4);
        awaitDone(Kind.REMOVE_NODE, 1);
        assertReplaced("n3");
    }

    private void assertReplaced(String old) {
        for (String shard : List.of("meta", "raft", "paxos", "gossip")) {
            assertThat(admin.members(new ShardId(shard)).roles())
                    .hasSize(3)
                    .doesNotContainKey(new NodeId(old))
                    .doesNotContainValue(Role.OBSERVER);
        }
        for (String shard : ENGINES) {
            assertThat(run("kv get " + shard + " key")).contains("kept");
            eventually(() -> assertThat(nodes.replicas(shard))
                    .hasSize(3)
                    .extracting(replica -> replica.digest().join().sha256())
                    .containsOnly(nodes.digest(shard)));
        }
    }

    private void awaitDone(Kind kind, int count) {
        eventually(() -> assertThat(failover.history(100))
                .filteredOn(decision -> decision.action().kind() == kind && decision.outcome() == Outcome.DONE)
                .as(() -> failover.status().toString())
                .hasSizeGreaterThanOrEqualTo(count));
    }

    private String leader(String shard) {
        return admin.typed().leader(new ShardId(shard)).self().node().value();
    }

    private String run(String line) {
        return CommandRun.run(line + " --server " + nodes.servers(3)).out();
    }

    private void assertFails(String line, ExitCode code, String text) {
        CommandRun run = CommandRun.of((line + " --server " + nodes.servers(3)).split(" "));
        assertThat(run.status()).as(run.toString()).isEqualTo(code.status());
        assertThat(run.err()).contains(text);
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }
}
