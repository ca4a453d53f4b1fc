package io.quorate.bench.ship;

import io.quorate.bench.load.LogAppends;
import io.quorate.bench.measure.PlainFile;
import io.quorate.bench.ship.ShipReport.Following;
import io.quorate.bench.ship.ShipReport.Round;
import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.Batching;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** A shard on one node process; on another it is restored from an archive, and has a standby: of all entries at once, then while more come. */
public final class ShipBenchmark {
    private static final ShardId PRIMARY = new ShardId("primary");
    private static final ShardId RESTORED = new ShardId("restored");
    private static final String ARCHIVE = "archive";
    private static final int NODES = 2;
    private static final int OUTSTANDING = 4096;
    private static final Duration PATIENCE = Duration.ofSeconds(300);
    private static final long POLL_MILLIS = 100;

    private final Load load;
    private final Consumer<String> progress;

    /**
     * What is sent.
     *
     * @param entries of each round
     * @param valueBytes of each entry
     * @param duration how long the primary is written to in the end
     */
    public record Load(
            long entries, int valueBytes, int rounds, Duration duration, Compression compression, Batching batching) {}

    private record Restore(double durableSeconds, double openSeconds) {}

    public ShipBenchmark(Load load, Consumer<String> progress) {
        this.load = load;
        this.progress = progress;
    }

    /** Measures, and leaves nothing running. */
    public ShipReport run(LaunchSettings launch) throws IOException, InterruptedException {
        Path directory = launch.directory();
        try (NodeProcesses nodes = launch.nodes(
                        NODES, "archivePlaces: ['" + directory.toAbsolutePath().normalize() + "']\n");
                ClusterAdmin admin = nodes.admin(NODES, PATIENCE, line -> {});
                QuorateClient client = nodes.client(1, PATIENCE)) {
            nodes.found(admin, NODES, NODES);
            admin.typed().createShard(PRIMARY, LogApplication.NAME, List.of(new NodeId("n1")), 1);
            attach(admin, nodes.address(2), directory.resolve(ARCHIVE));
            progress.accept("appending " + load.entries() + " entries");
            append(client.shard(PRIMARY), done -> done < load.entries());
            List<Round> rounds = rounds(admin, directory);
            return new ShipReport(load.entries(), load.valueBytes(), rounds, underLoad(admin, client.shard(PRIMARY)));
        }
    }

    /** Name of a round's standby, and of its slot. */
    private static String copy(int round) {
        return "copy-" + round;
    }

    /** All receivers are there before the entries, and pause: who comes later may be sent the state instead of the log. */
    private void attach(ClusterAdmin admin, String address, Path archive) throws InterruptedException {
        for (int round = 1; round <= load.rounds(); round++) {
            ShardId standby = new ShardId(copy(round));
            createStandby(admin, standby);
            attachPaused(
                    admin,
                    copy(round),
                    new ShipTarget(List.of(address), Optional.of(standby), load.compression(), load.batching())
                            .toString());
        }
        attachPaused(
                admin,
                ARCHIVE,
                new ArchiveTarget(
                                archive.toString(),
                                load.compression(),
                                Duration.ofSeconds(1),
                                Duration.ofDays(1),
                                Duration.ZERO)
                        .toString());
    }

    private static void attachPaused(ClusterAdmin admin, String slot, String target) throws InterruptedException {
        AdminReplies.Logged created =
                admin.typed().changeSlot(PRIMARY, new SlotCommand(Operation.CREATE, slot, Lsn.ZERO, 0, target, false));
        awaitApplied(admin, slot, created.lsn().value());
        admin.typed().changeSlot(PRIMARY, SlotCommand.of(Operation.PAUSE, slot));
    }

