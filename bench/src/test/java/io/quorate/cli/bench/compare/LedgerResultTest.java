package io.quorate.cli.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.report.LedgerReport;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class LedgerResultTest {
    @Test
    void everyReportDividesTheMediansByThoseOfSofajraft() throws IOException {
        LedgerResult result =
                result(trial(ComparedSystem.RAFT, 900, 100, 400), trial(ComparedSystem.SOFAJRAFT, 200, 250, 50));

        JsonNode json = new ObjectMapper().readTree(Output.toJson(result));
        assertThat(json.at("/trials/0/perSecond").asDouble()).isEqualTo(400);
        assertThat(json.at("/ratiosToSofajraft/raft/p99Millis").asDouble()).isEqualTo(0.5);
        assertThat(LedgerReport.text(result)).contains("400 (2.00");
        assertThat(LedgerReport.html(result)).contains("400 (2.00");
    }

    @Test
    void thereAreNoRatiosWithoutSofajraft() {
        assertThat(result(trial(ComparedSystem.RAFT, 100)).ratiosToSofajraft()).isEmpty();
    }

    private static LedgerResult result(LedgerResult.Trial... trials) {
        LedgerPlan plan = new LedgerPlan(1 << 20, 3, 1, 1, 1, 1000, List.of(), List.of(), "peers");
        return new LedgerResult("now", "a machine", plan, List.of(trials), List.of(), List.of());
    }

    private static LedgerResult.Trial trial(ComparedSystem system, double... rates) {
        return new LedgerResult.Trial(
                system,
                1 << 20,
                2 << 20,
                "the sum",
                DoubleStream.of(rates)
                        .mapToObj(rate -> new PutFigures(rate, 1, 4000 / rate, 100, 1, 1, 0, 0, List.of(), List.of()))
                        .map(figures -> new LedgerResult.Round(figures, List.of(0.5), 0.1, true))
                        .toList());
    }
}
