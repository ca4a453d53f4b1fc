package io.quorate.cli.bench.report;

import static io.quorate.cli.bench.compare.ComparedSystem.ETCD;
import static io.quorate.cli.bench.compare.ComparedSystem.RAFT;
import static io.quorate.cli.bench.compare.ComparedSystem.SOFAJRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.bench.compare.ComparePhase;
import io.quorate.cli.bench.compare.ComparePlan;
import io.quorate.cli.bench.compare.CompareResult;
import io.quorate.cli.bench.compare.ComparedState;
import io.quorate.cli.bench.compare.ComparedSystem;
import io.quorate.cli.bench.compare.LedgerPlan;
import io.quorate.cli.bench.compare.LedgerResult;
import io.quorate.cli.bench.compare.TrialResult;
import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.PutFigures;
import io.quorate.cli.bench.workload.KeyDistribution;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class HeadlineReportTest {
    private static final HeadlineReport EMPTY = HeadlineReport.empty("a <b> machine", List.of(RAFT, SOFAJRAFT, ETCD));

    @Test
    void aLoadHasTheMedianAndTheRangeOfItsRounds() {
        HeadlineReport report = EMPTY.with(phases(trial(900, 0), trial(3000, 0), trial(1200, 0)));

        assertThat(lines(report))
                .startsWith("a <b> machine")
                .containsSubsequence(
                        "| Load | Raft | SOFAJRaft | etcd |",
                        "|---|---|---|---|",
                        "| One writer, writes/s | 1,200 (900-3,000) | - | - |",
                        "| Linearizable reads/s | 12,000 (9,000-30,000) | - | - |",
                        "| Gap after a leader's kill, ms | 120 (90.0-300) | - | - |",
                        "| Acknowledged writes lost in the kills | 0 of 30 | - | - |");
        assertThat(report.whyUnfinished()).isEmpty();
    }

    @Test
    void theLedgerComesFirstWithTheTotalOfItsRounds() {
        HeadlineReport report = EMPTY.with(phases(trial(900, 0))).with(ledger());

        assertThat(lines(report))
                .containsSubsequence(
                        "| Ledger of 1024 MiB, Zipfian, transfers/s | 500 (300-900) | 1,000 (600-2,000) | - |",
                        "| One writer, writes/s | 900 | - | - |",
                        "| Ledger of 1024 MiB, Zipfian, median round, transfers/s | 800 | 1,600 | - |",
                        "| Ledger of 1024 MiB, Zipfian, measured; compacted; tables' growth | 60 s; 7 MiB; 2 MiB | 60 s; 7 MiB; 2 MiB | - |");
        assertThat(report.text()).contains("raft/zipfian: --until-compacted ran out in the last round");
    }

    @Test
    void lostWritesAndFailedRoundsStayInTheReportAndFailIt() {
        TrialResult failed = trial(Map.of(), Map.of(), 0, List.of("no leader"));
        HeadlineReport report = EMPTY.with(phases(failed, trial(900, 2))).with(ledger());

        assertThat(lines(report))
                .contains(
                        "| One writer, writes/s | 900 | - | - |",
                        "| Rounds that reached the kill | 1 of 2 | - | - |",
                        "| Acknowledged writes lost in the kills | 2 of 20 | - | - |",
                        "- **Problem:** raft/rocksdb failed: no leader");
        assertThat(report.whyUnfinished().orElseThrow()).contains("no leader", "lost 2 acknowledged writes");
    }

    @Test
    void thePlotDrawsBarsAndRangesOnOneScaleFromZero() throws XPathExpressionException {
        String svg = HeadlinePlot.svg(EMPTY.with(ledger()));

        assertThat(select(svg, "(//*[@class='raft'])[1]/@width")).isEqualTo("42.50");
        assertThat(select(svg, "(//*[@class='sofajraft'])[1]/@width")).isEqualTo("85.00");
        assertThat(select(svg, "(//*[@class='range'])[2]/@x2 - (//*[@class='range'])[2]/@x1"))
                .isEqualTo("119");
        assertThat(svg).contains("transfers/s (more is better)", "p99, ms (less is better)");
        assertThat(select(svg, "count(//*[@class='etcd'])")).isEqualTo("0");
    }

    private static String select(String svg, String path) throws XPathExpressionException {
        return XPathFactory.newInstance().newXPath().evaluate(path, new InputSource(new StringReader(svg)));
    }

    private static List<String> lines(HeadlineReport report) {
        return report.text().replace('\u2013', '-').lines().toList();
    }

    private static PutFigures load(double perSecond) {
        return new PutFigures(perSecond, 1, 2, 3, 40, 5, 10, 0, List.of(), List.of());
    }

    private static TrialResult trial(double perSecond, long lost) {
        return trial(
                Map.of(ComparePhase.ONE, load(perSecond), ComparePhase.READS, load(10 * perSecond)),
                Map.of(ComparePhase.KILLS, LeaderChanges.Gaps.of(List.of(perSecond / 10), 0)),
                lost,
                List.of());
    }

    private static TrialResult trial(
            Map<ComparePhase, PutFigures> loads,
            Map<ComparePhase, LeaderChanges.Gaps> gaps,
            long lost,
            List<String> failures) {
        LeaderChanges.ReadBack readBack = new LeaderChanges.ReadBack(10, lost);
        return new TrialResult(
                RAFT, ComparedState.ROCKSDB, loads, Map.of(), Map.of(), gaps, List.of(), readBack, failures);
    }

    private static CompareResult phases(TrialResult... rounds) {
        ComparePlan plan = new ComparePlan(List.of(), 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, List.of(), List.of(), "", false, 0);
        return new CompareResult(
                "now", "here", plan, Stream.of(rounds).map(List::of).toList(), List.of());
    }

    private static LedgerResult ledger() {
        List<KeyDistribution> keys = List.of(KeyDistribution.ZIPFIAN);
        LedgerPlan plan = new LedgerPlan(1 << 30, 3, 1, 1, 1, 1, List.of(), List.of(), "", keys, 1, Map.of(), 1);
        List<LedgerResult.Trial> trials =
                List.of(transfers(RAFT, 500, 900, 800, 300), transfers(SOFAJRAFT, 1000, 2000, 1600, 600));
        return new LedgerResult("now", "here", plan, trials, List.of(), List.of());
    }

    private static LedgerResult.Trial transfers(ComparedSystem system, double total, double... rates) {
        List<LedgerResult.Round> rounds = DoubleStream.of(rates)
                .mapToObj(rate -> new LedgerResult.Round(load(rate), List.of(), 0, true, 20))
                .toList();
        LedgerResult.Compactions work = new LedgerResult.Compactions(0, true, false, 7 << 20, 1 << 20, 3 << 20);
        return new LedgerResult.Trial(
                system, 1, 1, "", rounds, KeyDistribution.ZIPFIAN, new LedgerResult.Total(60, 1, total, 2, 1, 0, work));
    }
}
