package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Tag("integration")
class InterruptedInitTest {
    /** The metadata shard can elect a leader only in the second case. */
    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void theStatusNamesTheCommandThatFinishesIt(String firstWithoutMetadata, @TempDir Path directory)
            throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.startAll(3);
            try (ClusterAdmin admin =
                    new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
                        if (line.equals("metadata shard on " + firstWithoutMetadata)) {
                            throw new CancellationException();
                        }
                    })) {
                assertThatThrownBy(() -> admin.init(3)).isInstanceOf(CancellationException.class);
            }
            if (firstWithoutMetadata.equals("n3")) {
                nodes.eventually("nodes list");
            }

            followAdvice(nodes, 3);
            nodes.run("shards create orders");
            nodes.awaitHealthy();
        }
    }

    @Test
    void aBootstrapIsUnfinishedUntilEveryNodeIsRegistered(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.startAll(3);
            AtomicInteger registrations = new AtomicInteger();
            try (ClusterAdmin admin =
                    new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
                        if (line.matches("node n. at .*") && registrations.incrementAndGet() == 2) {
                            throw new CancellationException();
                        }
                    })) {
                assertThatThrownBy(() -> admin.init(1)).isInstanceOf(CancellationException.class);
            }

            followAdvice(nodes, 1);

            nodes.run("shards create orders --replicas 3");
            nodes.awaitHealthy();
        }
    }

    private static void followAdvice(LocalCluster nodes, int voters) throws IOException {
        CommandRun status = nodes.attempt("status --json --timeout 10s");
        assertThat(status.status()).as("%s", status).isNotZero();
        List<String> advice = new ArrayList<>();
        for (JsonNode finding : LocalCluster.ONE_OBJECT.readTree(status.out()).path("findings")) {
            if (finding.path("code").asString().equals("init_unfinished")) {
                finding.at("/actions/1/command").forEach(word -> advice.add(word.asString()));
                assertThat(finding.at("/steps/1/commandLine").asString()).contains(String.join(" ", advice));
            }
        }
        assertThat(advice).as("%s", status).startsWith("init", "--voters", String.valueOf(voters), "--server");
        nodes.run(String.join(" ", advice));
    }
}
