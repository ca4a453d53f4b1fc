package io.quorate.cli.bench.compare;

import static io.quorate.cli.bench.compare.ComparedState.NONE;
import static io.quorate.cli.bench.compare.ComparedState.ROCKSDB;
import static io.quorate.cli.bench.compare.ComparedSystem.RAFT;
import static io.quorate.cli.bench.compare.ComparedSystem.SOFAJRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.report.ComparePage;
import io.quorate.cli.bench.report.CompareTables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
        ComparePlan plan =
                new ComparePlan(List.of(ComparePhase.values()), 1, 1, 1, 1, 1, 1, 1, List.of(), List.of(), "");
        return new CompareResult("now", "here", plan, List.of(trials), List.of());
    }
}
