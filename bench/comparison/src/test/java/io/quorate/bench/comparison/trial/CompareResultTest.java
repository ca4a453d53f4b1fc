package io.quorate.bench.comparison.trial;

import static io.quorate.bench.comparison.trial.ComparedState.NONE;
import static io.quorate.bench.comparison.trial.ComparedState.ROCKSDB;
import static io.quorate.bench.comparison.trial.ComparedSystem.ETCD;
import static io.quorate.bench.comparison.trial.ComparedSystem.RAFT;
import static io.quorate.bench.comparison.trial.ComparedSystem.SOFAJRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.comparison.report.ColdStartPlot;
import io.quorate.bench.comparison.report.ComparePage;
import io.quorate.bench.comparison.report.CompareTables;
import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.measure.ProcessCpu;
import io.quorate.bench.measure.PutFigures;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.json.Json;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;
import tools.jackson.databind.JsonNode;

class CompareResultTest {
    @Test
    void ratiosAreToSofajraftWithTheSameStateMachine() {
        TrialResult raft = trial(RAFT, ROCKSDB, 3000, 0);
        CompareResult result = result(raft, trial(SOFAJRAFT, ROCKSDB, 2000, 0), trial(SOFAJRAFT, NONE, 6000, 0));

        assertThat(result.ratios(raft, ComparePhase.COLD)).containsEntry("perSecond", 1.5);
        assertThat(CompareTables.text(result)).contains("3,000 (1.50\u00d7)");
        assertThat(ComparePage.html(result)).contains("3,000 (1.50\u00d7)", "<polyline");
        assertThat(result.problems()).isEmpty();
    }

    @Test
    void aFailedBaselineGivesNoRatiosAndIsReported() {
        TrialResult failed = TrialResult.failed(SOFAJRAFT, ROCKSDB, "<no leader>");
        CompareResult result = result(trial(RAFT, ROCKSDB, 3000, 0), failed);

        assertThat(result.ratiosToSofajraft()).isEmpty();
        assertThat(ComparePage.html(result)).contains("sofajraft/rocksdb failed: &lt;no leader&gt;");
    }

    @Test
    void lostWritesAreAProblem() {
        assertThat(result(trial(RAFT, ROCKSDB, 3000, 2)).problems())
                .containsExactly("raft/rocksdb lost 2 acknowledged writes");
    }

    @Test
    void severalRoundsGiveMediansAndShowEachRate() {
        CompareResult result = rounds(List.of(
                List.of(trial(RAFT, ROCKSDB, 9000, 0), trial(SOFAJRAFT, ROCKSDB, 2000, 0)),
                List.of(trial(RAFT, ROCKSDB, 1000, 0), trial(SOFAJRAFT, ROCKSDB, 7000, 0)),
                List.of(trial(RAFT, ROCKSDB, 3000, 0), trial(SOFAJRAFT, ROCKSDB, 500, 0))));

        assertThat(result.trials()).hasSize(2);
        assertThat(CompareTables.text(result)).contains("3,000 (1.50\u00d7)", "9,000; 1,000; 3,000");
    }

    @Test
    void theMedianHidesNoRoundThatFailedOrLostWrites() {
        CompareResult result = rounds(List.of(
                List.of(trial(RAFT, ROCKSDB, 3000, 0)), List.of(trial(RAFT, ROCKSDB, 3000, 2)), List.of(failed(RAFT))));

        assertThat(result.problems())
                .containsExactly("raft/rocksdb failed: no leader", "raft/rocksdb lost 2 acknowledged writes");
        assertThat(CompareTables.text(result)).contains("3,000; 3,000; failed");
    }

