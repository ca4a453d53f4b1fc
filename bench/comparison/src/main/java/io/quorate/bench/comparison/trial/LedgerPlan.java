package io.quorate.bench.comparison.trial;

import io.quorate.bench.workload.KeyDistribution;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What every system goes through in a comparison on the ledger.
 *
 * @param stateBytes the size of all rows on one server
 * @param warmupMillis the unmeasured load after the fill
 * @param leadInMillis the unmeasured load before each window
 * @param jvmArgs options of every server
 * @param quorateJvmArgs further options of Quorate's nodes
 * @param peers the build directory of the module bench/peers
 * @param distributions how accounts are chosen; each has its own rounds, and the first also serves the warm-up
 * @param untilCompactedMillis how long the warm-up and a last window may last while they wait for the end of a compaction cycle; with 0, they
 *     do not wait
 * @param nodeSettings keys of the configuration of Quorate's nodes
 * @param memoryBytes the native memory of each server's store, in every system
 * @param tables whether Quorate runs the ledger on typed tables; SOFAJRaft always runs it on bytes
 */
public record LedgerPlan(
        long stateBytes,
        int rounds,
        long warmupMillis,
        long leadInMillis,
        long windowMillis,
        long peerElectionMillis,
        List<String> jvmArgs,
        List<String> quorateJvmArgs,
        String peers,
        List<KeyDistribution> distributions,
        long untilCompactedMillis,
        Map<String, String> nodeSettings,
        long memoryBytes,
        boolean tables) {
    static final int OUTSTANDING = 256;

    public LedgerPlan {
        jvmArgs = List.copyOf(jvmArgs);
        quorateJvmArgs = List.copyOf(quorateJvmArgs);
        distributions = List.copyOf(distributions);
        nodeSettings = Map.copyOf(nodeSettings);
    }

    /** Two memtables share what the indexes and filters leave. Those take about 1/100 of the tables, which exceed the state by about half. */
    long jraftMemtableBytes() {
        return (memoryBytes - Math.min(stateBytes / 64, memoryBytes / 2)) / 2;
    }

    /** Returns the further loads of Quorate and PostgreSQL. Only the ledger on tables with default memory has any. */
    public List<CallerLoad> callerLoads() {
        return tables && nodeSettings.isEmpty() ? List.of(CallerLoad.values()) : List.of();
    }

    List<String> nodeJvmArgs() {
        return Stream.concat(jvmArgs.stream(), quorateJvmArgs.stream()).toList();
    }
}
