package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.ManualShell;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.manual.ManualPage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/replication-ha-guide.md, and takes from each topology the nodes that the guide says it can lose. */
@Tag("integration")
class HaGuideTest {
    private static final ManualPage GUIDE = ManualPage.of("docs/replication-ha-guide.md");

    @TempDir
    private Path directory;

    @Test
    void activePassiveSurvivesTheLossOfItsLeader() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/ha")) {
            List<CommandRun> runs = setUp(shell, "### Active-passive", 3);
            assertThat(last(runs)).isEqualTo("3");

            shell.stop(leader(shell, "orders"));

            assertServes(shell);
        }
    }

    @Test
    void activeActiveSpreadsItsLeadersAndSurvivesTheLossOfTwoNodes() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/ha")) {
            List<CommandRun> runs = setUp(shell, "### Active-active", 5);
            assertThat(last(runs)).isEqualTo("3");
            List<String> shards =
                    IntStream.rangeClosed(1, 5).mapToObj(i -> "orders-" + i).toList();
            await().atMost(TwoClusters.PATIENCE).untilAsserted(() -> {
                shell.quorate("leader balance"); // an election on a busy machine can undo the first one
                assertThat(shards.stream().map(shard -> leader(shell, shard)).distinct())
                        .as("nodes that lead a shard of the route; one may lead only the metadata shard")
                        .hasSizeGreaterThanOrEqualTo(4);
            });

            shell.stop("n1", "n2");

            assertServes(shell);
            for (String shard : shards) {
                shell.quorate("kv put " + shard + " plum 7");
                assertThat(shell.quorate("kv get " + shard + " plum")).isEqualTo("7");
            }
        }
    }

    @Test
    void multiMasterTakesWritesAtItsLastNode() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/ha")) {
            List<CommandRun> runs = setUp(shell, "### Multi-master", 3);
            await().atMost(TwoClusters.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(shell.quorate("kv get carts visits")).isEqualTo("3"));
            assertThat(runs.get(2).out()).contains("concern all");

            shell.stop("n1", "n2");

            assertThat(shell.quorate("crdt counter carts visits --by 4")).startsWith("on n3, concern one");
            assertThat(shell.quorate("kv get carts visits")).isEqualTo("7");
        }
    }

    @Test
    void theStandbyTakesOverWhenThePrimaryDatacentreIsLost() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/ha")) {
            setUp(shell, "### Several datacentres", 7);
            await().atMost(TwoClusters.PATIENCE)
                    .untilAsserted(() -> assertThat(shell.quorate("standby list orders --server $EAST"))
                            .contains(", 0 entries behind"));

            shell.stop("n1", "n2", "n3");
            await().atMost(TwoClusters.PATIENCE)
                    .untilAsserted(() -> shell.quorate("kv get orders apple --server $WEST"));

            assertThat(last(shell.run(
                            GUIDE.blocks("### Several datacentres", "sh").get(1))))
                    .isEqualTo("3");
            shell.quorate("kv put orders pear 5 --server $WEST");
            assertThat(shell.quorate("kv get orders pear --server $WEST")).isEqualTo("5");
        }
    }

    @Test
    void twoVotersAndAWitnessSurviveTheLossOfAVoter() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/ha")) {
            List<CommandRun> runs = setUp(shell, "### Two and a witness", 3);
            assertThat(last(runs).lines())
                    .filteredOn(line -> line.contains("n3"))
                    .singleElement()
                    .asString()
                    .containsIgnoringCase("witness");

            shell.stop(leader(shell, "orders"));

            assertServes(shell);
        }
    }

    @Test
    void theRoutineOperationsRunOnTheThreeLocalNodes() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/q")) {
            ReadmeTest.startThreeNodes(shell, GUIDE.blocks("## Start three nodes", "sh"));

            List<String> log = GUIDE.blocks("### Append to a log and read it", "sh");
            assertThat(entriesPrintedBy(shell, log.get(0))).anyMatch(line -> line.matches("\\d+\tsecond"));
            assertThat(entriesPrintedBy(shell, log.get(1))).containsOnlyOnce("first", "second");
            shell.run(GUIDE.blocks("### Stop and restart a node", "sh").get(0));

            shell.stop("n3");
            List<String> replace = GUIDE.blocks("### Replace a dead machine", "sh");
            shell.run(replace.get(0));
            List<CommandRun> runs = shell.follow(GUIDE, replace.get(1));
            assertThat(runs.get(0).out()).contains("n3 ", "does not answer; member of audit, meta, orders");
            assertThat(last(runs)).contains("3 of 3 nodes up", "n1", "n2", "n4");
            // The health monitors learn of the removal at their next poll.
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(shell.quorate("status")).doesNotContain("n3"));

            List<String> drain = GUIDE.blocks("### Drain a node", "sh");
            shell.run(drain.get(0));
            assertThat(last(shell.run(drain.get(1)))).contains("shard orders: voter moved to n5", "n2 is drained");
            assertServes(shell);
        }
    }

    /** Starts the nodes, checks that the section shows the files that it applies, and runs its first shell block. */
    private static List<CommandRun> setUp(ManualShell shell, String heading, int nodes)
            throws IOException, InterruptedException {
        shell.run(GUIDE.blocks("## Choose a topology", "sh").get(0));
        for (int node = 2; node <= nodes; node++) {
            shell.start("n" + node);
        }
        List<String> applied = new ArrayList<>();
        for (String word : GUIDE.blocks(heading, "sh").get(0).split("\\s+")) {
            if (word.startsWith("config/topologies/")) {
                applied.add(Files.readString(Path.of("..", word)));
            }
        }
        assertThat(applied).isNotEmpty().isEqualTo(GUIDE.blocks(heading, "yaml"));
        return shell.run(GUIDE.blocks(heading, "sh").get(0));
    }

    /** {@code log tail} writes entries as bytes to the process's standard output, not to the command's writer. */
    private static List<String> entriesPrintedBy(ManualShell shell, String block)
            throws IOException, InterruptedException {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            shell.run(block);
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static void assertServes(ManualShell shell) {
        assertThat(shell.quorate("kv get orders apple")).isEqualTo("3");
        shell.quorate("kv put orders pear 5");
        assertThat(shell.quorate("kv get orders pear")).isEqualTo("5");
    }

    private static String leader(ManualShell shell, String shard) {
        return shell.quorate("leader show " + shard).split("\\.")[0];
    }

    private static String last(List<CommandRun> runs) {
        return runs.get(runs.size() - 1).out().strip();
    }
}
