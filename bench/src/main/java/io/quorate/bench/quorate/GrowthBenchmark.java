package io.quorate.bench.quorate;

import io.quorate.bench.load.RepeatableRequests;
import io.quorate.bench.load.SystemLoadClock;
import io.quorate.bench.measure.PutFigures;
import io.quorate.bench.measure.PutLoad;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.node.Preset;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grows one cluster in steps, and measures appends, idle nodes and a restart after each step.
 *
 * @param warmup the load before each measurement
 * @param duration of the measured load, of the wait before the idle measurement, and of that measurement
 */
public record GrowthBenchmark(
        List<Size> sizes, Preset preset, Duration warmup, Duration duration, Consumer<String> progress) {
    private static final Logger log = LoggerFactory.getLogger(GrowthBenchmark.class);
    private static final int NODES = Quorate.SERVERS;
    private static final int OUTSTANDING = 256;
    private static final int FILL_OUTSTANDING = 8192;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The shards of a step, and the keys that are spread over them. */
    public record Size(int shards, int keys) {
        /** Pairs the numbers in order. A single number applies to every step. */
        public static List<Size> steps(List<Integer> shards, List<Integer> keys) {
            int steps = Math.max(shards.size(), keys.size());
            for (List<Integer> counts : List.of(shards, keys)) {
                if (counts.isEmpty() || counts.size() != 1 && counts.size() != steps) {
                    throw new IllegalArgumentException("give one number, or one for each step, instead of " + counts);
                }
                if (!counts.equals(counts.stream().sorted().toList())) {
                    throw new IllegalArgumentException("the numbers must not fall, but they are " + counts);
                }
            }
            if (Collections.max(shards) > IdleBenchmark.MAX_SHARDS) {
                throw new IllegalArgumentException(
                        "there may be up to " + IdleBenchmark.MAX_SHARDS + " shards, not " + Collections.max(shards));
            }
            return IntStream.range(0, steps)
                    .mapToObj(step -> new Size(shards.get(step % shards.size()), keys.get(step % keys.size())))
                    .toList();
        }
    }

    /** Measures one engine, and ends the processes. */
    public List<GrowthReport.Step> run(Consensus consensus, LaunchSettings launch)
            throws IOException, InterruptedException {
        IdleBenchmark idle = new IdleBenchmark(List.of(1), preset, duration, duration, progress);
        ProcessCluster processes = launch.processes();
        try (NodeProcesses nodes = new NodeProcesses(processes, NODES, launch.jvmArgs(), "preset: " + preset + "\n");
                SystemLoadClock clock = new SystemLoadClock()) {
            try (ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
                nodes.found(admin, NODES, NODES);
            }
            PutLoad load = new PutLoad(processes, clock);
            List<GrowthReport.Step> steps = new ArrayList<>();
            Size before = new Size(0, 0);
            for (Size size : sizes) {
                progress.accept("growing to " + size.shards() + " " + consensus.engine() + " shards and " + size.keys()
                        + " keys");
                if (size.shards() > before.shards()) {
                    IdleBenchmark.create(nodes, consensus, before.shards(), size.shards());
                }
                // More shards place the keys differently, so all are written again.
                PutFigures appends =
                        fillAndLoad(nodes, load, size.shards() == before.shards() ? before.keys() : 0, size);
                List<Lsn> marks = IdleBenchmark.writeToEach(nodes, 0, size.shards());
                checkpoint(nodes, size.shards());
                List<NodeFootprint> footprints =
                        idle.measure(nodes, consensus, size.shards(), 0).nodes();
                steps.add(new GrowthReport.Step(
                        consensus.engine(),
                        size.shards(),
                        size.keys(),
                        appends,
                        footprints,
                        restartSeconds(nodes, marks)));
                progress.accept(steps.get(steps.size() - 1).row());
                before = size;
            }
            return steps;
        }
    }

    private PutFigures fillAndLoad(NodeProcesses nodes, PutLoad load, long filled, Size size)
            throws InterruptedException {
        try (QuorateClient client = nodes.client(NODES, TIMEOUT)) {
            ShardsTarget target = new ShardsTarget(IntStream.range(0, size.shards())
                    .mapToObj(IdleBenchmark::shard)
                    .map(client::shard)
                    .toList());
            progress.accept("writing " + (size.keys() - filled) + " keys");
            RepeatableRequests.DEFAULT.sendAll(
                    size.keys() - filled, FILL_OUTSTANDING, number -> target.put(filled + number, load.value(number)));
            progress.accept(
                    "overwriting random keys for " + warmup.plus(duration).toSeconds() + " s");
            if (!warmup.isZero()) {
                load.run(target, size.keys(), OUTSTANDING, warmup);
            }
            return load.run(target, size.keys(), OUTSTANDING, duration);
        }
    }

    /** Otherwise checkpoints would fall into the idle time, and the restart would replay an arbitrary amount of log. */
    private void checkpoint(NodeProcesses nodes, int shards) {
        progress.accept("writing checkpoints");
        try (ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
            for (int number = 0; number < shards; number++) {
                admin.typed().checkpoint(IdleBenchmark.shard(number)).forEach((node, result) -> {
                    if (result.error().isPresent()) {
                        throw new ProcessFailedException(
                                node + ": " + result.error().get());
                    }
                });
            }
        }
    }

    /** Kills a node, and times its start until it has answered a read of each shard's last write. */
    private double restartSeconds(NodeProcesses nodes, List<Lsn> marks) throws IOException, InterruptedException {
        progress.accept("restarting a node");
        nodes.kill(NODES);
        long start = System.nanoTime();
        nodes.restart(NODES);
        nodes.process(NODES).awaitLine(" runs at ", TIMEOUT);
        try (ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
            for (int number = 0; number < marks.size(); number++) {
                ShardId shard = IdleBenchmark.shard(number);
                Lsn mark = marks.get(number);
                nodes.process(NODES).awaitReady(() -> serves(admin, nodes.address(NODES), shard, mark), TIMEOUT);
            }
            return (System.nanoTime() - start) / 1e9;
        }
    }

    private static boolean serves(ClusterAdmin admin, String address, ShardId shard, Lsn mark) {
        try {
            Bytes answer = admin.queryNode(
                    address, shard, KvQuery.get(IdleBenchmark.KEY).encode(), mark);
            return KvResult.decode(answer) instanceof KvResult.Found found
                    && found.entry().isPresent();
        } catch (AdminException notYet) {
            return false;
        }
    }
}
