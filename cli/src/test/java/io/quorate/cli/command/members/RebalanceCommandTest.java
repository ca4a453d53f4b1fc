package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.statemachine.node.ClusterAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spreads shards of all engines from one node over four, by command and by failover. */
@Tag("integration")
class RebalanceCommandTest {

    private static final List<String> ENGINES = List.of("gossip", "paxos", "raft");

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    private CommandRun run(ExitCode expected, String command) {
        return nodes.expect(expected, command + " --server " + nodes.address(1));
    }

    private String ok(String command) {
        return run(ExitCode.OK, command).out();
    }

    private void add(int node) throws IOException {
        nodes.start(node);
        ok("nodes add " + nodes.address(node));
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void aRebalanceOutlivesItsCommandAndItsPlannerAndFailoverContinuesIt() throws IOException {
        nodes = LocalCluster.daemons(directory).withRealPeriods();
        nodes.start(1);
        ok("init --voters 1");
        for (String engine : ENGINES) {
            ok("shards create " + engine + " --nodes n1 --consensus " + engine);
            ok("kv put " + engine + " apple 3");
        }
        ok("shards create stays --nodes n1");
        add(2);
        add(3);
        assertThat(ok("nodes rebalance --dry-run")).contains("would move from n1 to n2", "would move from n1 to n3");
        assertThat(ok("failover history")).contains("no decisions");

        interruptTheFirstMove();
        assertThat(run(ExitCode.OK, "nodes rebalance").err()).contains("] moving shard paxos from n1 to n3");
        assertThat(ok("nodes rebalance --json")).contains("\"moves\":[]");

        add(4);
        assertThat(ok("failover enable --rebalance on --json")).contains("\"rebalance\":true");
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(ok("peers list raft")).doesNotContain("n1."));
        for (String engine : ENGINES) {
            assertThat(ok("kv get " + engine + " apple")).isEqualToIgnoringNewLines("3");
            assertThat(ok("peers list " + engine)).doesNotContain("n1.");
        }
        assertThat(ok("failover enable --rebalance off --json")).doesNotContain("rebalance");
        ok("failover maintenance on");
        assertThat(run(ExitCode.REFUSED, "nodes rebalance").err()).contains("maintenance off");
    }

    @Test
    @Tag("chaos")
    void theSourceOfOneMoveAndTheTargetOfAnotherStopAndReturn() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.start(1);
        ok("init --voters 1");
        ok("failover spare on n1");
        add(2);
        add(3);
        for (String engine : ENGINES) {
            ok("shards create " + engine + " --nodes n1,n2,n3 --consensus " + engine);
            ok("kv put " + engine + " apple 3 --concern all");
        }
        add(4);

        rebalanceWhileStopping(2);
        rebalanceWhileStopping(4);

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> ok("nodes rebalance"));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> ok("status"));
        for (String engine : ENGINES) {
            assertThat(ok("kv get " + engine + " apple")).isEqualToIgnoringNewLines("3");
            assertThat(Stream.of("n1.", "n2.", "n3.", "n4.").filter(ok("peers list " + engine)::contains))
                    .hasSize(3);
        }
    }

    private void rebalanceWhileStopping(int node) throws IOException {
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), Duration.ofMinutes(1), line -> {})) {
            assertThatThrownBy(() -> FailoverAdmin.of(admin).rebalance(false, line -> {
                        throw new IllegalStateException(line);
                    }))
                    .hasMessageContaining("moving shard");
        }
        nodes.stop(node);
        CommandRun meanwhile = CommandRun.of("nodes", "rebalance", "--timeout", "6s", "--server", nodes.address(1));
        assertThat(meanwhile.status()).as(meanwhile.toString()).isEqualTo(ExitCode.PARTLY.status());
        nodes.start(node);
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(ok("failover history --json")).doesNotContain("RUNNING"));
    }

    private void interruptTheFirstMove() throws IOException {
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(nodes.address(1)), Optional.empty(), Duration.ofMinutes(1), line -> {})) {
            assertThatThrownBy(() -> FailoverAdmin.of(admin).rebalance(false, line -> {
                        throw new IllegalStateException(line);
                    }))
                    .hasMessage("[1/2] moving shard gossip from n1 to n2");
        }
        nodes.stop(1);
        nodes.start(1);
    }
}
