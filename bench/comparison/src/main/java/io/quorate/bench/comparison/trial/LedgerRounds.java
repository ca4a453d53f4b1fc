package io.quorate.bench.comparison.trial;

import io.quorate.bench.measure.CpuMeter;
import io.quorate.bench.measure.LatencySummary;
import io.quorate.bench.measure.ProcessCpu;
import io.quorate.bench.measure.PutLoad;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Adds up one system's rounds with one distribution. The servers are suspended between them, so they form one run. Its CPU time includes the
 * lead-ins and the resumptions, so that no compaction escapes it.
 */
final class LedgerRounds {
    private final CpuMeter meter;
    private final CompactionCycles compactions;
    private final CpuMeter.Sample cpuBefore;
    private final CompactionCycles.Progress before;
    private final List<LedgerResult.Round> rounds = new ArrayList<>();
    private final Histogram latencies = new Histogram(3);
    private double measuredSeconds;
    private double measuredTransfers;
    private long transfers;

    /** Begins the run, while the servers are suspended. */
    LedgerRounds(CpuMeter meter, CompactionCycles compactions) {
        this.meter = meter;
        this.compactions = compactions;
        this.cpuBefore = meter.sample();
        this.before = compactions.progress();
        compactions.beginCycle();
    }

    void add(PutLoad.Measured leadIn, PutLoad.Measured window, double resumeSeconds, boolean sameLeader) {
        List<Double> cores = window.servers().stream().map(ProcessCpu::cores).toList();
        rounds.add(new LedgerResult.Round(window.figures(), cores, resumeSeconds, sameLeader, window.seconds()));
        latencies.add(window.latencies());
        measuredSeconds += window.seconds();
        measuredTransfers += window.figures().perSecond() * window.seconds();
        transfers += leadIn.latencies().getTotalCount() + window.latencies().getTotalCount();
    }

    List<LedgerResult.Round> rounds() {
        return List.copyOf(rounds);
    }

    /** Returns the figures up to now. Call it before the servers run again. */
    LedgerResult.Total total() {
        CpuMeter.Sample cpuAfter = meter.sample();
        List<ProcessCpu> servers = meter.between(cpuBefore, cpuAfter).processes().stream()
                .filter(process -> !process.name().equals(CpuMeter.SELF))
                .toList();
        double microsPerCore = transfers == 0 ? 0 : (cpuAfter.nanoTime() - cpuBefore.nanoTime()) / 1e3 / transfers;
        CompactionCycles.Progress after = compactions.progress();
        return new LedgerResult.Total(
                measuredSeconds,
                transfers,
                measuredTransfers / measuredSeconds,
                LatencySummary.of(latencies).p99Millis(),
                servers.stream().mapToDouble(ProcessCpu::cores).sum() * microsPerCore,
                servers.stream().mapToDouble(ProcessCpu::compilerCores).sum() * microsPerCore,
                new LedgerResult.Compactions(
                        after.cycles() - before.cycles(),
                        before.atEnd(),
                        after.atEnd(),
                        after.rewrittenBytes() - before.rewrittenBytes(),
                        before.tableBytes(),
                        after.tableBytes()));
    }
}
