package io.quorate.bench.comparison.trial;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What every cluster of a comparison goes through. It travels as JSON, to the load generator and into the report.
 *
 * @param warmMillis the duration of each load phase after the cold one, and of the idle measurement
 * @param warmupMaxMillis the limit of each warm-up
 * @param steadyCompiling the cores that all JIT compilers together may use in a warm system
 * @param settleMillis the wait before the idle measurement
 * @param jvmArgs options of every server that is a JVM
 * @param quorateJvmArgs further options of Quorate's nodes
 * @param peers the build directory of the module bench/peers
 * @param tls whether servers and client use mutual TLS
 * @param roundTripMillis the round-trip time between servers; 0 on loopback
 */
public record ComparePlan(
        List<ComparePhase> phases,
        int keys,
        long coldMillis,
        long warmMillis,
        long warmupMaxMillis,
        double steadyCompiling,
        long settleMillis,
        int transfers,
        int kills,
        long killIntervalMillis,
        long peerElectionMillis,
        List<String> jvmArgs,
        List<String> quorateJvmArgs,
        String peers,
        boolean tls,
        long roundTripMillis) {
    public ComparePlan {
        phases = phases.stream().distinct().sorted().toList();
        jvmArgs = List.copyOf(jvmArgs);
        quorateJvmArgs = List.copyOf(quorateJvmArgs);
    }

    /** The phases that a trial with this state machine goes through. */
    public List<ComparePhase> phasesWith(ComparedState state) {
        return phases.stream().filter(phase -> phase.runsWith(state)).toList();
    }

    WarmUp warmUp() {
        return new WarmUp(Duration.ofMillis(warmupMaxMillis), steadyCompiling);
    }

    Duration duration(ComparePhase phase) {
        return Duration.ofMillis(phase == ComparePhase.COLD ? coldMillis : warmMillis);
    }

    List<String> nodeJvmArgs() {
        return Stream.concat(jvmArgs.stream(), quorateJvmArgs.stream()).toList();
    }
}
