package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.comparison.report.LedgerReport;
import io.quorate.bench.comparison.trial.LedgerResult.Compactions;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class LedgerResultTest {
    private static final Compactions WHOLE = new Compactions(1, true, true, 777 << 20, 1 << 20, 2 << 20);

    @Test
    void everyReportDividesTheMediansByThoseOfSofajraft() throws IOException {
        LedgerResult result =
                result(trial(ComparedSystem.RAFT, 900, 100, 400), trial(ComparedSystem.SOFAJRAFT, 200, 250, 50));

        JsonNode json = Json.MAPPER.readTree(Output.toJson(result));
        assertThat(json.at("/trials/0/perSecond").asDouble()).isEqualTo(400);
        assertThat(json.at("/ratiosToSofajraft/raft/p99Millis").asDouble()).isEqualTo(0.5);
        assertThat(LedgerReport.text(result)).contains("400 (2.00");
        assertThat(LedgerReport.html(result)).contains("400 (2.00");
    }

    @Test
    void thereAreNoRatiosWithoutSofajraft() {
        assertThat(result(trial(ComparedSystem.RAFT, 100)).ratiosToSofajraft()).isEmpty();
    }

    @Test
    void totalsAreDividedByThoseOfSofajraftWithTheSameDistribution() throws IOException {
        LedgerResult result = result(
                trial(ComparedSystem.RAFT, KeyDistribution.UNIFORM, WHOLE, 100, 100, 700),
                trial(ComparedSystem.SOFAJRAFT, KeyDistribution.UNIFORM, WHOLE, 200),
                trial(ComparedSystem.RAFT, KeyDistribution.ZIPFIAN, WHOLE, 800),
                trial(ComparedSystem.SOFAJRAFT, KeyDistribution.ZIPFIAN, WHOLE, 100));

        JsonNode json = Json.MAPPER.readTree(Output.toJson(result));
        assertThat(json.path("totalRatiosToSofajraft").findValuesAsString("perSecond"))
                .containsExactly("1.5", "8.0");
        assertThat(json.at("/ratiosToSofajraft/raft/perSecond").asDouble()).isEqualTo(0.5);
        assertThat(result.warnings()).isEmpty();
        assertThat(LedgerReport.text(result)).contains("300 (1.50", "800 (8.00", "777");
    }

    @Test
    void everyReportWarnsOfRoundsThatDidNotCoverWholeCycles() {
        LedgerResult result = result(
                trial(ComparedSystem.RAFT, KeyDistribution.UNIFORM, new Compactions(0, true, false, 0, 1, 2), 100),
                trial(ComparedSystem.RAFT, KeyDistribution.ZIPFIAN, new Compactions(1, false, true, 9, 2, 1), 100));

        assertThat(List.of(LedgerReport.text(result), LedgerReport.html(result), Output.toJson(result)))
                .allSatisfy(report -> assertThat(report)
                        .contains(
                                "raft/uniform: --until-compacted ran out in the last round",
                                "raft/zipfian: --until-compacted ran out before the first round"));
        assertThat(result.warnings()).hasSize(2);
    }

    private static LedgerResult result(LedgerResult.Trial... trials) {
        List<KeyDistribution> both = List.of(KeyDistribution.values());
        LedgerPlan plan = new LedgerPlan(
                1 << 20, 3, 1, 1, 1, 1000, List.of(), List.of(), "peers", both, 1000, Map.of(), 1 << 25, false);
        return new LedgerResult(
                "now", "a machine", plan, List.of(trials), Map.of(), Optional.empty(), List.of(), List.of());
    }

    private static LedgerResult.Trial trial(ComparedSystem system, double... rates) {
        return trial(system, KeyDistribution.UNIFORM, WHOLE, rates);
    }

    private static LedgerResult.Trial trial(
            ComparedSystem system, KeyDistribution distribution, Compactions compactions, double... rates) {
        double mean = DoubleStream.of(rates).average().orElseThrow();
        return new LedgerResult.Trial(
                system,
                1 << 20,
                2 << 20,
                "the sum",
                DoubleStream.of(rates)
                        .mapToObj(rate -> new PutFigures(rate, 1, 4000 / rate, 100, 1, 1, 0, 0, List.of(), List.of()))
                        .map(figures -> new LedgerResult.Round(figures, List.of(0.5), 0.1, true, 1))
                        .toList(),
                distribution,
                new LedgerResult.Total(rates.length, 1000, mean, 10, 300, 0, compactions),
                new DiskUse(2 << 20, 3 << 20));
    }
}
