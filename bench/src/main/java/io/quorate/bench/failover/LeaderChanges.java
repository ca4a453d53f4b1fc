package io.quorate.bench.failover;

import io.quorate.bench.load.LoadClock;
import io.quorate.bench.measure.Median;
import io.quorate.bench.system.KeyValueCluster;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Transfers leadership and kills leaders of any system, while a client writes every millisecond. */
public final class LeaderChanges implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Duration BEFORE_CHANGE = Duration.ofMillis(800);
    private static final Duration CATCH_UP_POLL = Duration.ofMillis(200);
    private static final Duration AFTER_CHANGE = Duration.ofMillis(200);

    private final KeyValueCluster cluster;
    private final ProcessCluster processes;
    private final LoadClock clock;
    private final AuditedWriter writer;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("steady-writer"));
    private volatile boolean writing = true;

    /** Runs before a kill, while the client sends no writes. */
    public interface BeforeKill {
        /** @param kill its number, from 1 */
        void run(int kill) throws InterruptedException;
    }

    /**
     * The longest time between two acknowledgements in each round.
     *
     * @param errors failed writes, and transfers after which the chosen server did not lead
     */
    public record Gaps(List<Double> millis, double p50Millis, double maxMillis, long errors) {
        public static Gaps of(List<Double> millis, long errors) {
            return new Gaps(List.copyOf(millis), Median.of(millis), Collections.max(millis), errors);
        }
    }

    /** How many acknowledged writes were read, and how many of them were absent or had another value. */
    public record ReadBack(long checked, long lost) {}

    public LeaderChanges(KeyValueCluster cluster, ProcessCluster processes, LoadClock clock) {
        this(cluster, processes, clock, new AuditedWriter(cluster));
    }

    LeaderChanges(KeyValueCluster cluster, ProcessCluster processes, LoadClock clock, AuditedWriter writer) {
        this.cluster = cluster;
        this.processes = processes;
        this.clock = clock;
        this.writer = writer;
        timer.scheduleAtFixedRate(this::write, 0, 1, TimeUnit.MILLISECONDS);
    }

    private void write() {
        if (writing) {
            writer.write();
        }
    }

    public Gaps transfers(int rounds) throws InterruptedException {
        List<Double> gaps = new ArrayList<>();
        long failedBefore = writer.failed();
        int missed = 0;
        for (int round = 0; round < rounds; round++) {
            pause(BEFORE_CHANGE);
            int target = (cluster.leader() + 1) % KeyValueCluster.SERVERS;
            disturb(() -> cluster.transferTo(target));
            gaps.add(gapMillis());
            missed += cluster.leader() == target ? 0 : 1;
        }
        return Gaps.of(gaps, missed + writer.failed() - failedBefore);
    }

    /** Restarts each killed leader once writes succeed again. A round lasts for the interval, and until that server has caught up. */
    public Gaps kills(int rounds, Duration interval, BeforeKill before) throws IOException, InterruptedException {
        List<Double> gaps = new ArrayList<>();
        long failedBefore = writer.failed();
        for (int round = 0; round < rounds; round++) {
            writing = false;
            before.run(round + 1);
            writing = true;
            pause(BEFORE_CHANGE);
            // An acknowledgement ends the time without writes, which must not count as a gap.
            awaitWrites();
            ChildProcess leader = processes.processes().get(cluster.leader());
            long end = clock.nanoTime() + interval.toNanos();
            disturb(leader::kill);
            processes.restart(leader.name());
            clock.sleepUntil(end);
            awaitCatchUp();
            gaps.add(gapMillis());
        }
        return Gaps.of(gaps, writer.failed() - failedBefore);
    }

    /** Stops writing, and reads every acknowledged write. */
    public ReadBack readBack() throws InterruptedException {
        timer.shutdown();
        return writer.readBack();
    }

    /** Begins a round, and returns shortly after writes succeed again. */
    void disturb(Runnable disturbance) throws InterruptedException {
        writer.gap().begin(System.nanoTime());
        disturbance.run();
        awaitWrites();
    }

    /** Returns the longest gap of this round so far. */
    double gapMillis() {
        return writer.gap().longest(System.nanoTime()) / 1e6;
    }

    private void awaitWrites() throws InterruptedException {
        writer.gap().disturbed(System.nanoTime()); // not before: to send a signal takes milliseconds
        await("a write to succeed", Duration.ofMillis(10), writer.gap()::isOver);
        pause(AFTER_CHANGE);
    }

    void awaitCatchUp() throws InterruptedException {
        await("all servers to catch up", CATCH_UP_POLL, cluster::hasCaughtUp);
    }

    private void await(String what, Duration poll, BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new ProcessFailedException("waited " + TIMEOUT.toSeconds() + " s for " + what);
            }
            pause(poll);
        }
    }

    void pause(Duration time) throws InterruptedException {
        clock.sleepUntil(clock.nanoTime() + time.toNanos());
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
