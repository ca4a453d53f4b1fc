package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.bench.comparison.peer.PeerServers;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class BenchCompareTest {
    private static final String SHORT =
            " --cold 1s --duration 500ms --transfers 1 --kills 2 --kill-interval 1s --peer-election-timeout 500ms";
    private static final String EVERY_PHASE =
            SHORT + " --phases cold,warm,256,64,one,reads,transfers,kills,idle --keys 500 --warmup-max 1s --settle 0s";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "compare --systems sofajraft --peer-build . | mvn -Ppeers",
                "compare --systems etcd --state-machines none | without its store",
                "compare --peer-election-timeout 5ms | from 100ms",
                "compare --phases one --svg cold.svg | add cold to --phases",
                "compare --phases reads --state-machines none | nothing to read",
                "compare --warmup-max 5ms | at least 1s",
                "compare --round-trip 2s | at most 200ms",
                "compare --systems sofajraft --tls | only without --tls",
                "compare --ledger 1MiB --tls | --tls does not apply to --ledger",
                "compare --ledger 1MiB --systems etcd | only on raft, paxos and sofajraft",
                "compare --ledger 1MiB --peer-build . | mvn -Ppeers",
                "compare --lead-in 1s | --lead-in needs --ledger",
                "compare --node-setting memory=1GiB | --node-setting needs --ledger",
                "compare --ledger 1MiB --systems raft --node-setting memroy=1GiB | memroy",
                "compare --ledger 1MiB --distributions , | --distributions",
                "figures --peer-build . | mvn -Ppeers",
                "figures --systems , | --systems",
                "figures --distributions , | --distributions",
                "figures --systems postgresql --postgres-bin . | install Debian",
                "compare --systems postgresql | bench figures",
                "ycsb --systems raft-grpc | raft, paxos or etcd",
                "ycsb --systems sofajraft | raft, paxos or etcd",
                "ycsb --systems postgresql | raft, paxos or etcd",
                "ycsb --workloads , | --workloads",
                "ycsb --clients 5000 | at most 4096",
                "growth --keys 10,1 | must not fall",
                "growth --keys 1,2,3 --shards 1,2 | one for each step",
                "growth --shards 10001 | up to 10000"
            })
    void whatCannotBeMeasuredIsRefusedBeforeAnythingStarts(String arguments, String message) {
        CommandRun run = CommandRun.of(("bench " + arguments).split(" "));

        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains(message);
    }

    @Test
    @Tag("release")
    void paxosAndSofajraftGoThroughEveryPhase(@TempDir Path reports) throws IOException {
        Path page = reports.resolve("compare.html");
        JsonNode result = bench(
                "compare --systems paxos,sofajraft --state-machines rocksdb --peer-build peers/target --html " + page
                        + EVERY_PHASE,
                ExitCode.OK);

        assertThat(result.path("trials")).hasSize(2).allSatisfy(BenchCompareTest::assertComplete);
        assertThat(result.path("ratiosToSofajraft").findValuesAsString("phase"))
                .contains("one", "reads", "kills", "idle");
        assertThat(page)
                .content()
                .contains("<svg", "Election timeouts", "Sessions", "leader CPU", "reads/s", "idle server", "JIT cores");
    }

    @Test
    @Tag("release")
    void ledgersTakeTurnsAndKeepTheirSums(@TempDir Path reports) throws IOException {
        Path page = reports.resolve("ledger.html");
        // With so few accounts, the transfers of one batch often share one.
        JsonNode result = bench(
                "compare --ledger 1MiB --systems paxos,sofajraft --rounds 2 --warmup 1s --lead-in 100ms --duration 1s"
                        + " --distributions uniform,zipfian --until-compacted 2s --node-setting memory=48MiB"
                        + " --peer-build peers/target --html " + page,
                ExitCode.OK);

        assertThat(result.path("trials")).hasSize(4).allSatisfy(trial -> {
            assertThat(trial.at("/total/serverCpuMicros").asDouble()).isPositive();
            assertThat(trial.path("rounds")).hasSize(2);
            assertThat(trial.path("p99Millis").asDouble()).isPositive();
            assertThat(trial.path("checked").asString()).isEqualTo("4,096 accounts with a sum of 4,096,000");
        });
        assertThat(result.path("totalRatiosToSofajraft").findValuesAsString("distribution"))
                .containsExactly("uniform", "zipfian");
        assertThat(page)
                .content()
                .contains("transfers/s", "the same 48 MiB", "suspended", "paxos/uniform: --until-compacted ran out");
    }

    @Test
    @Tag("release")
    void aLedgerWhoseServersFailIsReportedAndTheOthersGoOn() throws IOException {
        JsonNode result = bench(
                "compare --ledger 1MiB --systems raft,sofajraft --warmup 100ms --lead-in 100ms --duration 100ms"
                        + " --peer-build peers/target --quorate-jvm-arg=-XX:NoSuchOption",
                ExitCode.FAILED);

        assertThat(result.at("/problems/0").asString()).startsWith("raft failed");
        assertThat(result.path("trials").findValuesAsString("system")).containsExactly("sofajraft");
    }

    @Test
    @Tag("release")
    void etcdGoesThroughEveryPhase() throws IOException {
        assumeTrue(PeerServers.etcdVersion().isPresent(), "etcd is not installed");

        assertComplete(
                bench("compare --systems etcd" + EVERY_PHASE, ExitCode.OK).at("/trials/0"));
    }

    @Test
    @Tag("release")
    void raftIsMeasuredWithTls() throws IOException {
        JsonNode result = run(
                "compare --systems raft --state-machines rocksdb --phases one --duration 1s --tls --keep", ExitCode.OK);

        assertThat(result.at("/trials/0/loads/one/perSecond").asDouble()).isPositive();
        assertThat(directory.toFile().listFiles())
                .singleElement()
                .satisfies(servers -> assertThat(servers.toPath().resolve("n1.yaml"))
                        .content()
                        .contains("tls:"));
    }

    @Test
    @Tag("release")
    void raftRunsWithoutFramesAndSaysThatItDidNotGetWarm() throws IOException {
        JsonNode result = run(
                "compare --systems raft-grpc --state-machines rocksdb --phases warm,reads --keys 500 --duration 1s --warmup-max 1s"
                        + " --steady-compiling 0.001 --keep",
                ExitCode.OK);

        assertThat(result.at("/trials/0/loads/reads/p50Millis").asDouble()).isPositive();
        assertThat(result.at("/warnings/0").asString())
                .isEqualTo("raft-grpc/rocksdb, phase warm: not warm within --warmup-max");
        try (Stream<Path> kept = Files.list(directory)) {
            assertThat(kept)
                    .singleElement()
                    .satisfies(servers ->
                            assertThat(servers.resolve("n1.yaml")).content().contains("frames: false"));
        }
    }

    @Test
    @Tag("release")
    void aSystemThatCannotStartFailsTheCommandButNotTheNextSystem() throws IOException {
        JsonNode result = bench(
                "compare --systems raft,sofajraft --state-machines none --phases one --duration 1s --peer-build peers/target"
                        + " --quorate-jvm-arg=-XX:+NoSuchOption",
                ExitCode.FAILED);

        assertThat(result.at("/problems/0").asString()).contains("raft/none failed", "NoSuchOption");
        assertThat(result.at("/trials/1/loads/one/perSecond").asDouble()).isPositive();
    }

    @Test
    @Tag("release")
    void eachRoundIsReportedAndTheirMedianIsPlotted(@TempDir Path reports) throws IOException {
        Path plot = reports.resolve("cold.svg");
        JsonNode result = bench(
                "compare --systems sofajraft --state-machines none --phases cold --cold 1s --rounds 2 --peer-build peers/target --svg "
                        + plot,
                ExitCode.OK);

        assertThat(result.path("trials")).hasSize(1);
        assertThat(result.path("rounds").findValues("perSecond"))
                .hasSize(2)
                .contains(result.at("/trials/0/loads/cold/perSecond"));
        assertThat(result.at("/spreads/0/figures/perSecond/max"))
                .isEqualTo(result.at("/trials/0/loads/cold/perSecond"));
        assertThat(result.at("/trials/0/warmUps")).isEmpty();
        assertThat(plot).content().contains("<polyline", "2 rounds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos", "etcd"})
    @Tag("release")
    void ycsbVerifiesEveryReadOfItsFourWorkloads(String system) throws IOException {
        assumeTrue(!system.equals("etcd") || PeerServers.etcdVersion().isPresent(), "etcd is not installed");
        JsonNode trial = bench(
                        "ycsb --keys 100 --clients 4 --warmup 0s --duration 500ms --systems " + system, ExitCode.OK)
                .at("/trials/0");

        assertThat(trial.findValuesAsString("name")).containsExactly("load", "a", "b", "c", "f");
        assertThat(trial.at("/phases/0/writes/count").asLong()).isEqualTo(100);
        assertThat(trial.at("/phases/3/verified").asLong()).isPositive();
        assertThat(trial.path("phases"))
                .allSatisfy(phase -> assertThat(phase.path("verified")).isEqualTo(phase.at("/reads/count")));
    }

    @Test
    @Tag("release")
    void aProblemFailsTheYcsbCommand() throws IOException {
        JsonNode result = bench("ycsb --systems raft --jvm-arg=-XX:+NoSuchOption", ExitCode.FAILED);

        assertThat(result.at("/problems/0").asString()).contains("raft", "NoSuchOption");
    }

    @Test
    @Tag("chaos")
    void raftRunsWithoutAStateMachine() throws IOException {
        JsonNode result = bench("compare --systems raft --state-machines none --phases cold --cold 2s", ExitCode.OK);

        assertThat(result.at("/trials/0/loads/cold/perSecond").asDouble()).isPositive();
    }

    @Test
    @Tag("chaos")
    void growthIsMeasuredAtEachStep() throws IOException {
        JsonNode steps = bench(
                        "growth --consensus paxos --shards 1,3 --keys 100,1000 --warmup 0s --duration 1s", ExitCode.OK)
                .path("steps");

        assertThat(steps.findValuesAsString("keys")).containsExactly("100", "1000");
        assertThat(steps).allSatisfy(step -> {
            assertThat(step.at("/appends/errors")).isEmpty();
            assertThat(step.at("/appends/serverCpuMicros").asDouble()).isPositive();
            assertThat(step.at("/idle/2/liveHeapBytes").asLong()).isPositive();
        });
    }

    private static void assertComplete(JsonNode trial) {
        assertThat(trial.path("loads")).hasSize(5).allSatisfy(load -> {
            assertThat(load.path("p50Millis").asDouble()).isPositive();
            assertThat(load.path("errors")).isEmpty();
        });
        assertThat(trial.path("warmUps").propertyNames()).containsExactly("warm", "256", "64", "one", "reads");
        assertThat(trial.path("replicaCpu")).anySatisfy(cpu -> {
            assertThat(cpu.path("leaderMicros").asDouble()).isPositive();
            assertThat(cpu.path("followerMicros").asDouble()).isPositive();
        });
        assertThat(trial.path("idle")).hasSize(3).allSatisfy(server -> {
            assertThat(server.path("residentBytes").asLong()).isPositive();
            assertThat(server.path("threads").asLong()).isGreaterThan(1);
        });
        assertThat(trial.at("/gaps/transfers/millis")).hasSize(1);
        assertThat(trial.at("/gaps/kills/millis")).hasSize(2);
        assertThat(trial.at("/readBack/checked").asLong()).isPositive();
        assertThat(trial.at("/readBack/lost").asLong(-1)).isZero();
    }

    private JsonNode bench(String arguments, ExitCode expected) throws IOException {
        JsonNode result = run(arguments, expected);
        assertThat(directory).isEmptyDirectory();
        return result;
    }

    private JsonNode run(String arguments, ExitCode expected) throws IOException {
        CommandRun run = CommandRun.of(
                ("bench " + arguments + " --jvm-arg=-XX:TieredStopAtLevel=1 --dir " + directory + " --json")
                        .split(" "));
        assertThat(run.status()).as("%s%s", run.err(), run.out()).isEqualTo(expected.status());

        return Json.MAPPER.readTree(run.out());
    }
}
