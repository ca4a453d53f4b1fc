package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.node.ConfigFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParseResult;
import tools.jackson.databind.JsonNode;

/** The demonstration itself, with its real processes and a small input. A busy machine may take longer than a minute. */
class DemoCommandTest {
    private static final String PATIENCE = "5m";

    @TempDir
    private Path directory;

    private Path input(int lines) throws IOException {
        return Files.write(
                directory.resolve("input.txt"),
                IntStream.range(0, lines)
                        .mapToObj(i -> "line " + i + " of the input")
                        .toList());
    }

    private static Set<Long> children() {
        Set<Long> children = new HashSet<>();
        ProcessHandle.current().children().filter(ProcessHandle::isAlive).forEach(child -> children.add(child.pid()));
        return children;
    }

    @Tag("release")
    @Test
    void fiveGossipReplicasEndEqualAfterAPartitionAndAWipedDisk() throws Exception {
        Set<Long> before = children();
        CommandRun run = CommandRun.of(
                "demo",
                "--consensus",
                "gossip",
                "--json",
                "--timeout",
                PATIENCE,
                "--directory",
                "" + directory.resolve("demo"));
        assertThat(run.status()).as(run.toString()).isZero();
        JsonNode report = LocalCluster.ONE_OBJECT.readTree(run.out());
        assertThat(report.path("acknowledged").asInt()).isEqualTo(3000);
        assertThat(report.path("replicas")).hasSize(5).allSatisfy(replica -> {
            assertThat(replica.path("took").asInt()).isPositive();
            assertThat(replica.path("found").asInt()).isEqualTo(3000);
            assertThat(replica.path("counter").asInt()).isEqualTo(15);
        });
        assertThat(children()).isSubsetOf(before);
    }

    @Tag("release")
    @Test
    void aSpareReplacesTheKilledLeaderWithoutAnOperator() throws Exception {
        Set<Long> before = children();
        CommandRun run = CommandRun.of("demo", "failover", "--json", "--directory", "" + directory.resolve("demo"));

        assertThat(run.status()).as(run.toString()).isZero();
        JsonNode report = LocalCluster.ONE_OBJECT.readTree(run.out());
        JsonNode killed = report.path("killed");
        assertThat(killed.path("exitStatus").asInt()).isEqualTo(137);
        assertThat(killed.path("acknowledged").asInt())
                .isPositive()
                .isLessThan(report.path("sent").asInt());
        List<String> voters = report.path("voters").findValuesAsString("node");
        assertThat(voters)
                .hasSize(3)
                .contains("n4")
                .doesNotContain(killed.path("node").asString());
        assertThat(report.path("metadataVoters")).extracting(JsonNode::asString).hasSameElementsAs(voters);
        assertThat(report.path("voters").findValues("found")).containsOnly(report.path("sent"));
        assertThat(children()).isSubsetOf(before);
    }

    @Tag("release")
    @Test
    void everythingIsEqualAndNothingIsLeftBehind() throws Exception {
        Set<Long> before = children();
        Path place = directory.resolve("demo");
        CommandRun run = CommandRun.of(
                "demo",
                "--json",
                "--timeout",
                PATIENCE,
                "--input",
                input(20_000).toString(),
                "--directory",
                "" + place);
        assertThat(run.status()).as(run.toString()).isZero();
        JsonNode report = LocalCluster.ONE_OBJECT.readTree(run.out());
        assertThat(report.path("sent").asInt()).isEqualTo(20_000);
        assertThat(report.path("acknowledged").asInt()).isEqualTo(20_000);
        assertThat(report.path("found").asInt()).isEqualTo(20_000);
        assertThat(report.path("longestGapMillis").asLong())
                .as("a leader was lost")
                .isPositive();
        assertThat(report.path("equal").asBoolean()).isTrue();

        String killed = report.path("killed").path("node").asString();
        assertThat(killed).isIn("n1", "n2", "n3");
        assertThat(report.path("killed").path("exitStatus").asInt())
                .as("128 and SIGKILL")
                .isEqualTo(137);
        assertThat(report.path("killed").path("acknowledged").asInt())
                .as("when its process had ended: the second quarter had begun, and the feed of it had not ended")
                .isBetween(6_250, 9_999);
        assertThat(report.path("added").asString()).isEqualTo("n4");
        List<String> voters = new ArrayList<>();
        Set<String> digests = new HashSet<>();
        Set<Long> positions = new HashSet<>();
        for (JsonNode voter : report.path("voters")) {
            voters.add(voter.path("node").asString());
            digests.add(voter.path("digest").asString());
            positions.add(voter.path("lsn").asLong());
            assertThat(voter.path("entries").asInt()).isEqualTo(20_000);
            assertThat(voter.path("found").asInt()).isEqualTo(20_000);
        }
        assertThat(voters)
                .hasSize(3)
                .contains("n4", killed)
                .doesNotContain(report.path("removed").asString());
        assertThat(digests).hasSize(1).allMatch(digest -> digest.matches("[0-9a-f]{64}"));
        assertThat(positions).hasSize(1).allMatch(lsn -> lsn >= 20_000);
        assertThat(place).doesNotExist();
        assertThat(children()).isSubsetOf(before);
    }

