package io.quorate.bench.raid;

import static io.quorate.cli.local.NodeProcesses.ids;

import io.quorate.bench.load.LogAppends;
import io.quorate.bench.measure.Median;
import io.quorate.bench.measure.PlainFile;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.TaskThreads;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.StripedStore;
import io.quorate.wal.stripe.store.Survey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A file striped over node processes: written, read, read without some of them, and rebuilt, also while the shard is appended to. The disk
 * is measured in turn, since nothing can be written faster than it takes chunks and parity.
 */
public final class RaidBenchmark {
    private static final ShardId SHARD = new ShardId("bench");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int VOTERS = 3;
    private static final int OUTSTANDING = 64;
    private static final int VALUE_BYTES = 256;
    private static final int PIECE_BYTES = 1 << 20;

    /**
     * How much is measured.
     *
     * @param rounds of writing the file, and of reading it
     * @param warmup how long it is written and read before that; once at least
     * @param rebuildBytesPerSecond limit of the rebuild during which the shard is appended to
     * @param load how long it is appended to before and after each rebuild
     */
    public record Extent(long fileBytes, int rounds, Duration warmup, long rebuildBytesPerSecond, Duration load) {}

    private final StripeForm form;
    private final Extent extent;
    private final Consumer<String> progress;
    /** Nodes up to this number take part from the start; the last of them hold all chunks, and spares come behind them. */
    private final int lastHolder;

    public RaidBenchmark(StripeForm form, Extent extent, Consumer<String> progress) {
        this.form = form;
        this.extent = extent;
        this.progress = progress;
        this.lastHolder = Math.max(
                VOTERS + form.redundancy().failuresSurvived(), form.redundancy().width());
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    /** Of a number of bytes, in megabytes a second. */
    private static double rate(long bytes, Step step) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        step.run();
        return bytes / 1e6 / ((System.nanoTime() - begin) / 1e9);
    }

    /** Measures, and leaves nothing running. */
    public RaidReport run(LaunchSettings launch) throws IOException, InterruptedException {
        Path directory = launch.directory();
        int all = lastHolder + form.redundancy().failuresSurvived();
        try (NodeProcesses nodes = launch.nodes(all, "");
                ClusterAdmin admin = nodes.admin(VOTERS, PATIENCE, line -> {})) {
            progress.accept("starting " + all + " nodes");
            nodes.found(admin, VOTERS, all);
            ids(1, lastHolder - form.redundancy().width())
                    .forEach(node -> admin.typed().useNode(node, ChunkUse.NONE));
            ids(lastHolder + 1, all).forEach(node -> admin.typed().useNode(node, ChunkUse.SPARE));
            admin.typed().createShard(SHARD, LogApplication.NAME, ids(1, VOTERS), VOTERS);
            try (ClusterObjects objects = admin.objects(SHARD);
                    QuorateClient client = nodes.client(VOTERS, PATIENCE)) {
                return measure(
                        nodes,
                        directory,
                        objects.store(),
                        new LogAppends(client.shard(SHARD), VALUE_BYTES, OUTSTANDING));
            }
        }
    }

    private RaidReport measure(NodeProcesses nodes, Path directory, StripedStore store, LogAppends appends)
            throws IOException, InterruptedException {
        int width = form.redundancy().width();
        long storedBytes = width * form.seatBytes(extent.fileBytes);
        warmUp(store);
        List<Double> disk = new ArrayList<>();
        List<Double> write = new ArrayList<>();
        for (int round = 1; round <= extent.rounds; round++) {
            String name = "round-" + round;
            disk.add(storedBytes / 1e6 / PlainFile.secondsToWrite(directory, storedBytes / width, width));
            write.add(rate(extent.fileBytes, () -> write(store, name)));
            progress.accept(String.format(
                    Locale.ROOT, "round %d/%d: %.0f MB/s written", round, extent.rounds, write.get(round - 1)));
        }
        Loss loss = lose(nodes, store);
        progress.accept("rebuilding again, with a limit");
        double limited = emptyOne(store, false);
        store.collect();
        Beside beside = appendInTurn(store, appends);
        return new RaidReport(
                extent.fileBytes,
                form.redundancy().toString(),
                disk,
                write.stream()
                        .map(rate -> rate * storedBytes / extent.fileBytes)
                        .toList(),
                write,
                loss.healthy,
                loss.degraded,
                loss.rebuilt,
                extent.rebuildBytesPerSecond / 1e6,
                limited,
                beside.rebuilt,
                beside.alone,
                beside.appends);
    }

