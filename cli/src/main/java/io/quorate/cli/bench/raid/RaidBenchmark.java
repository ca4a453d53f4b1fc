package io.quorate.cli.bench.raid;

import io.quorate.cli.bench.load.LogAppends;
import io.quorate.cli.bench.measure.PlainFile;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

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

    private final StripeForm form;
    private final long fileBytes;
    private final int rounds;
    private final long rebuildBytesPerSecond;
    private final Duration load;
    private final List<String> jvmArgs;
    private final Consumer<String> progress;

    /**
     * @param rebuildBytesPerSecond limit of the rebuild during which the shard is appended to
     * @param load how long it is appended to before, during and after it
     */
    public RaidBenchmark(
            StripeForm form,
            long fileBytes,
            int rounds,
            long rebuildBytesPerSecond,
            Duration load,
            List<String> jvmArgs,
            Consumer<String> progress) {
        this.form = form;
        this.fileBytes = fileBytes;
        this.rounds = rounds;
        this.rebuildBytesPerSecond = rebuildBytesPerSecond;
        this.load = load;
        this.jvmArgs = List.copyOf(jvmArgs);
        this.progress = progress;
    }

    /** Bytes that do not compress, the same each time. */
    private final class Content extends InputStream {
        private final byte[] piece = new byte[PIECE_BYTES];
        private long left = fileBytes;

        Content() {
            new SplittableRandom(1).nextBytes(piece);
        }

        @Override
        public int read() {
            return left-- > 0 ? piece[0] & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            int read = (int) Math.min(Math.min(left, length), piece.length);
            System.arraycopy(piece, 0, into, offset, read);
            left -= read;
            return read == 0 && length > 0 ? -1 : read;
        }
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

    /**
     * Measures, and leaves nothing running.
     *
     * @param directory for the files of the nodes; must be new or empty
     * @param keep whether the files stay
     */
    public RaidReport run(Path directory, boolean keep) throws IOException, InterruptedException {
        int width = form.redundancy().width();
        int spares = form.redundancy().failuresSurvived();
        int all = Math.max(VOTERS + spares, width) + spares;
        try (NodeProcesses nodes = new NodeProcesses(ProcessCluster.open(directory, keep), all, jvmArgs, "");
                ClusterAdmin admin =
                        new ClusterAdmin(nodes.addresses(VOTERS), Optional.empty(), PATIENCE, line -> {})) {
            progress.accept("starting " + all + " nodes");
            nodes.launchAll(all);
            admin.init(VOTERS);
            for (int node = VOTERS + 1; node <= all; node++) {
                admin.addNode(nodes.address(node));
            }
            admin.createShard(SHARD, LogApplication.NAME, ids(1, VOTERS), VOTERS);
            try (ClusterObjects objects = admin.objects(SHARD);
                    QuorateClient client = QuorateClient.create(
                            ClientConfig.of(nodes.addresses(VOTERS).toArray(String[]::new))
                                    .withTimeout(PATIENCE))) {
                return measure(
                        nodes,
                        directory,
                        objects.store(),
                        new LogAppends(client.shard(SHARD), VALUE_BYTES, OUTSTANDING));
            }
        }
    }

    private static List<NodeId> ids(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> new NodeId(NodeProcesses.name(number)))
                .toList();
    }

    private RaidReport measure(NodeProcesses nodes, Path directory, StripedStore store, LogAppends appends)
            throws IOException, InterruptedException {
        int width = form.redundancy().width();
        int survived = form.redundancy().failuresSurvived();
        long storedBytes = width * form.seatBytes(fileBytes);
        List<Double> disk = new ArrayList<>();
        List<Double> write = new ArrayList<>();
        List<Double> read = new ArrayList<>();
        write(store, "practice");
        read(store, "practice");
        for (int round = 1; round <= rounds; round++) {
            String name = "round-" + round;
            disk.add(storedBytes / 1e6 / PlainFile.secondsToWrite(directory, storedBytes));
            write.add(rate(fileBytes, () -> write(store, name)));
            read.add(rate(fileBytes, () -> read(store, name)));
            progress.accept(String.format(
                    "round %d/%d: %.0f MB/s written, %.0f read",
                    round, rounds, write.get(round - 1), read.get(round - 1)));
        }
        List<NodeId> lost = ids(width - survived + 1, width);
        for (int node = width - survived + 1; node <= width; node++) {
            nodes.kill(node);
        }
        List<Double> degraded = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            String name = "round-" + round;
            degraded.add(rate(fileBytes, () -> read(store, name)));
        }
        progress.accept("rebuilding what " + lost + " had");
        long began = System.nanoTime();
        long rebuilt = store.rebuild(new Rebuild.Plan(Set.copyOf(lost), Set.of(), 0), ignored -> {})
                .bytes();
        double rebuild = rebuilt / 1e6 / ((System.nanoTime() - began) / 1e9);
        for (int node = width - survived + 1; node <= width; node++) {
            nodes.restart(node);
            nodes.awaitListening(node);
        }
        store.collect();
        progress.accept("rebuilding again, with a limit");
        double limited = rebuild(store, VOTERS + 1, false);
        store.collect();
        progress.accept("appending, for practice and then alone");
        appendFor(appends);
        appendFor(appends);
        double before = appendFor(appends);
        progress.accept("rebuilding again, as a shard's leader does, while the shard is appended to");
        Beside beside = appendBeside(store, appends);
        double after = appendFor(appends);
        return new RaidReport(
                fileBytes,
                form.redundancy().toString(),
                disk,
                write.stream().map(rate -> rate * storedBytes / fileBytes).toList(),
                write,
                read,
                degraded,
                rebuild,
                rebuildBytesPerSecond / 1e6,
                limited,
                beside.rebuilt,
                List.of(before, after),
                beside.appends);
    }

    private record Beside(double rebuilt, double appends) {}

    /** Empties a node that holds chunks and no replica of the shard; answers with megabytes a second. */
    private double rebuild(StripedStore store, int node, boolean gentle) throws IOException {
        Set<NodeId> gone = Set.of(new NodeId(NodeProcesses.name(node)));
        long began = System.nanoTime();
        long bytes = store.rebuild(new Rebuild.Plan(gone, Set.of(), rebuildBytesPerSecond, gentle), ignored -> {})
                .bytes();
        return bytes / 1e6 / ((System.nanoTime() - began) / 1e9);
    }

    /** Appends until a node is empty. */
    private Beside appendBeside(StripedStore store, LogAppends appends) throws InterruptedException {
        CompletableFuture<Double> rebuilt = CompletableFuture.supplyAsync(() -> {
            try {
                return rebuild(store, VOTERS + 2, true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        long began = System.nanoTime();
        long sent = appends.run(count -> !rebuilt.isDone());
        return new Beside(rebuilt.join(), sent / ((System.nanoTime() - began) / 1e9));
    }

    private double appendFor(LogAppends appends) throws InterruptedException {
        long begin = System.nanoTime();
        long sent = appends.run(count -> System.nanoTime() - begin < load.toNanos());
        return sent / ((System.nanoTime() - begin) / 1e9);
    }

    private void write(StripedStore store, String name) throws IOException {
        store.write(new NewObject(name, form, Optional.empty()), new Content());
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
