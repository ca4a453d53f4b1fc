package io.quorate.bench.quorate;

import io.quorate.bench.load.RequestWindow;
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.local.ReplicaReads;
import io.quorate.cli.node.DurationText;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.resource.TaskThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the visibility delay of a multi-master shard under load, and how fast a replica that was down catches up. Used once. */
public final class GossipBenchmark {
    private static final Logger log = LoggerFactory.getLogger(GossipBenchmark.class);
    private static final ShardId SHARD = new ShardId("bench");
    private static final int NODES = 3;
    private static final int OUTSTANDING = 768;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_NANOS = 2_000_000;
    private static final long PROBE_PAUSE_NANOS = 20_000_000;

    private final int backlog;
    private final Bytes value;
    private final Duration duration;
    private final Consumer<String> progress;
    /** One for each node, which is its only seed. */
    private final List<QuorateClient> clients = new ArrayList<>();

    private long written;
    private long markers;

    /**
     * What was measured.
     *
     * @param peakPerSecond writes to all three replicas together, as fast as they were answered
     * @param loadPerSecond the rate that was achieved while the probes ran
     * @param visibleP50Millis from the acknowledgement of a probe until both other replicas returned it
     * @param healMillis from the start of the returning node's process until it had the whole backlog
     */
    public record Report(
            long peakPerSecond,
            long loadPerSecond,
            int probes,
            double visibleP50Millis,
            double visibleP99Millis,
            double visibleMaxMillis,
            int backlog,
            long writeMillis,
            long healMillis)
            implements BenchResult {
        @Override
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "peak         %,d writes/s on three replicas, concern one%n"
                            + "visibility   p50 %.1f ms, p99 %.1f ms, max %.1f ms (%d probes at %,d writes/s)%n"
                            + "backlog      %,d entries written in %,d ms, healed in %,d ms including the node's start",
                    peakPerSecond,
                    visibleP50Millis,
                    visibleP99Millis,
                    visibleMaxMillis,
                    probes,
                    loadPerSecond,
                    backlog,
                    writeMillis,
                    healMillis);
        }
    }

    /** @param duration of the warm-up and of each load */
    public GossipBenchmark(int backlog, int valueBytes, Duration duration, Consumer<String> progress) {
        this.backlog = backlog;
        this.value = Bytes.wrap(new byte[valueBytes]);
        this.duration = duration;
        this.progress = progress;
    }

    /** Runs it, and ends the processes. */
    public Report run(LaunchSettings launch) throws IOException, InterruptedException {
        try (NodeProcesses nodes = launch.nodes(NODES, "");
                ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
            nodes.found(admin, NODES, NODES);
            admin.typed().createShard(SHARD, "kv", List.of(), NODES, Consensus.GOSSIP.with("conflicts", "lww"));
            nodes.addresses(NODES).forEach(address -> clients.add(connect(address)));
            return measure(nodes);
        } finally {
            clients.forEach(QuorateClient::close);
        }
    }

    private static QuorateClient connect(String address) {
        return QuorateClient.create(ClientConfig.of(address).withTimeout(TIMEOUT));
    }

    private Report measure(NodeProcesses nodes) throws IOException, InterruptedException {
        progress.accept("warming up");
        writeFor(Double.POSITIVE_INFINITY);
        progress.accept("writing to all replicas as fast as they answer");
        double peak = writeFor(Double.POSITIVE_INFINITY);
        converge();

        progress.accept("writing at half that rate, with probes");
        AtomicBoolean loaded = new AtomicBoolean(true);
        CompletableFuture<List<Long>> probing = CompletableFuture.supplyAsync(() -> probe(loaded), TaskThreads.AT_ONCE);
        double load;
        try {
            load = writeFor(peak / 2);
        } finally {
            loaded.set(false);
        }
        List<Long> delays = probing.join();
        converge();

        progress.accept("killing n3, and writing the backlog");
        clients.remove(NODES - 1).close();
        nodes.kill(NODES);
        long start = System.nanoTime();
        write(backlog, Long.MAX_VALUE, Double.POSITIVE_INFINITY);
        long writeNanos = System.nanoTime() - start;
        long healNanos = heal(nodes);
        return new Report(
                Math.round(peak),
                Math.round(load),
                delays.size(),
                millis(delays, 0.5),
                millis(delays, 0.99),
                millis(delays, 1),
                backlog,
                writeNanos / 1_000_000,
                healNanos / 1_000_000);
    }

    private long heal(NodeProcesses nodes) throws IOException, InterruptedException {
        List<Bytes> last = List.of(mark(0), mark(1));
        progress.accept("starting n3 again");
        long start = System.nanoTime();
        nodes.restart(NODES);
        nodes.awaitListening(NODES);
        // A client would move to another replica while this one opens the shard, so the node is asked by its address.
        try (ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, log::info)) {
            await(() -> last.stream().allMatch(marker -> holds(admin, nodes.address(NODES), marker)));
        }
        return System.nanoTime() - start;
    }

    private static boolean holds(ClusterAdmin admin, String address, Bytes marker) {
        try {
            return ReplicaReads.state(admin, SHARD, address, marker).isPresent();
        } catch (AdminException stillOpening) {
            return false;
        }
    }

    private double writeFor(double perSecond) throws InterruptedException {
        long start = System.nanoTime();
        return write(Long.MAX_VALUE, duration.toNanos(), perSecond) * 1e9 / (System.nanoTime() - start);
    }

    /** Writes to the replicas in turn until one of the limits is reached, and returns the number of writes. */
    private long write(long maxWrites, long maxNanos, double perSecond) throws InterruptedException {
        long start = System.nanoTime();
        LongPredicate wanted = sent -> sent < maxWrites && System.nanoTime() - start < maxNanos;
        return RequestWindow.run(wanted, OUTSTANDING, sent -> {
            LockSupport.parkNanos((long) (sent * 1e9 / perSecond) - (System.nanoTime() - start));
            Bytes key = Bytes.utf8("k" + Long.remainderUnsigned(written++ * 0x9E3779B97F4A7C15L, QuorateTarget.KEYS));
            return shard((int) (sent % clients.size()))
                    .append(KvCommand.put(key, value).encode(), WriteConcern.ONE, TIMEOUT)
                    .thenAccept(RequestWindow::requireCommitted);
        });
    }

    /** Returns the sorted delays of at least one probe, in nanoseconds. */
    private List<Long> probe(AtomicBoolean loaded) {
        List<Long> delays = new ArrayList<>();
        do {
            Bytes marker = mark(delays.size() % NODES);
            long acknowledged = System.nanoTime();
            awaitEverywhere(marker);
            delays.add(System.nanoTime() - acknowledged);
            LockSupport.parkNanos(PROBE_PAUSE_NANOS);
        } while (loaded.get());
        Collections.sort(delays);
        return delays;
    }

    private void converge() {
        IntStream.range(0, NODES).mapToObj(this::mark).forEach(this::awaitEverywhere);
    }

    /** Writes a new key. A replica that has it also has all earlier writes of that origin. */
    private Bytes mark(int replica) {
        Bytes marker = Bytes.utf8("marker" + markers++);
        KvClient.of(shard(replica)).put(marker, Bytes.EMPTY);
        return marker;
    }

    private void awaitEverywhere(Bytes marker) {
        await(() ->
                IntStream.range(0, NODES)
                        .mapToObj(replica -> KvClient.of(shard(replica)).getAsync(marker))
                        .toList()
                        .stream()
                        .allMatch(answer -> answer.join().isPresent()));
    }

    private static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new ProcessFailedException(
                        "a write did not reach every replica within " + DurationText.format(TIMEOUT));
            }
            // The error stays below a hundredth of a long wait.
            LockSupport.parkNanos(Math.max(POLL_NANOS, (System.nanoTime() - start) / 100));
        }
    }

    private ShardClient shard(int replica) {
        return clients.get(replica).shard(SHARD);
    }

    private static double millis(List<Long> sortedNanos, double quantile) {
        return sortedNanos.get((int) Math.ceil(quantile * sortedNanos.size()) - 1) / 1e6;
    }
}
