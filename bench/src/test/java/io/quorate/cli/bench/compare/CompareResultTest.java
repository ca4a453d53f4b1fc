package io.quorate.cli.bench.compare;

import static io.quorate.cli.bench.compare.ComparedState.NONE;
import static io.quorate.cli.bench.compare.ComparedState.ROCKSDB;
import static io.quorate.cli.bench.compare.ComparedSystem.RAFT;
import static io.quorate.cli.bench.compare.ComparedSystem.SOFAJRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.report.ColdStartPlot;
import io.quorate.cli.bench.report.ComparePage;
import io.quorate.cli.bench.report.CompareTables;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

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
        TrialResult failed = new TrialResult(
                SOFAJRAFT, ROCKSDB, Map.of(), Map.of(), new LeaderChanges.ReadBack(0, 0), List.of("<no leader>"));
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

    private static TrialResult failed(ComparedSystem system) {
        return new TrialResult(
                system, ROCKSDB, Map.of(), Map.of(), new LeaderChanges.ReadBack(0, 0), List.of("no leader"));
    }

    private static TrialResult trial(ComparedSystem system, ComparedState state, long perSecond, long lost) {
        PutFigures load = new PutFigures(perSecond, 1, 2, 3, 40, 5, 10, 0, List.of(), List.of(perSecond));
        return new TrialResult(
                system,
                state,
                Map.of(ComparePhase.COLD, load),
                Map.of(),
                new LeaderChanges.ReadBack(10, lost),
                List.of());
    }

    private static CompareResult result(TrialResult... trials) {
        return rounds(List.of(List.of(trials)));
    }

    private static CompareResult rounds(List<List<TrialResult>> rounds) {
        ComparePlan plan =
                new ComparePlan(List.of(ComparePhase.values()), 1, 1, 1, 1, 1, 1, 1, List.of(), List.of(), "");
        return new CompareResult("now", "here", plan, rounds, List.of());
    }
}