    /** The standby of the last one stays. */
    private List<Round> rounds(ClusterAdmin admin, Path directory) throws IOException, InterruptedException {
        progress.accept("archiving them");
        resume(admin, ARCHIVE);
        admin.typed().changeSlot(PRIMARY, SlotCommand.of(Operation.DROP, ARCHIVE));
        Archive archive = Archive.find(new DirectoryArchiveStore(directory.resolve(ARCHIVE)))
                .orElseThrow();
        List<Round> rounds = new ArrayList<>();
        for (int round = 1; round <= load.rounds(); round++) {
            if (round > 1) {
                admin.typed().changeSlot(PRIMARY, SlotCommand.of(Operation.DROP, copy(round - 1)));
                admin.typed().removeShard(new ShardId(copy(round - 1)));
            }
            progress.accept("round " + round + "/" + load.rounds());
            Restore restore = restore(admin, archive, directory.resolve(ARCHIVE));
            double ship = resume(admin, copy(round));
            rounds.add(new Round(
                    ship,
                    restore.durableSeconds(),
                    restore.openSeconds(),
                    PlainFile.secondsToWrite(directory, load.entries() * load.valueBytes())));
        }
        return rounds;
    }

    private static Restore restore(ClusterAdmin admin, Archive archive, Path place) throws IOException {
        long begin = System.nanoTime();
        ShardRestore restore = new ShardRestore(
                admin, archive, place.toAbsolutePath().toString(), ArchiveRestore.Until.END, (applied, bytes) -> {});
        ShardRecord reserved = restore.reserve(RESTORED, List.of(new NodeId("n2")), 1);
        restore.load(reserved);
        long durable = System.nanoTime();
        restore.open(reserved);
        Restore took = new Restore((durable - begin) / 1e9, (System.nanoTime() - begin) / 1e9);
        admin.typed().removeShard(RESTORED);
        return took;
    }

    private static void createStandby(ClusterAdmin admin, ShardId name) {
        admin.typed().createStandby(name, LogApplication.NAME, List.of(new NodeId("n2")), 1);
    }

    /** Seconds until the target of a paused slot has all that there is. */
    private static double resume(ClusterAdmin admin, String slot) throws InterruptedException {
        long last = last(admin);
        long begin = System.nanoTime();
        admin.typed().changeSlot(PRIMARY, SlotCommand.of(Operation.RESUME, slot));
        awaitApplied(admin, slot, last);
        return (System.nanoTime() - begin) / 1e9;
    }

    private static long last(ClusterAdmin admin) {
        return admin.typed().leader(PRIMARY).appliedLsn();
    }

    /** Empty until the leader has begun to send. */
    private static Optional<StandbyProgress> standby(ClusterAdmin admin, String name) {
        return admin.typed().slots(PRIMARY).stream()
                .filter(slot -> slot.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("slot " + name + " is gone"))
                .standby();
    }

    private static void awaitApplied(ClusterAdmin admin, String slot, long lsn) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        long furthest = 0;
        long applied;
        while ((applied = standby(admin, slot).map(StandbyProgress::applied).orElse(0L)) < lsn) {
            if (applied > furthest) {
                furthest = applied;
                deadline = System.nanoTime() + PATIENCE.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new ProcessFailedException("the standby does not get on: " + standby(admin, slot));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private Following underLoad(ClusterAdmin admin, ShardClient shard) throws InterruptedException {
        progress.accept("appending for " + load.duration().toSeconds() + " s while the standby follows");
        String slot = copy(load.rounds());
        List<Double> lags = Collections.synchronizedList(new ArrayList<>());
        Thread watch = new Thread(() -> {
            try {
                while (true) {
                    Optional<Long> lag = standby(admin, slot).flatMap(StandbyProgress::lagMillis);
                    lags.add((double) lag.orElse(0L));
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
        });
        long begin = System.nanoTime();
        long appended;
        watch.start();
        try {
            appended = append(
                    shard, done -> System.nanoTime() - begin < load.duration().toNanos());
        } finally {
            watch.interrupt();
            watch.join();
        }
        long end = System.nanoTime();
        awaitApplied(admin, slot, last(admin));
        double catchUp = (System.nanoTime() - end) / 1e6;
        return new Following(appended / ((end - begin) / 1e9), lags, catchUp);
    }

    private long append(ShardClient shard, LongPredicate more) throws InterruptedException {
        return new LogAppends(shard, load.valueBytes(), OUTSTANDING).run(more);
    }
}
