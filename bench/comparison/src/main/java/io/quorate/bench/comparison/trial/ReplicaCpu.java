package io.quorate.bench.comparison.trial;

import io.quorate.bench.measure.ProcessCpu;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The CPU time that one operation costs each kind of server, without its JIT compilers.
 *
 * @param followerMicros the mean of the followers
 */
public record ReplicaCpu(double leaderMicros, double followerMicros) {
    /**
     * @param leader its index in {@code servers}
     * @param perSecond the operations that succeeded; above 0
     */
    static ReplicaCpu of(List<ProcessCpu> servers, int leader, double perSecond) {
        double followerCores = IntStream.range(0, servers.size())
                .filter(server -> server != leader)
                .mapToDouble(server -> servers.get(server).coresWithoutCompilers())
                .average()
                .orElseThrow();
        return new ReplicaCpu(
                servers.get(leader).coresWithoutCompilers() * 1e6 / perSecond, followerCores * 1e6 / perSecond);
    }
}