    private void warmUp(StripedStore store) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        do {
            double written = rate(extent.fileBytes, () -> write(store, "practice"));
            double read = rate(extent.fileBytes, () -> read(store, "practice"));
            progress.accept(String.format(Locale.ROOT, "warm-up: %.0f MB/s written, %.0f read", written, read));
            store.delete(store.find("practice").orElseThrow());
            store.collect();
        } while (System.nanoTime() - begin < extent.warmup.toNanos());
    }

    private record Loss(List<Double> healthy, List<Double> degraded, double rebuilt) {}

    /** Reads all, kills as many holders as may be lost, reads all again, rebuilds, and starts them again. */
    private Loss lose(NodeProcesses nodes, StripedStore store) throws IOException, InterruptedException {
        int first = lastHolder - form.redundancy().failuresSurvived() + 1;
        List<NodeId> lost = ids(first, lastHolder);
        if (!store.survey().objects().published().stream()
                .allMatch(file -> file.nodes().containsAll(lost))) {
            throw new IllegalStateException(lost + " do not hold chunks of every file");
        }
        List<Double> healthy = readAll(store);
        for (int node = first; node <= lastHolder; node++) {
            nodes.kill(node);
        }
        List<Double> degraded = readAll(store);
        progress.accept("rebuilding what " + lost + " had");
        double rebuilt = rebuild(store, new Rebuild.Plan(Set.copyOf(lost), Set.of(), 0));
        for (int node = first; node <= lastHolder; node++) {
            nodes.restart(node);
            nodes.awaitListening(node);
        }
        store.collect();
        return new Loss(healthy, degraded, rebuilt);
    }

    private List<Double> readAll(StripedStore store) throws IOException, InterruptedException {
        List<Double> rates = new ArrayList<>();
        for (int round = 1; round <= extent.rounds; round++) {
            String name = "round-" + round;
            rates.add(rate(extent.fileBytes, () -> read(store, name)));
        }
        return rates;
    }

    private record Beside(double rebuilt, List<Double> alone, List<Double> appends) {}

    /** In megabytes a second. */
    private double rebuild(StripedStore store, Rebuild.Plan plan) throws IOException {
        long began = System.nanoTime();
        Rebuild.Report report = store.rebuild(plan, ignored -> {});
        if (!report.left().isEmpty() && form.redundancy().failuresSurvived() > 0) { // else there is no spare
            throw new IOException("the rebuild did not get to its end: " + report.left());
        }
        return report.bytes() / 1e6 / ((System.nanoTime() - began) / 1e9);
    }

    /** Of the nodes without a replica of the shard, the one that holds the most. */
    private double emptyOne(StripedStore store, boolean gentle) throws IOException {
        Survey survey = store.survey();
        Set<NodeId> gone = survey.held().keySet().stream()
                .filter(node -> !ids(1, VOTERS).contains(node))
                .max(Comparator.comparingLong(survey::bytesOn))
                .map(Set::of)
                .orElse(Set.of());
        return rebuild(store, new Rebuild.Plan(gone, Set.of(), extent.rebuildBytesPerSecond, gentle));
    }

    /** Alone, and until a node is empty of one file, round by round: the machine changes more than a rebuild does. */
    private Beside appendInTurn(StripedStore store, LogAppends appends) throws IOException, InterruptedException {
        for (int round = 2; round <= extent.rounds; round++) {
            store.delete(store.find("round-" + round).orElseThrow());
        }
        store.collect();
        progress.accept("appending, for practice");
        appendFor(appends, extent.warmup);
        List<Double> alone = new ArrayList<>(List.of(appendFor(appends, extent.load)));
        List<Double> beside = new ArrayList<>();
        List<Double> rebuilt = new ArrayList<>();
        for (int round = 1; round <= extent.rounds; round++) {
            progress.accept(
                    "round " + round + "/" + extent.rounds + ": appending beside a rebuild as a leader does it");
            CompletableFuture<Double> rebuild = emptyOneGently(store);
            long began = System.nanoTime();
            beside.add(appends.run(count -> !rebuild.isDone()) / ((System.nanoTime() - began) / 1e9));
            rebuilt.add(rebuild.join());
            store.collect();
            alone.add(appendFor(appends, extent.load));
        }
        return new Beside(Median.of(rebuilt), alone, beside);
    }

    private CompletableFuture<Double> emptyOneGently(StripedStore store) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return emptyOne(store, true);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                TaskThreads.AT_ONCE);
    }

    private static double appendFor(LogAppends appends, Duration time) throws InterruptedException {
        long begin = System.nanoTime();
        long sent = appends.run(count -> System.nanoTime() - begin < time.toNanos());
        return sent / ((System.nanoTime() - begin) / 1e9);
    }

    private void write(StripedStore store, String name) throws IOException {
        store.write(new NewObject(name, form, Optional.empty()), new RandomContent(extent.fileBytes));
    }

    private static void read(StripedStore store, String name) throws IOException {
        StripedObject object = store.find(name).orElseThrow();
        byte[] piece = new byte[PIECE_BYTES];
        try (InputStream in = store.read(object)) {
            while (in.read(piece) >= 0) {
                // the reader compares the whole with its checksum
            }
        }
    }
}
