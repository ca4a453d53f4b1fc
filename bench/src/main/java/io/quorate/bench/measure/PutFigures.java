package io.quorate.bench.measure;

import io.quorate.bench.load.ErrorCount;
import java.util.List;

/**
 * What a period of puts or reads achieved and cost.
 *
 * @param serverCpuMicros the CPU time of all servers for one operation
 * @param clientCpuMicros the same of the load generator
 * @param compilerCpuMicros the part of both that the JIT compilers used
 * @param otherCores what the rest of the machine used meanwhile
 * @param series the operations per second, second by second
 */
public record PutFigures(
        double perSecond,
        double p50Millis,
        double p99Millis,
        double maxMillis,
        double serverCpuMicros,
        double clientCpuMicros,
        double compilerCpuMicros,
        double otherCores,
        List<ErrorCount> errors,
        List<Long> series) {
    public long errorCount() {
        return errors.stream().mapToLong(ErrorCount::count).sum();
    }
}
