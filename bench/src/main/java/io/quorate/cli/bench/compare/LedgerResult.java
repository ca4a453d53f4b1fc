package io.quorate.cli.bench.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.cli.bench.measure.Median;
import io.quorate.cli.bench.measure.PutFigures;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * The outcome of a comparison on the ledger.
 *
 * @param trials the systems that finished with the right sum
 * @param problems failed transfers, and why the other systems did not finish
 */
public record LedgerResult(
        String startedAt,
        String machine,
        LedgerPlan plan,
        List<Trial> trials,
        List<String> conditions,
        List<String> problems) {
    /**
     * One measured window.
     *
     * @param serverCores the CPU that each server used
     * @param resumeSeconds how long the resumed servers ran without load, until their former leader led again
     * @param sameLeader whether that server still led after the window
     */
    public record Round(PutFigures figures, List<Double> serverCores, double resumeSeconds, boolean sameLeader) {}

    /**
     * One system's rounds. Its figures are their medians.
     *
     * @param filledBytes the size of the leader's tables after the fill
     * @param finalBytes the same after the last round
     * @param checked what the final check found
     */
    public record Trial(ComparedSystem system, long filledBytes, long finalBytes, String checked, List<Round> rounds) {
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

    /** Returns the ratios by system, or none if SOFAJRaft has no figures. */
    @JsonProperty
    public Map<ComparedSystem, Ratios> ratiosToSofajraft() {
        Map<ComparedSystem, Ratios> ratios = new EnumMap<>(ComparedSystem.class);
        for (Trial peer : trials) {
            if (peer.system() == ComparedSystem.SOFAJRAFT && peer.perSecond() > 0) {
                trials.forEach(trial -> ratios.put(
                        trial.system(),
                        new Ratios(trial.perSecond() / peer.perSecond(), trial.p99Millis() / peer.p99Millis())));
            }
        }
        ratios.remove(ComparedSystem.SOFAJRAFT);
        return ratios;
    }
}
