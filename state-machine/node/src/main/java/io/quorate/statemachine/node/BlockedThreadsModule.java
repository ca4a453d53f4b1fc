package io.quorate.statemachine.node;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.ThreadWatch.Blocked;
import io.quorate.wal.engine.Work;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the threads of the node and its host, on a thread that does nothing else, and reports those that are blocked. */
final class BlockedThreadsModule implements NodeModule {
    /** One cause may block every shard, and the status must stay small. */
    static final int MAX_FINDINGS = 20;

    private record Cause(Work work, String place) {}

    @Override
    public void start(ModuleContext node) {
        NodeId self = node.self().node();
        List<ThreadWatch> watches = List.of(
                node.threads().watch(), node.shards().executors().threads().watch());
        CpuShortage cpu = node.shards().executors().threads().cpu();
        PeriodicWork.onSharedInstants(
                node.threads().timer(self + "-watch", Stop.INTERRUPT),
                "the check for blocked threads",
                () -> watches.forEach(watch -> watch.check(cpu.slowdown())),
                ThreadWatch.PERIOD::toMillis);
        node.addFindingsToStatus(() -> findings(
                self,
                watches.stream().flatMap(watch -> watch.blocked().stream()).toList()));
    }

    /** Returns one finding for each kind of work and place. The oldest comes first, because the others may be waiting for it. */
    static List<ClusterFinding> findings(NodeId node, List<Blocked> blocked) {
        List<List<Blocked>> causes = List.copyOf(blocked.stream()
                .sorted(Comparator.comparing(Blocked::duration).reversed().thenComparing(Blocked::thread))
                .collect(Collectors.groupingBy(
                        call -> new Cause(call.work(), call.place()), LinkedHashMap::new, Collectors.toList()))
                .values());
        int listed = Math.min(causes.size(), MAX_FINDINGS);
        return IntStream.range(0, listed)
                .mapToObj(i -> finding(node, causes.get(i), i == listed - 1 ? causes.size() - listed : 0))
                .toList();
    }

    private static ClusterFinding finding(NodeId node, List<Blocked> calls, int unlisted) {
        Blocked oldest = calls.get(0);
        int others = calls.size() - 1;
        return new ClusterFinding(
                ClusterFinding.Code.THREAD_BLOCKED,
                node.value(),
                oldest.work().shard().map(ShardId::value).orElse(""),
                node + ": " + oldest.work() + " has blocked thread " + oldest.thread()
                        + (others > 0 ? " and " + others + " more" : "") + " for "
                        + oldest.duration().toSeconds() + " s, at " + oldest.place()
                        + (unlisted > 0 ? "; " + unlisted + " more causes on this node are not listed" : ""));
    }

    @Override
    public void stop() {}
}
