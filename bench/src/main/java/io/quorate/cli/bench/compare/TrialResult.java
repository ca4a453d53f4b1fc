package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
import java.util.List;
import java.util.Map;

/**
 * The figures of one system with one state machine.
 *
 * @param failures why the trial ended early or is not valid; the phases that it completed are still reported
 */
public record TrialResult(
        ComparedSystem system,
        ComparedState stateMachine,
        Map<ComparePhase, PutFigures> loads,
        Map<ComparePhase, LeaderChanges.Gaps> gaps,
        LeaderChanges.ReadBack readBack,
        List<String> failures) {}
