package io.quorate.bench.comparison.trial;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.measure.Median;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.workload.KeyDistribution;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The outcome of a comparison on the ledger.
 *
 * @param trials one for each distribution and each system that finished with the right sum
 * @param callers the further loads of those systems
 * @param postgresql the figures of PostgreSQL, if it took turns with them and finished
 * @param problems failed transfers, and why the other systems did not finish
 */
public record LedgerResult(
        String startedAt,
        String machine,
        LedgerPlan plan,
        List<Trial> trials,
        Map<ComparedSystem, Map<CallerLoad, CallerLoad.Rounds>> callers,
        @JsonIgnore Optional<PostgresLedger.Result> postgresql,
        List<String> conditions,
        List<String> problems) {
    /**
     * One measured window.
     *
     * @param serverCores the CPU that each server used
     * @param resumeSeconds how long the resumed servers ran without load, until their former leader led again
     * @param sameLeader whether that server still led after the window
     * @param seconds the length of the window
     */
    public record Round(
            PutFigures figures, List<Double> serverCores, double resumeSeconds, boolean sameLeader, double seconds) {}

    /**
     * All rounds of a trial together. Unlike a median, this cannot leave out the round that had the compactions.
     *
     * @param seconds the length of the windows, from which the rate and the latency are taken
     * @param transfers those of the windows and the lead-ins, by which the CPU time is divided
     * @param serverCpuMicros all CPU time of the three servers from the first round to the last, for one transfer
     * @param compilerCpuMicros the part of it that their JIT compilers used
     */
    public record Total(
            double seconds,
            long transfers,
            double perSecond,
            double p99Millis,
            double serverCpuMicros,
            double compilerCpuMicros,
            Compactions compactions) {}

    /**
     * What the table files show of the compactions from the first round to the last. Sizes are the means of the servers.
     *
     * @param cycles the {@linkplain CompactionCycles compaction cycles} that ended
     * @param beganWithCycle whether the first round began at the end of a cycle
     * @param endedWithCycle whether the last round ended at the end of one
     * @param rewrittenBytes the size of the tables that compactions consumed
     */
    public record Compactions(
            int cycles,
            boolean beganWithCycle,
            boolean endedWithCycle,
            long rewrittenBytes,
            long tableBytesBefore,
            long tableBytesAfter) {}

    /**
     * One system's rounds with one distribution. Its own figures are their medians.
     *
     * @param filledBytes the size of the leader's tables after the fill
     * @param finalBytes the same after the last round of all distributions
     * @param checked what the final check found
     * @param peakDisk the most that any server took during the warm-up and the rounds of all distributions
     */
    public record Trial(
            ComparedSystem system,
            long filledBytes,
            long finalBytes,
            String checked,
            List<Round> rounds,
            KeyDistribution distribution,
            Total total,
            DiskUse peakDisk) {
        @JsonProperty
        public double perSecond() {
            return median(PutFigures::perSecond);
        }

        @JsonProperty
        public double p99Millis() {
            return median(PutFigures::p99Millis);
        }

        private double median(ToDoubleFunction<PutFigures> figure) {
            return Median.of(rounds.stream()
                    .map(round -> figure.applyAsDouble(round.figures()))
                    .toList());
        }
    }

    /** A system's medians, divided by those of SOFAJRaft. */
    public record Ratios(double perSecond, double p99Millis) {}

    /** A system's totals with one distribution, divided by those of SOFAJRaft. */
    public record TotalRatios(
            ComparedSystem system,
            KeyDistribution distribution,
            double perSecond,
            double p99Millis,
            double serverCpuMicros) {}

    /** Returns the ratios of the first distribution by system, or none if SOFAJRaft has no figures. */
    @JsonProperty
    public Map<ComparedSystem, Ratios> ratiosToSofajraft() {
        Map<ComparedSystem, Ratios> ratios = new EnumMap<>(ComparedSystem.class);
        trials.stream()
                .filter(trial -> trial.distribution() == plan.distributions().get(0))
                .forEach(trial -> peerOf(trial)
                        .ifPresent(peer -> ratios.put(
                                trial.system(),
                                new Ratios(
                                        trial.perSecond() / peer.perSecond(), trial.p99Millis() / peer.p99Millis()))));
        return ratios;
    }

    @JsonProperty
    public List<TotalRatios> totalRatiosToSofajraft() {
        return trials.stream()
                .flatMap(trial -> peerOf(trial).map(Trial::total).stream()
                        .map(peer -> new TotalRatios(
                                trial.system(),
                                trial.distribution(),
                                trial.total().perSecond() / peer.perSecond(),
                                trial.total().p99Millis() / peer.p99Millis(),
                                trial.total().serverCpuMicros() / peer.serverCpuMicros())))
                .toList();
    }

    /** Returns SOFAJRaft's trial with the same distribution, if it has figures and is not this trial. */
    public Optional<Trial> peerOf(Trial trial) {
        return trials.stream()
                .filter(peer -> peer.system() == ComparedSystem.SOFAJRAFT && peer.system() != trial.system())
                .filter(peer -> peer.distribution() == trial.distribution() && peer.perSecond() > 0)
                .findFirst();
    }

    /** Names the trials that should have covered whole compaction cycles, but did not. */
    @JsonProperty
    public List<String> warnings() {
        if (plan.untilCompactedMillis() == 0) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        for (Trial trial : trials) {
            String limit = trial.system() + "/" + trial.distribution() + ": --until-compacted ran out ";
            if (!trial.total().compactions().beganWithCycle()) {
                warnings.add(limit + "before the first round, so the total may pay for earlier load");
            }
            if (!trial.total().compactions().endedWithCycle()) {
                warnings.add(limit + "in the last round, so the total may leave compactions unpaid");
            }
        }
        return warnings;
    }
}
