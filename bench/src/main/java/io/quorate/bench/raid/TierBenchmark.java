package io.quorate.bench.raid;

import io.quorate.bench.load.LogAppends;
import io.quorate.bench.measure.MachineCpu;
import io.quorate.bench.measure.Median;
import io.quorate.bench.measure.PlainFile;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.topology.ShardId;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sealed segments of a shard's log, moved to stripes by its leader. The log is written first, and held by a slot; in each round the policy
 * leaves less of it as copies. The time is taken from outside: from the last look at which no segment was begun until one at which the last is
 * published. That leaves out most of the leader's check of the first segment, and none of the others.
 *
 * <p>The disk is measured in turn, with as many bytes: once alone, and once while a follower's copy of the round's segments is read. The
 * second shows what the disk leaves for the round, whether the system still has the segments in memory or not.
 */
public final class TierBenchmark {
    private static final ShardId SHARD = new ShardId("bench");
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int VOTERS = 3;
    private static final long SEGMENT_BYTES = LogLimits.DEFAULT.segmentBytes();
    private static final int OUTSTANDING_BYTES = 4 << 20;
    private static final int MOST_OUTSTANDING = 4096;
    private static final int SMALL_CHUNK_BYTES = 64 << 10;
    /** How often the leader is asked before it begins and near the end; that takes time from the nodes, so in between it is done seldom. */
    private static final Duration LOOK = Duration.ofMillis(100);

    private static final Duration SELDOM = Duration.ofSeconds(1);
    /** Before the disk is measured, as long as it takes a leader to see a new policy: a disk that has rested may be faster for a while. */
    private static final Duration REST = Duration.ofMillis(2500);

    /**
     * How much is measured.
     *
     * @param segments moved in each round
     * @param warmup how long files are written before the first round, so that the nodes' compilers are done
     * @param practice rounds before those that count
     * @param valueBytes of each entry
     */
    public record Extent(int segments, Duration warmup, int practice, int rounds, int valueBytes) {}

    private final StripeForm form;
    private final Extent extent;
    private final Consumer<String> progress;

    public TierBenchmark(StripeForm form, Extent extent, Consumer<String> progress) {
        this.form = form;
        this.extent = extent;
        this.progress = progress;
    }

