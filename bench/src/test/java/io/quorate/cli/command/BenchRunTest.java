package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The benchmarks as commands, with the processes that they start; as short as they get, so that figures mean nothing. */
class BenchRunTest {
    private static final String QUICK = "--jvm-arg=-XX:TieredStopAtLevel=1";
    private static final List<String> SHORT =
            List.of("--duration", "1s", "--warmup-min", "0s", "--warmup-max", "1s", "--heap", "256m", QUICK);

    @TempDir
    private Path directory;

    private CommandRun run(List<String> options, String... command) {
        List<String> args = new ArrayList<>(List.of(command));
        args.addAll(options);
        args.addAll(List.of("--dir", directory.toString()));
        CommandRun run = CommandRun.of(args.toArray(String[]::new));
        assertThat(run.status()).as(run.toString()).isZero();
        return run;
    }

    private static JsonNode json(String text) throws IOException {
        return new JsonMapper().readTree(text);
    }

    private void assertThatNothingIsLeftBut(String... files) throws IOException {
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left.map(file -> file.getFileName().toString())).containsExactlyInAnyOrder(files);
        }
        assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive))
                .as("child processes")
                .isEmpty();
    }

    @Tag("release")
    @Test
    void idleShardsAreMeasuredAtEachStep() throws Exception {
        String command = "bench idle --consensus paxos --shards 1,20 --settle 0s --duration 1s --restart --json";
        JsonNode report = json(run(List.of(QUICK), command.split(" ")).out());
        assertThat(report.path("restarts").findValuesAsString("shards")).containsExactly("20");
        assertThat(report.at("/restarts/0/failoverSeconds").isNumber()).isTrue();
        JsonNode samples = report.at("/recoveries/0/samples");
        JsonNode last = samples.get(samples.size() - 1);
        assertThat(last.path("serving").asInt()).isEqualTo(20);
        assertThat(last.path("elections").asInt()).isGreaterThanOrEqualTo(20);
        assertThat(last.path("cpuSeconds").asDouble()).isPositive();
        JsonNode steps = report.path("steps");
        assertThat(steps.findValuesAsString("shards")).containsExactly("1", "20");
        assertThat(steps.findValuesAsString("node")).containsExactly("n1", "n2", "n3", "n1", "n2", "n3");
        for (String growing : List.of("liveHeapBytes", "openFiles")) {
            assertThat(steps.at("/0/nodes/0/" + growing).asLong())
                    .as(growing)
                    .isPositive()
                    .isLessThan(steps.at("/1/nodes/0/" + growing).asLong());
        }
        assertThatNothingIsLeftBut();
    }

    @Tag("release")
    @Test
    void appendsAreMeasuredAgainstBareRatisAndReported() throws Exception {
        Path file = directory.resolve("bench.json");
        Path page = directory.resolve("bench.html");
        CommandRun run = run(
                SHORT,
                "bench",
                "append",
                "--clients",
                "4",
                "--baseline",
                "--rounds",
                "1",
                "--json",
                file.toString(),
                "--html",
                page.toString());
        JsonNode report = json(Files.readString(file));
        for (String positive :
                List.of("appendsPerSecond", "p50Millis", "p99Millis", "maxMillis", "ratioToBaseline", "ratioToTuned")) {
            assertThat(report.path(positive).isNumber()).as(positive).isTrue();
            assertThat(report.path(positive).asDouble()).as(positive).isPositive();
        }
        assertThat(report.path("system").asString()).isEqualTo("quorate");
        assertThat(report.path("errors").asLong(-1))
                .as("%s", report.path("errorsByKind"))
                .isZero();
        assertThat(report.path("clients").asInt()).isEqualTo(4);
        assertThat(report.path("valueBytes").asInt()).isEqualTo(256);
        assertThat(report.path("mode").asString()).isEqualTo("closed");
        assertThat(report.path("runs").findValuesAsString("system"))
                .containsExactlyInAnyOrder("quorate", "ratis-defaults", "ratis-tuned");
        assertThat(report.path("cpu").path("processes").findValuesAsString("name"))
                .contains("n1", "n2", "n3");
        assertThat(report.path("runs").get(0).path("leader").asString()).isIn("n1", "n2", "n3");
        assertThat(run.out()).contains("quorate 1", "the throughput of bare Ratis tuned");
        assertThat(page).content().contains("</html>", "quorate").doesNotContain("src=\"http");
        assertThatNothingIsLeftBut("bench.json", "bench.html");
    }

    @Test
    @Tag("chaos")
    void shippingToAStandbyIsMeasured() throws Exception {
        List<String> little =
                List.of("--entries", "2000", "--rounds", "2", "--duration", "1s", "--heap", "256m", QUICK);
        JsonNode report = json(run(little, "bench", "ship", "--json").out());
        assertThat(report.path("entries").asLong()).isEqualTo(2000);
        assertThat(report.path("rounds"))
                .hasSize(2)
                .allSatisfy(round ->
                        assertThat(round.path("restoreSeconds").asDouble()).isPositive());
        assertThat(report.path("entriesPerSecond").asDouble()).isPositive();
        assertThatNothingIsLeftBut();
    }

    @Test
    @Tag("chaos")
    void stripesAreMeasured() throws Exception {
        List<String> little = List.of(
                "--file-mib", "4", "--rounds", "1", "--warmup", "0s", "--duration", "1s", "--heap", "256m", QUICK);
        JsonNode report = json(run(little, "bench", "raid", "--redundancy", "raid1:3", "--json")
                .out());
        assertThat(report.path("appendsBeside")).singleElement().matches(rate -> rate.asDouble() > 0);
        assertThatNothingIsLeftBut();
    }

    @Test
    @Tag("chaos")
    void logOnItsWayToStripesIsMeasured() throws Exception {
        List<String> little = List.of(
                "--segments", "1", "--rounds", "1", "--warmup", "1s", "--warmup-rounds", "1", "--heap", "256m", QUICK);
        JsonNode report =
                json(run(little, "bench", "tier", "--redundancy", "raid5:2+1", "--value-bytes", "65536", "--json")
                        .out());
        assertThat(report.path("stored")).singleElement().matches(rate -> rate.asDouble() > 0);
        assertThat(report.path("storedToDisk").asDouble()).isPositive();
        assertThat(report.path("copiedToDisk").asDouble()).isPositive();
        assertThatNothingIsLeftBut();
    }

    @Test
    void whatCannotBeTieredIsRefusedBeforeNodesStart() {
        CommandRun bare = CommandRun.of("bench", "tier", "--redundancy", "raid0:3");
        assertThat(bare.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(bare.err()).contains("--redundancy: log is not kept without redundancy");
        CommandRun large = CommandRun.of("bench", "tier", "--value-bytes", "3000000");
        assertThat(large.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(large.err()).contains("--value-bytes: 1048576 at most");
    }

    @Tag("release")
    @Test
    void readsOfFollowersAndLoadOverSeveralShardsAreMeasured() throws Exception {
        CommandRun run = run(
                SHORT,
                "bench",
                "read",
                "--json",
                "--clients",
                "4",
                "--connections",
                "2",
                "--shards",
                "3",
                "--preset",
                "many-shards",
                "--read-from",
                "secondary",
                "--consistency",
                "bounded=5s");
        JsonNode report = json(run.out());
        assertThat(report.path("readsPerSecond").asDouble()).isPositive();
        assertThat(report.path("appendsPerSecond").asDouble()).isZero();
        assertThat(report.path("errors").asLong(-1))
                .as("%s", report.path("errorsByKind"))
                .isZero();
        JsonNode settings = report.path("settings");
        assertThat(settings.path("shards").asString()).isEqualTo("3");
        assertThat(settings.path("preset").asString()).isEqualTo("many-shards");
        assertThat(settings.path("readFrom").asString()).isEqualTo("secondary");
        assertThat(settings.path("consistency").asString()).isEqualTo("bounded=5s");
        assertThat(report.path("description").asString()).contains("shards 3", "readFrom secondary");
        assertThatNothingIsLeftBut();
    }

    @Test
    @Tag("chaos")
    void anOpenLoopAppendsAtItsRateAndEachNodeKeepsTheEntriesForASlot() throws Exception {
        CommandRun run =
                run(SHORT, "bench append --json --clients 100 --mode open --rate 200 --slot --keep".split(" "));
        JsonNode report = json(run.out());
        assertThat(report.path("mode").asString()).isEqualTo("open");
        assertThat(report.path("errors").asLong(-1))
                .as("%s", report.path("errorsByKind"))
                .isZero();
        assertThat(report.path("appendsPerSecond").asDouble()).isBetween(1.0, 400.0);
        assertThat(report.at("/settings/slot").asString()).isEqualTo("unread");
        String kept = "bench-quorate-1-" + ProcessHandle.current().pid();
        assertThatNothingIsLeftBut(kept);
        for (String node : List.of("n1", "n2", "n3")) {
            try (Stream<Path> files = Files.walk(directory.resolve(kept).resolve(node + "-data/committed"))) {
                assertThat(files.mapToLong(file -> file.toFile().length()).max().orElseThrow())
                        .as("a segment of %s with entries", node)
                        .isGreaterThan(8 << 10);
            }
        }
    }

    @Test
    @Tag("chaos")
    void aLeaderThatIsKilledOrStoppedOrHandsOverShowsAGap() throws Exception {
        for (String disturbance : List.of("kill", "stop", "transfer")) {
            CommandRun run = run(
                    List.of("--warmup", "0s", "--calm", "0s", "--heap", "256m"),
                    "bench",
                    "failover",
                    "--disturbance",
                    disturbance,
                    "--rounds",
                    "1",
                    "--json");
            JsonNode report = json(run.out());
            assertThat(report.path("gapsMillis")).hasSize(1);
            assertThat(report.path("p50Millis").asDouble())
                    .isPositive()
                    .isEqualTo(report.path("gapsMillis").get(0).asDouble())
                    .isEqualTo(report.path("maxMillis").asDouble());
            assertThat(report.path("acknowledged").asLong()).isPositive();
        }
        assertThatNothingIsLeftBut();
    }
}
