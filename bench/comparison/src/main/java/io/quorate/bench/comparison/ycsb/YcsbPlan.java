package io.quorate.bench.comparison.ycsb;

import java.util.List;

/**
 * What every system of a YCSB run goes through: the load, a warm-up with workload A, and then the workloads.
 *
 * @param clients the number of blocking threads
 * @param durationMillis the duration of each workload
 * @param jvmArgs the options of Quorate's nodes
 */
public record YcsbPlan(
        List<YcsbWorkload> workloads,
        int keys,
        int clients,
        long warmupMillis,
        long durationMillis,
        List<String> jvmArgs) {
    public YcsbPlan {
        workloads = List.copyOf(workloads);
        jvmArgs = List.copyOf(jvmArgs);
    }
}
