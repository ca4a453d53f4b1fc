package io.quorate.bench.comparison.trial;

import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.measure.Median;
import io.quorate.bench.measure.PutFigures;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Combines the rounds of a comparison. Figures become medians, but every failure, error and lost write still counts. */
final class TrialMedians {
    private TrialMedians() {}

    /** Each round must hold the same systems and state machines in the same order. */
    static List<TrialResult> of(List<List<TrialResult>> rounds) {
        return IntStream.range(0, rounds.get(0).size())
                .mapToObj(index ->
                        trial(rounds.stream().map(round -> round.get(index)).toList()))
                .toList();
    }

    private static TrialResult trial(List<TrialResult> runs) {
        return new TrialResult(
                runs.get(0).system(),
                runs.get(0).stateMachine(),
                byPhase(runs, TrialResult::loads, TrialMedians::load),
                byPhase(runs, TrialResult::replicaCpu, TrialMedians::replicaCpu),
                byPhase(runs, TrialResult::warmUps, TrialMedians::warmUp),
                byPhase(runs, TrialResult::gaps, TrialMedians::gaps),
                idle(runs.stream()
                        .map(TrialResult::idle)
                        .filter(servers -> !servers.isEmpty())
                        .toList()),
                new LeaderChanges.ReadBack(
                        runs.stream().mapToLong(run -> run.readBack().checked()).sum(),
                        runs.stream().mapToLong(run -> run.readBack().lost()).sum()),
                runs.stream().flatMap(run -> run.failures().stream()).toList());
    }

    private static <T> Map<ComparePhase, T> byPhase(
            List<TrialResult> runs, Function<TrialResult, Map<ComparePhase, T>> figures, Function<List<T>, T> combine) {
        Map<ComparePhase, T> combined = new EnumMap<>(ComparePhase.class);
        for (ComparePhase phase : ComparePhase.values()) {
            List<T> completed = runs.stream()
                    .map(run -> figures.apply(run).get(phase))
                    .filter(Objects::nonNull)
                    .toList();
            if (!completed.isEmpty()) {
                combined.put(phase, combine.apply(completed));
            }
        }
        return combined;
    }

    private static PutFigures load(List<PutFigures> runs) {
        return new PutFigures(
                median(runs, PutFigures::perSecond),
                median(runs, PutFigures::p50Millis),
                median(runs, PutFigures::p99Millis),
                median(runs, PutFigures::maxMillis),
                median(runs, PutFigures::serverCpuMicros),
                median(runs, PutFigures::clientCpuMicros),
                median(runs, PutFigures::compilerCpuMicros),
                median(runs, PutFigures::otherCores),
                runs.stream().flatMap(run -> run.errors().stream()).toList(),
                IntStream.range(0, runs.get(0).series().size())
                        .mapToObj(second ->
                                Math.round(median(runs, run -> run.series().get(second))))
                        .toList());
    }

    private static ReplicaCpu replicaCpu(List<ReplicaCpu> runs) {
        return new ReplicaCpu(median(runs, ReplicaCpu::leaderMicros), median(runs, ReplicaCpu::followerMicros));
    }

    private static WarmUp.Result warmUp(List<WarmUp.Result> runs) {
        return new WarmUp.Result(
                runs.stream().allMatch(WarmUp.Result::warm),
                median(runs, WarmUp.Result::seconds),
                median(runs, WarmUp.Result::compilerCores),
                runs.stream().mapToLong(WarmUp.Result::errors).sum());
    }

    private static List<IdleServer> idle(List<List<IdleServer>> runs) {
        return IntStream.range(0, runs.isEmpty() ? 0 : runs.get(0).size())
                .mapToObj(server -> runs.stream().map(run -> run.get(server)).toList())
                .map(server -> new IdleServer(
                        median(server, IdleServer::cores),
                        median(server, IdleServer::coresWithoutCompilers),
                        Math.round(median(server, IdleServer::residentBytes)),
                        Math.round(median(server, IdleServer::threads))))
                .toList();
    }

    private static LeaderChanges.Gaps gaps(List<LeaderChanges.Gaps> runs) {
        return new LeaderChanges.Gaps(
                runs.stream().flatMap(run -> run.millis().stream()).toList(),
                median(runs, LeaderChanges.Gaps::p50Millis),
                median(runs, LeaderChanges.Gaps::maxMillis),
                runs.stream().mapToLong(LeaderChanges.Gaps::errors).sum());
    }

    private static <T> double median(List<T> runs, ToDoubleFunction<T> figure) {
        return Median.of(runs.stream().map(figure::applyAsDouble).toList());
    }
}
