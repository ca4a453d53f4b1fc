package io.quorate.bench.comparison.report;

import static io.quorate.bench.comparison.trial.ComparedSystem.POSTGRESQL;
import static io.quorate.bench.comparison.trial.ComparedSystem.RAFT;
import static io.quorate.bench.comparison.trial.ComparedSystem.SOFAJRAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.comparison.trial.CallerLoad;
import io.quorate.bench.comparison.trial.CallerLoad.Window;
import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.ComparePlan;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.ComparedState;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.DiskUse;
import io.quorate.bench.comparison.trial.LedgerPlan;
import io.quorate.bench.comparison.trial.LedgerResult;
import io.quorate.bench.comparison.trial.PostgresLedger;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.comparison.trial.WarmUp;
import io.quorate.bench.failover.LeaderChanges;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.workload.KeyDistribution;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class HeadlineReportTest {
    private static final HeadlineReport EMPTY =
            HeadlineReport.empty("a <b> machine", List.of(RAFT, SOFAJRAFT, POSTGRESQL));
    private static final DiskUse DISK = new DiskUse(1500L << 20, 2000L << 20);
    private static final CallerLoad.Rounds ROUNDS =
            new CallerLoad.Rounds(List.of(new Window(60, 8), new Window(80, 10)), new Window(70, 9));

    @Test
    void aLoadHasTheMedianAndTheRangeOfItsRounds() {
        HeadlineReport report = EMPTY.with(phases(trial(900, 0), trial(3000, 0), trial(1200, 0)));

        assertThat(lines(report))
                .startsWith("a <b> machine")
                .containsSubsequence(
                        "| Load | Raft | SOFAJRaft | PostgreSQL |",
                        "|---|---|---|---|",
                        "| One writer, writes/s | 1,200 (900-3,000) | - | - |",
                        "| Linearizable reads/s | 12,000 (9,000-30,000) | - | - |",
                        "| Gap after a leader's kill, median of 3, ms | 120 (90.0-300) | - | - |",
                        "| Acknowledged writes lost in the kills | 0 of 30 | - | - |");
        assertThat(report.whyUnfinished()).isEmpty();
    }

    @Test
    void theLedgerHasTheTotalOfItsRoundsBesideWhatItLeftUnpaid() {
        HeadlineReport report = EMPTY.with(ledger()).with(phases(trial(900, 0)));

        assertThat(lines(report))
                .containsSubsequence(
                        "| Ledger on tables, default memory, Zipfian, transfers/s | 500 (300-900); unpaid: an unfinished cycle, +2 MiB of SST files | 1,000 (600-2,000); unpaid: an unfinished cycle, +2 MiB of SST files | - |",
                        "| Ledger on tables, default memory, a store's peak on disk, MiB | 1,500; 2,000 in all | 1,500; 2,000 in all | - |",
                        "| One writer, writes/s | 900 | - | - |",
                        "| Ledger on tables, default memory, Zipfian, median round, transfers/s | 800 | 1,600 | - |",
                        "| Ledger on tables, default memory, Zipfian, measured; compacted; tables' growth | 60 s; 7 MiB; 2 MiB | 60 s; 7 MiB; 2 MiB | - |");
        assertThat(report.text()).contains("raft/zipfian: --until-compacted ran out in the last round");
    }

    @Test
    void eachPairHasRowsOfItsOwn() {
        HeadlineReport report = EMPTY.with(
                        result(
                                Map.of(),
                                Optional.empty(),
                                uniform(RAFT, 500, 3 << 20),
                                uniform(SOFAJRAFT, 400, 201 << 20)),
                        List.of(RAFT, SOFAJRAFT))
                .with(result(Map.of(), postgres(Map.of()), uniform(RAFT, 250, 3 << 20)), List.of(RAFT, POSTGRESQL));

        assertThat(lines(report))
                .containsSubsequence(
                        "| Ledger on tables, default memory, Raft and SOFAJRaft, transfers/s | 500 | 400; unpaid: +200 MiB of SST files | - |",
                        "| Ledger on tables, default memory, Raft and PostgreSQL, transfers/s | 250 | - | 70 (60-80); unpaid: a checkpoint of 6 s |",
                        "| Ledger on tables, default memory, Raft and PostgreSQL, p99, ms | 2.00 | - | 9.00 (8.00-10.0); 64 clients |",
                        "| Ledger on tables, default memory, Raft and PostgreSQL, median round, transfers/s | 250 | - | 80 |");
    }

    @Test
    void systemsThatRanApartNeverShareARow() {
        HeadlineReport report = EMPTY.with(result(Map.of(), Optional.empty(), uniform(RAFT, 500, 0)))
                .with(result(Map.of(), Optional.empty(), uniform(SOFAJRAFT, 400, 0)));

        assertThat(report.figures()).allSatisfy(row -> assertThat(row.values()).hasSize(1));
    }

    @Test
    void theLoadsOfFewCallersStandBesidePostgresql() {
        Map<CallerLoad, CallerLoad.Rounds> loads = Map.of(CallerLoad.JSON, ROUNDS, CallerLoad.ONE, ROUNDS);

        HeadlineReport report = EMPTY.with(
                result(Map.of(RAFT, loads), postgres(loads), uniform(RAFT, 500, 0)), List.of(RAFT, POSTGRESQL));

        assertThat(lines(report))
                .containsSubsequence(
                        "| JSON with idempotency keys, 64 connections, Raft and PostgreSQL, transfers/s | 70 (60-80) | - | 70 (60-80); its own protocol, no keys |",
                        "| One caller, Raft and PostgreSQL, transfers/s | 70 (60-80) | - | 70 (60-80) |",
                        "| One caller, Raft and PostgreSQL, p99, ms | 9.00 (8.00-10.0) | - | 9.00 (8.00-10.0) |");
    }

    @Test
    void theGapIsTheMedianOfOneTrialsKillsAndAColdLoadIsMarked() {
        TrialResult trial = new TrialResult(
                RAFT,
                ComparedState.ROCKSDB,
                Map.of(ComparePhase.ONE, load(900)),
                Map.of(),
                Map.of(ComparePhase.ONE, new WarmUp.Result(false, 70, 0.3, 0)),
                Map.of(ComparePhase.KILLS, LeaderChanges.Gaps.of(List.of(900.0, 100.0, 200.0), 0)),
                List.of(),
                new LeaderChanges.ReadBack(10, 0),
                List.of());

        assertThat(lines(EMPTY.with(phases(trial))))
                .contains(
                        "| One writer, writes/s | 900; not warm | - | - |",
                        "| Gap after a leader's kill, median of 3, ms | 200 (100-900) | - | - |");
    }

    @Test
    void lostWritesAndFailedRoundsStayInTheReportAndFailIt() {
        TrialResult failed = trial(Map.of(), Map.of(), 0, List.of("no leader"));
        HeadlineReport report = EMPTY.with(phases(failed, trial(900, 2))).with(ledger());

        assertThat(lines(report))
                .contains(
                        "| One writer, writes/s | 900 | - | - |",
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
        assertThat(select(svg, "count(//*[@class='postgresql'])")).isEqualTo("0");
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
        ComparePlan plan = new ComparePlan(
                List.of(ComparePhase.ONE, ComparePhase.READS, ComparePhase.KILLS),
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                3,
                1,
                1,
                List.of(),
                List.of(),
                "",
                false,
                0);
        return new CompareResult(
                "now", "here", plan, Stream.of(rounds).map(List::of).toList(), List.of());
    }

    private static LedgerPlan plan(KeyDistribution keys) {
        return new LedgerPlan(1 << 30, 3, 1, 1, 1, 1, List.of(), List.of(), "", List.of(keys), 1, Map.of(), 1, true);
    }

    /** A ledger whose rounds ended with a compaction cycle. */
    private static LedgerResult.Trial uniform(ComparedSystem system, double perSecond, long tableBytesAfter) {
        LedgerResult.Compactions work = new LedgerResult.Compactions(1, true, true, 7 << 20, 1 << 20, tableBytesAfter);
        return new LedgerResult.Trial(
                system,
                1,
                1,
                "",
                List.of(new LedgerResult.Round(load(perSecond), List.of(), 0, true, 20)),
                KeyDistribution.UNIFORM,
                new LedgerResult.Total(20, 1, perSecond, 2, 1, 0, work),
                DISK);
    }

    private static Optional<PostgresLedger.Result> postgres(Map<CallerLoad, CallerLoad.Rounds> callers) {
        return Optional.of(new PostgresLedger.Result(Map.of(), 64, ROUNDS, callers, DISK, 6, ""));
    }

    private static LedgerResult result(
            Map<ComparedSystem, Map<CallerLoad, CallerLoad.Rounds>> callers,
            Optional<PostgresLedger.Result> postgres,
            LedgerResult.Trial... trials) {
        return new LedgerResult(
                "now", "here", plan(KeyDistribution.UNIFORM), List.of(trials), callers, postgres, List.of(), List.of());
    }

    private static LedgerResult ledger() {
        List<LedgerResult.Trial> trials =
                List.of(transfers(RAFT, 500, 900, 800, 300), transfers(SOFAJRAFT, 1000, 2000, 1600, 600));
        return new LedgerResult(
                "now", "here", plan(KeyDistribution.ZIPFIAN), trials, Map.of(), Optional.empty(), List.of(), List.of());
    }

    private static LedgerResult.Trial transfers(ComparedSystem system, double total, double... rates) {
        List<LedgerResult.Round> rounds = DoubleStream.of(rates)
                .mapToObj(rate -> new LedgerResult.Round(load(rate), List.of(), 0, true, 20))
                .toList();
        LedgerResult.Compactions work = new LedgerResult.Compactions(0, true, false, 7 << 20, 1 << 20, 3 << 20);
        return new LedgerResult.Trial(
                system,
                1,
                1,
                "",
                rounds,
                KeyDistribution.ZIPFIAN,
                new LedgerResult.Total(60, 1, total, 2, 1, 0, work),
                DISK);
    }
}
