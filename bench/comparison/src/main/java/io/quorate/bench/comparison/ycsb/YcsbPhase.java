package io.quorate.bench.comparison.ycsb;

import io.quorate.bench.measure.LatencySummary;
import org.HdrHistogram.Histogram;

/**
 * The figures of the load, the warm-up or one workload.
 *
 * @param operations as YCSB counts them: a read-modify-write is one operation, but both a read and a write
 * @param verified the reads that passed YCSB's integrity check
 */
public record YcsbPhase(
        String name, long operations, double perSecond, Requests reads, Requests writes, long verified) {
    /** The number and latency of the requests of one kind. */
    public record Requests(long count, double p50Millis, double p99Millis, double maxMillis) {
        static Requests of(Histogram nanos) {
            LatencySummary latency = LatencySummary.of(nanos);
            return new Requests(latency.count(), latency.p50Millis(), latency.p99Millis(), latency.maxMillis());
        }
    }

    /** A read counts as failed unless YCSB has approved it, so a check that did not run cannot pass. */
    long failedReads() {
        return reads.count() - verified;
    }
}
