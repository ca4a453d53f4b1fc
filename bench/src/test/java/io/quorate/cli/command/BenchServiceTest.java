package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.ledger.LedgerApplication;
import io.quorate.cli.manual.ManualPage;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures workloads on a running cluster with mutual TLS, and on the benchmark's own nodes. */
@Tag("release")
class BenchServiceTest {
    private static final String BRIEFLY = " --clients 4 --warmup-min 0 --warmup-max 0 --duration 2s";
    private static final String LEDGER = " --workload ledger --param size=1250KiB";
    private static final String STOCK = """
            import io.quorate.statemachine.app.*;
            import io.quorate.wal.log.*;
            public class Stock implements Application {
                public String name() { return "stock"; }
                public ApplyResult apply(LogEntry entry, StateTransaction state) {
                    return entry.payload().utf8().matches("sell .*[0-4]") ? ApplyResult.refusal("sold out") : ApplyResult.OK;
                }
                public Bytes query(Bytes query, StateView state) { return query; }
            }
            """;

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static String tls;
    private static Path jar;
    private static volatile boolean losesCredits;

    /** The ledger with a planted bug, which a test can turn on. */
    private record FaultyLedger(String name, Application ledger) implements Application {
        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            List<Bytes> accounts = ledger.keysToRead(entry.payload());
            Optional<Bytes> receiver =
                    losesCredits && !accounts.isEmpty() ? state.get(accounts.get(1)) : Optional.empty();
            ApplyResult result = ledger.apply(entry, state);
            receiver.ifPresent(before -> state.put(accounts.get(1), before));
            return result;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return ledger.query(query, view);
        }
    }

    @BeforeAll
    static void startTheCluster() throws IOException {
        Path files = directory.resolve("tls");
        CommandRun.run("certs init " + files + " --nodes n1");
        tls = "--tls-ca %1$s/ca.crt --tls-cert %1$s/operator.crt --tls-key %1$s/operator.key".formatted(files);
        cluster = LocalCluster.daemons(
                        directory, node -> new FaultyLedger(LedgerApplication.NAME, new LedgerApplication()))
                .withOptions(tls);
        cluster.start(1, Files.readString(files.resolve("n1.snippet.yaml")));
        cluster.run("init --voters 1");
    }

    @BeforeAll
    static void packTheGeneratorOfTheGuide() throws IOException {
        Path classes = directory.resolve("classes");
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(Application.class.getName()), "Stock");
        Files.writeString(services.resolve(WorkloadGenerator.class.getName()), "StockLoad");
        Path application = Files.writeString(classes.resolve("Stock.java"), STOCK);
        Path generator = Files.writeString(
                classes.resolve("StockLoad.java"),
                ManualPage.of("docs/benchmarking.md").blocks("java").get(0));
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        jar = directory.resolve("stock.jar");
        runTool("javac", "-proc:none", "-cp", classPath, application.toString(), generator.toString());
        runTool("jar", "cf", jar.toString(), "-C", classes.toString(), ".");
    }

    private static void runTool(String name, String... args) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, args))
                .as(name)
                .isZero();
    }

    @AfterEach
    void noScratchShardIsLeft() {
        losesCredits = false;
        assertThat(cluster.run("shards list --json")).doesNotContain("\"bench-");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void theLedgerIsFilledReadAndCheckedOnAScratchShard() {
        CommandRun run = cluster.expect(
                ExitCode.OK,
                "bench read --replicas 1 --consensus paxos --html " + directory.resolve("read.html") + LEDGER
                        + BRIEFLY);

        assertThat(run.err())
                .contains("check passed: 5,000 accounts with a sum of 5,000,000", " 0 errors", "is removed");
        assertThat(directory.resolve("read.html")).content().contains("workload ledger");
    }

    @Test
    void aWrongSumFailsTheCommand() {
        losesCredits = true;

        CommandRun run = cluster.expect(ExitCode.FAILED, "bench append --replicas 1" + LEDGER + BRIEFLY);

        assertThat(run.err()).contains("the check failed", "should have 5,000 accounts with a sum of 5,000,000");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void anExistingShardNeedsConfirmationAndStays() {
        cluster.run("shards create orders --replicas 1");
        String scan = "kv scan orders --limit 1 --key-encoding hex --value-encoding hex";
        String empty = cluster.run(scan);

        assertThat(cluster.expect(ExitCode.USAGE, "bench read --shard orders --json")
                        .out())
                .contains("--yes");
        assertThat(cluster.expect(ExitCode.USAGE, "bench append --shard orders --yes" + LEDGER)
                        .err())
                .contains("has application 'kv'");
        cluster.expect(ExitCode.NOT_FOUND, "bench append --shard absent --yes");
        assertThat(cluster.run(scan)).isEqualTo(empty);

        cluster.run("bench append --shard orders --yes" + BRIEFLY);
        assertThat(cluster.run(scan)).isNotEqualTo(empty);
    }

    @Test
    void aClusterWithoutTheApplicationRefuses() {
        assertThat(cluster.expect(ExitCode.REFUSED, "bench append" + LEDGER + BRIEFLY)
                        .err())
                .contains("only 1 of 3 replicas");
        assertThat(cluster.expect(ExitCode.REFUSED, "bench append --replicas 1 --workload " + jar)
                        .err())
                .contains("no application 'stock'", "'applications'");
    }

    @Test
    void aSignalRemovesTheScratchShard() throws Exception {
        try (ProcessCluster processes = ProcessCluster.open(directory.resolve("signal"), false)) {
            ChildProcess bench =
                    start(processes, "bench append --replicas 1 --server " + cluster.servers() + " " + tls + LEDGER);
            bench.awaitLine("filled with", LocalCluster.TIMEOUT);
            assertThat(cluster.run("shards list --json")).contains("\"bench-");

            bench.terminate(LocalCluster.TIMEOUT);

            assertThat(bench.output()).contains("is removed");
        }
    }

    @Test
    void aUsersJarRunsOnLocalNodesWhateverTheEnvironmentNames() throws Exception {
        try (ProcessCluster processes = ProcessCluster.open(directory.resolve("local"), false)) {
            ChildProcess bench = start(
                    processes,
                    "bench append --replicas 1 --node-setting directIo=false --keep --workload " + jar + " --dir "
                            + directory + BRIEFLY);

            assertThat(bench.onExit().get(3, TimeUnit.MINUTES))
                    .as(bench::output)
                    .isZero();
            assertThat(bench.output()).contains("filled with 100 commands", "refused a command: sold out");
            assertThat(directory.resolve("bench-quorate-1-" + bench.pid() + "/n1.yaml"))
                    .content()
                    .contains("directIo: false");
        }
    }

    private static ChildProcess start(ProcessCluster processes, String line) throws IOException {
        return processes.start(JavaProcessSpec.of("bench", Main.class, processes.logOf("bench"))
                .withJvmArgs(List.of("-XX:TieredStopAtLevel=1"))
                .withEnv(Map.of("QUORATE_SERVER", cluster.servers()))
                .withArgs(List.of(line.split(" "))));
    }
}