    @Test
    void thePlotIsAnSvgDocumentWithALineForEachSystemThatCompletedTheColdPhase() throws Exception {
        String svg =
                ColdStartPlot.svg(result(trial(RAFT, ROCKSDB, 3000, 0), failed(SOFAJRAFT), trial(RAFT, NONE, 6000, 0)));

        Document image = DocumentBuilderFactory.newDefaultNSInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(svg)));
        assertThat(image.getElementsByTagNameNS("http://www.w3.org/2000/svg", "polyline")
                        .getLength())
                .isOne();
        assertThat(svg).contains("Raft: 3,000 at 1");
        assertThat(ColdStartPlot.svg(result(failed(RAFT)))).doesNotContain("<polyline");
    }

    @Test
    void cpuTimeIsSplitByRoleWithoutTheCompilers() {
        List<ProcessCpu> servers = List.of(server(0.5, 0.25), server(1, 0.5), server(0.25, 0.125));

        assertThat(ReplicaCpu.of(servers, 1, 10_000)).isEqualTo(new ReplicaCpu(50, 18.75));
        assertThat(ReplicaCpu.of(servers, 2, 10_000)).isEqualTo(new ReplicaCpu(12.5, 37.5));
    }

    @Test
    void readsRolesAndIdleCostAreMediansWithRatiosInEveryReport() throws Exception {
        CompareResult result = rounds(List.of(
                List.of(reader(RAFT, 9, true), reader(SOFAJRAFT, 2, true), reader(ETCD, 1, true)),
                List.of(reader(RAFT, 1, true), reader(SOFAJRAFT, 2, true), reader(ETCD, 1, true)),
                List.of(reader(RAFT, 4, true), reader(SOFAJRAFT, 2, true), reader(ETCD, 1, true))));

        assertThat(CompareTables.text(result).replaceAll(" +", " "))
                .contains(
                        "reads/s",
                        "raft 4,000 (2.00\u00d7)",
                        "raft 40 (2.00\u00d7) 20 (2.00\u00d7)",
                        "raft yes 40 0.05 3",
                        "raft 8.00 (2.00\u00d7) 4.00\u00d7 4.00 16.00 400 40",
                        "raft 9,000; 1,000; 4,000 1.00 to 9.00 2.00 to 18.0 10 to 90 5 to 45",
                        "raft 2.00 to 18.00 100 to 900 10 to 90");
        assertThat(ComparePage.html(result)).contains("reads per second", "leader CPU", "Idle: CPU time", "10 to 90");
        JsonNode json = Json.MAPPER.readTree(Output.toJson(result));
        assertThat(json.at("/trials/0/replicaCpu/reads/leaderMicros").asDouble())
                .isEqualTo(40);
        assertThat(json.at("/trials/0/idle/0/threads").asLong()).isEqualTo(40);
        assertThat(json.at("/ratiosToEtcd/1/figures/cores").asDouble()).isEqualTo(4);
        assertThat(json.at("/spreads/0/figures/p99Millis/max").asDouble()).isEqualTo(18);
        assertThat(result.warnings()).isEmpty();
    }

    @Test
    void oneRoundThatDidNotGetWarmIsReportedWithoutFailingTheComparison() {
        CompareResult result = rounds(List.of(
                List.of(reader(RAFT, 1, true)), List.of(reader(RAFT, 1, false)), List.of(reader(RAFT, 1, true))));

        String warning = "raft/rocksdb, phase reads: not warm within --warmup-max in 1 of 3 rounds";
        assertThat(result.warnings()).containsExactly(warning);
        assertThat(result.trials().get(0).warmUps().get(ComparePhase.READS).warm())
                .isFalse();
        assertThat(CompareTables.text(result)).contains(warning);
        assertThat(ComparePage.html(result)).contains(warning);
        assertThat(result.problems()).isEmpty();
    }

    @Test
    void aLoadWithoutCpuTimeByRoleIsExplained() {
        CompareResult result = result(trial(RAFT, ROCKSDB, 3000, 0));

        assertThat(result.warnings()).singleElement().asString().contains("phase cold: no CPU time by role");
        assertThat(result.spreads()).isEmpty();
    }

    @Test
    void aRoundThatFailedLeavesTheIdleCostOfTheOthers() {
        CompareResult result = rounds(List.of(List.of(failed(RAFT)), List.of(reader(RAFT, 2, true))));

        assertThat(result.trials().get(0).idle())
                .isEqualTo(reader(RAFT, 2, true).idle());
    }

    @Test
    void readsAreNotListedAsFailedWhereThereIsNoStateToRead() {
        TrialResult trial = trial(RAFT, NONE, 3000, 0);

        assertThat(CompareTables.text(rounds(List.of(List.of(trial), List.of(trial)))))
                .doesNotContain(ComparePhase.READS.title());
    }

    private static ProcessCpu server(double cores, double compilerCores) {
        return new ProcessCpu("n", cores, compilerCores, 0, OptionalLong.empty(), OptionalLong.empty());
    }

    private static TrialResult failed(ComparedSystem system) {
        return TrialResult.failed(system, ROCKSDB, "no leader");
    }

    /** A trial of reads and the idle phase, whose figures grow with the scale. */
    private static TrialResult reader(ComparedSystem system, long scale, boolean warm) {
        PutFigures load = new PutFigures(1000 * scale, scale, 2 * scale, 3, 40, 5, 10, 0, List.of(), List.of(1L));
        IdleServer leader = new IdleServer(0.04 * scale, 0.01 * scale, 100 * scale << 20, 10 * scale);
        IdleServer follower = new IdleServer(0.01 * scale, 0.01 * scale, 100 * scale << 20, 10 * scale);
        return new TrialResult(
                system,
                ROCKSDB,
                Map.of(ComparePhase.READS, load),
                Map.of(ComparePhase.READS, new ReplicaCpu(10 * scale, 5 * scale)),
                Map.of(ComparePhase.READS, new WarmUp.Result(warm, 10 * scale, 0.05, 1)),
                Map.of(),
                List.of(leader, follower, follower),
                new LeaderChanges.ReadBack(0, 0),
                List.of());
    }

    private static TrialResult trial(ComparedSystem system, ComparedState state, long perSecond, long lost) {
        PutFigures load = new PutFigures(perSecond, 1, 2, 3, 40, 5, 10, 0, List.of(), List.of(perSecond));
        return new TrialResult(
                system,
                state,
                Map.of(ComparePhase.COLD, load),
                Map.of(),
                Map.of(),
                Map.of(),
                List.of(),
                new LeaderChanges.ReadBack(10, lost),
                List.of());
    }

    private static CompareResult result(TrialResult... trials) {
        return rounds(List.of(List.of(trials)));
    }

    private static CompareResult rounds(List<List<TrialResult>> rounds) {
        ComparePlan plan = new ComparePlan(
                List.of(ComparePhase.values()), 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, List.of(), List.of(), "", false, 0);
        return new CompareResult("now", "here", plan, rounds, List.of());
    }
}