    @Tag("release")
    @Test
    void aStripedFileOutlivesTwoOfItsNodes() throws Exception {
        Set<Long> before = children();
        Path place = directory.resolve("demo");
        Path file = input(100_000);
        CommandRun run = CommandRun.of(
                "demo",
                "raid",
                "--json",
                "--keep",
                "--timeout",
                PATIENCE,
                "--input",
                file.toString(),
                "--directory",
                "" + place);
        assertThat(run.status()).as(run.toString()).isZero();
        JsonNode report = LocalCluster.ONE_OBJECT.readTree(run.out());
        assertThat(report.path("readWithoutThem").asBoolean()).isTrue();
        assertThat(report.path("rebuiltBytes").asLong())
                .isGreaterThan(report.path("bytes").asLong() / 2);
        assertThat(report.path("storageFactor").asDouble()).isBetween(1.5, 1.55);
        assertThat(report.path("findings")).isEmpty();
        assertThat((double) DiskUsage.ofChunks(place) / Files.size(file))
                .as("the factor in whole blocks, with directories")
                .isBetween(1.5, 1.55);
        assertThat(children()).isSubsetOf(before);
    }

    /** Somebody else writes to the shard meanwhile: voters then hold what was never sent. */
    @Tag("release")
    @Test
    void whatIsNotEqualEndsWithANonZeroExit() throws Exception {
        Path place = directory.resolve("demo");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] args = {
            "demo", "--timeout", PATIENCE, "--input", input(8_000).toString(), "--directory", place.toString()
        };
        CompletableFuture<Integer> demo = CompletableFuture.supplyAsync(
                () -> Main.commandLine(new PrintWriter(out, true), new PrintWriter(err, true))
                        .execute(args));
        await().atMost(Duration.ofMinutes(5))
                .until(() -> demo.isDone() || err.toString().contains("feeding"));
        assertThat(demo).as("%s %s", out, err).isNotDone();
        List<String> nodes = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            nodes.add(ConfigFile.read(place.resolve("n" + node + ".yaml"))
                    .listen()
                    .toString());
        }
        Path foreign = Files.writeString(directory.resolve("foreign"), "not of the input\n");
        CommandRun append = CommandRun.of(
                "log",
                "append",
                "demo",
                "--input",
                "" + foreign,
                "--server",
                String.join(",", nodes),
                "--timeout",
                "60s");
        assertThat(append.status()).as(append.toString()).isZero();

        assertThat(demo.get(5, TimeUnit.MINUTES)).as("%s %s", out, err).isEqualTo(ExitCode.FAILED.status());
        assertThat(out.toString()).contains("NOT EQUAL", "8001 entries");
        assertThat(place).doesNotExist();
    }

    @Tag("release")
    @Test
    void whatTakesTooLongIsBrokenOffAndSaysAtWhat() throws Exception {
        Set<Long> before = children();
        Path place = directory.resolve("demo");
        CommandRun run = CommandRun.of(
                "demo", "--json", "--timeout", "2s", "--input", input(10).toString(), "--directory", "" + place);
        assertThat(run.status()).isEqualTo(ExitCode.FAILED.status());
        assertThat(LocalCluster.ONE_OBJECT
                        .readTree(run.out())
                        .path("error")
                        .path("message")
                        .asString())
                .contains("not done within 2s", "starting three nodes", "0 of 10 entries", "--timeout");
        assertThat(place).doesNotExist();
        assertThat(children()).isSubsetOf(before);
    }

    @Test
    void thereIsNoOverallLimitByDefault() {
        ParseResult demo = Main.commandLine(new PrintWriter(new StringWriter()), new PrintWriter(new StringWriter()))
                .parseArgs("demo")
                .subcommand();
        assertThat(demo.commandSpec().findOption("--timeout").<Duration>getValue())
                .isNull();
    }
}
