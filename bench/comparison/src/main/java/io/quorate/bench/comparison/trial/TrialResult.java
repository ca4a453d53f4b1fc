package io.quorate.bench.comparison.trial;

import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.measure.PutFigures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * The figures of one system with one state machine.
 *
 * @param replicaCpu lacks a load after which another server led, or in which nothing succeeded
 * @param warmUps the phase {@code warm}, and the warm-up of each later load
 * @param idle the servers of the idle phase, with the leader first; empty without that phase
 * @param failures why the trial ended early or is not valid; the phases that it completed are still reported
 */
public record TrialResult(
        ComparedSystem system,
        ComparedState stateMachine,
        Map<ComparePhase, PutFigures> loads,
        Map<ComparePhase, ReplicaCpu> replicaCpu,
        Map<ComparePhase, WarmUp.Result> warmUps,
        Map<ComparePhase, LeaderChanges.Gaps> gaps,
        List<IdleServer> idle,
        LeaderChanges.ReadBack readBack,
        List<String> failures) {

    /** A trial that completed no phase. */
    static TrialResult failed(ComparedSystem system, ComparedState stateMachine, String failure) {
        return ofLoads(system, stateMachine, Map.of(), Map.of(), List.of(failure));
    }

    /** A result without warm-ups, gaps or an idle phase. */
    static TrialResult ofLoads(
            ComparedSystem system,
            ComparedState stateMachine,
            Map<ComparePhase, PutFigures> loads,
            Map<ComparePhase, ReplicaCpu> replicaCpu,
            List<String> failures) {
        return new TrialResult(
                system,
                stateMachine,
                loads,
                replicaCpu,
                Map.of(),
                Map.of(),
                List.of(),
                new LeaderChanges.ReadBack(0, 0),
                failures);
    }

    /** The figures of a phase that have ratios and spreads, by name. Those of the idle phase are means of the servers. */
    public Map<String, Double> figures(ComparePhase phase) {
        Map<String, Double> figures = new HashMap<>();
        if (loads.containsKey(phase)) {
            PutFigures load = loads.get(phase);
            figures.put("perSecond", load.perSecond());
            figures.put("p50Millis", load.p50Millis());
            figures.put("p99Millis", load.p99Millis());
            figures.put("serverCpuMicros", load.serverCpuMicros());
        }
        if (replicaCpu.containsKey(phase)) {
            figures.put("leaderMicros", replicaCpu.get(phase).leaderMicros());
            figures.put("followerMicros", replicaCpu.get(phase).followerMicros());
        }
        if (gaps.containsKey(phase)) {
            figures.put("p50Millis", gaps.get(phase).p50Millis());
            figures.put("maxMillis", gaps.get(phase).maxMillis());
        }
        if (phase == ComparePhase.IDLE && !idle.isEmpty()) {
            figures.put("cores", idleMean(IdleServer::cores));
            figures.put("coresWithoutCompilers", idleMean(IdleServer::coresWithoutCompilers));
            figures.put("residentBytes", idleMean(IdleServer::residentBytes));
            figures.put("threads", idleMean(IdleServer::threads));
        }
        return figures;
    }

    private double idleMean(ToDoubleFunction<IdleServer> figure) {
        return idle.stream().mapToDouble(figure).average().orElseThrow();
    }
}