    /** Measures, and leaves nothing running. */
    public TierReport run(LaunchSettings launch) throws IOException, InterruptedException {
        Path directory = launch.directory();
        int all = Math.max(VOTERS, form.redundancy().width());
        try (NodeProcesses nodes = launch.nodes(all, "");
                ClusterAdmin admin = nodes.admin(VOTERS, PATIENCE, line -> {})) {
            progress.accept("starting " + all + " nodes");
            nodes.found(admin, VOTERS, all);
            admin.typed().createShard(SHARD, KvApplication.NAME, NodeProcesses.ids(1, VOTERS), VOTERS);
            admin.typed().changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, "bench"));
            int sealed = fill(admin, nodes);
            try (ClusterObjects objects = admin.objects(SHARD)) {
                return measure(objects, directory, sealed, followersCopy(admin, nodes));
            }
        }
    }

    /** Writes to one key, so that the state is small, up to the middle of a segment. Returns how many are sealed before that one. */
    private int fill(ClusterAdmin admin, NodeProcesses nodes) throws InterruptedException {
        int sealed = extent.segments * (extent.practice + extent.rounds);
        long wanted = sealed * SEGMENT_BYTES + SEGMENT_BYTES / 2;
        try (QuorateClient client = nodes.client(VOTERS, PATIENCE)) {
            int outstanding = Math.max(1, Math.min(MOST_OUTSTANDING, OUTSTANDING_BYTES / extent.valueBytes));
            LogAppends appends = LogAppends.toOneKey(client.shard(SHARD), extent.valueBytes, outstanding);
            long entries = 0;
            for (long held = 0; held < wanted; held = heldBytes(admin)) {
                progress.accept("writing log: " + (held >> 20) + " of " + (wanted >> 20) + " MiB");
                long more = held == 0 ? outstanding : Math.min(wanted - held, 4 * SEGMENT_BYTES) * entries / held + 1;
                entries += appends.run(sent -> sent < more);
            }
        }
        return sealed;
    }

    private static long heldBytes(ClusterAdmin admin) {
        return admin.typed().slots(SHARD).get(0).heldBytes();
    }

    /** Its files, oldest first: as old as the leader's, and read by nobody else. */
    private static List<Path> followersCopy(ClusterAdmin admin, NodeProcesses nodes) throws IOException {
        boolean firstLeads = admin.typed().leader(SHARD).address().equals(nodes.address(1));
        try (Stream<Path> files =
                Files.walk(nodes.dataDirectory(firstLeads ? 2 : 1).resolve("committed"))) {
            return files.filter(file -> file.toString().endsWith(".wal"))
                    .sorted()
                    .toList();
        }
    }

    private TierReport measure(ClusterObjects objects, Path directory, int sealed, List<Path> copy)
            throws IOException, InterruptedException {
        warmUp(objects.store());
        List<Double> disk = new ArrayList<>();
        List<Double> copied = new ArrayList<>();
        List<Double> stored = new ArrayList<>();
        List<Double> busy = new ArrayList<>();
        for (int round = 1; round <= extent.practice + extent.rounds; round++) {
            int moved = round * extent.segments;
            long copies = Math.max(0, (sealed - moved) * SEGMENT_BYTES - SEGMENT_BYTES / 2);
            copied.add(plainly(
                    directory,
                    copy.stream()
                            .skip(objects.list().published().size())
                            .limit(extent.segments)
                            .toList()));
            Round measured = move(objects, new TierPolicy(form, copies), moved);
            stored.add(measured.megabytesPerSecond);
            busy.add(measured.busyCores);
            disk.add(plainly(directory, List.of()));
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s: %.0f MB/s of chunks, the disk %.0f, beside reading %.0f",
                    round <= extent.practice ? "warm-up" : "round " + (round - extent.practice) + "/" + extent.rounds,
                    stored.get(round - 1),
                    disk.get(round - 1),
                    copied.get(round - 1)));
        }
        return new TierReport(
                form.redundancy().toString(),
                extent.valueBytes,
                extent.segments,
                disk.subList(extent.practice, disk.size()),
                copied.subList(extent.practice, copied.size()),
                stored.subList(extent.practice, stored.size()),
                stored.subList(0, extent.practice),
                Median.of(busy.subList(extent.practice, busy.size())));
    }

    /** Megabytes a second that plain files take of as many bytes as a round's chunks have, while some files are read. */
    private double plainly(Path directory, List<Path> sources) throws IOException, InterruptedException {
        int width = form.redundancy().width();
        long seatBytes = extent.segments * form.seatBytes(SEGMENT_BYTES);
        Thread.sleep(REST.toMillis());
        return width * seatBytes / 1e6 / PlainFile.secondsToWrite(directory, seatBytes, width, sources);
    }

    /** With files, since a segment is moved only once; every other one in small chunks, for which code is run more often. */
    private void warmUp(StripedStore store) throws IOException {
        StripeForm small = new StripeForm(form.redundancy(), Math.min(form.chunkBytes(), SMALL_CHUNK_BYTES));
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < extent.warmup.toNanos()) {
            long began = System.nanoTime();
            for (StripeForm each : List.of(small, form)) {
                NewObject file = new NewObject("practice", each, Optional.empty());
                store.delete(store.write(file, new RandomContent(SEGMENT_BYTES)));
            }
            progress.accept(String.format(
                    Locale.ROOT,
                    "warm-up: %.0f MB/s of chunks of files",
                    2 * storedBytes(SEGMENT_BYTES) / 1e6 / ((System.nanoTime() - began) / 1e9)));
            store.collect();
        }
    }

    private record Round(double megabytesPerSecond, double busyCores) {}

    private record Moment(long nanos, double busySeconds) {
        static Moment now() {
            return new Moment(System.nanoTime(), MachineCpu.busySeconds().orElse(0));
        }
    }

    /** Until that many segments lie in stripes. */
    private Round move(ClusterObjects objects, TierPolicy policy, int segments)
            throws IOException, InterruptedException {
        Listing before = objects.list();
        Moment began = Moment.now();
        long changed = began.nanos;
        objects.store().tier(Optional.of(policy));
        Listing now = before;
        boolean waiting = true;
        // segments of large entries are shorter, so that the policy may let go of one more
        while (now.published().size() < segments || !now.drafts().isEmpty()) {
            int moved = now.published().size() - before.published().size();
            long leftNanos = (System.nanoTime() - began.nanos)
                    * (segments - now.published().size())
                    / (moved + 1);
            TimeUnit.NANOSECONDS.sleep(Math.max(LOOK.toNanos(), Math.min(leftNanos / 4, SELDOM.toNanos())));
            Moment asked = Moment.now();
            Listing last = now;
            now = objects.list();
            waiting &= now.drafts().isEmpty() && now.published().equals(before.published());
            began = waiting ? asked : began;
            if (now.published().size() > last.published().size()) {
                changed = asked.nanos;
            } else if (asked.nanos - changed > PATIENCE.toNanos()) {
                throw new IOException("the leader has moved " + now.published().size() + " of " + segments
                        + " segments, and none for " + PATIENCE.toSeconds() + " s; its log says why (--keep)");
            }
        }
        Moment end = Moment.now();
        double seconds = (end.nanos - began.nanos) / 1e9;
        return new Round(
                (storedBytes(now) - storedBytes(before)) / 1e6 / seconds,
                (end.busySeconds - began.busySeconds) / seconds);
    }

    private long storedBytes(Listing objects) {
        return objects.published().stream()
                .mapToLong(segment -> storedBytes(segment.length()))
                .sum();
    }

    private long storedBytes(long objectBytes) {
        return form.redundancy().width() * form.seatBytes(objectBytes);
    }
}
