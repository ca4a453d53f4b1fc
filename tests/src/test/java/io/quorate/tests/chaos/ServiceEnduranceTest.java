package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.cli.ledger.LedgerApplication;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.tests.chaos.EndurancePlot.Sample;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service of a real size runs under steady load while its nodes are killed, stay away, restart in turn and are replaced. No transfer may
 * fail or be lost, and memory and disk must stay bounded. CONTRIBUTING.md lists the properties that change its size.
 */
@Tag("chaos")
@Tag("endurance")
class ServiceEnduranceTest {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("chaos.seconds", 3600));
    private static final long LARGE_BYTES = Long.getLong("endurance.largeMiB", 3072) << 20;
    private static final long SMALL_BYTES = Long.getLong("endurance.smallMiB", 50) << 20;
    private static final int SMALL_SHARDS = Integer.getInteger("endurance.shards", 30);
    private static final Duration ABSENCE = TIME.dividedBy(12);
    private static final Duration CALM = TIME.dividedBy(60);
    private static final Duration BACKUP_PERIOD = Duration.ofMinutes(15);
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);
    private static final int SAMPLE_SECONDS = 10;

    private enum Fault {
        KILL,
        ABSENCE,
        RESTARTS,
        REPLACEMENT
    }

    private final long seed = Long.getLong("chaos.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<Sample> samples = new CopyOnWriteArrayList<>();
    private final Map<Double, String> faults = new TreeMap<>();
    private Report report;
    private long beganNanos;

    @Test
    void routineFaultsLoseNothingAndLeaveMemoryAndDiskBounded() throws Exception {
        report = Report.begin("endurance", seed);
        Path backups = Files.createDirectories(report.directory().resolve("backups"));
        try (EnduranceCluster cluster = new EnduranceCluster(report.directory(), backups);
                QuorateClient client = cluster.client(WRITE_TIMEOUT)) {
            cluster.start();
            List<AuditedLedger> ledgers = fill(cluster, client);
            int perSecond = rate(ledgers);
            BackupScheduleAdmin schedule = BackupScheduleAdmin.of(cluster.admin());
            schedule.set(new BackupSchedule(backups.toString(), BACKUP_PERIOD, 2));

            List<String> failures = endure(cluster, ledgers, perSecond);
            report.add("failed transfers: " + failures);

            assertAll(
                    () -> assertThat(failures).as("failed transfers").isEmpty(),
                    this::checkFootprints,
                    () -> assertThat(schedule.status().orElseThrow().lastComplete())
                            .as("the last complete backup")
                            .isPresent(),
                    () -> audit(cluster, ledgers));
            cluster.discard();
            DurableFiles.deleteTree(backups);
        }
    }

    /** The large ledger has the suite's engine, and the small ones alternate between Raft and Paxos. */
    private List<AuditedLedger> fill(EnduranceCluster cluster, QuorateClient client)
            throws IOException, InterruptedException {
        List<AuditedLedger> ledgers = new ArrayList<>();
        long began = System.nanoTime();
        for (int number = 0; number <= SMALL_SHARDS; number++) {
            ShardId shard = new ShardId(number == 0 ? "large" : "small-" + number);
            Consensus alternating = number % 2 == 0 ? Consensus.RAFT : SuiteEngine.PAXOS;
            cluster.admin()
                    .typed()
                    .createShard(
                            shard,
                            LedgerApplication.NAME,
                            NodeProcesses.ids(1, EnduranceCluster.VOTERS),
                            EnduranceCluster.VOTERS,
                            number == 0 ? SuiteEngine.consensus() : alternating);
            ledgers.add(new AuditedLedger(client.shard(shard), number == 0 ? LARGE_BYTES : SMALL_BYTES));
            ledgers.get(number).fill();
        }
        cluster.awaitHealthy();
        report.add("filled " + ledgers.size() + " ledgers in "
                + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s: " + cluster.footprints());
        return ledgers;
    }

    /** The load is half the peak unless a rate is given. The first measurement only warms up the JVMs. */
    private int rate(List<AuditedLedger> ledgers) throws IOException, InterruptedException {
        LedgerLoad.peakRate(ledgers, CALM, random);
        int peak = LedgerLoad.peakRate(ledgers, CALM.dividedBy(2), random);
        int perSecond = Integer.getInteger("endurance.rate", peak / 2);
        report.add("the peak is " + peak + " transfers a second, and the load " + perSecond);
        return perSecond;
    }

    /** Injects each kind of fault at least once, and returns the transfers that failed. */
    private List<String> endure(EnduranceCluster cluster, List<AuditedLedger> ledgers, int perSecond) throws Exception {
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
        beganNanos = System.nanoTime();
        try (LedgerLoad load = new LedgerLoad(ledgers, perSecond, seed)) {
            Future<?> sampling = sampler.scheduleAtFixedRate(
                    () -> sample(cluster, load), SAMPLE_SECONDS, SAMPLE_SECONDS, TimeUnit.SECONDS);
            Fault[] kinds = Fault.values();
            for (int count = 0; count < kinds.length || minute() * 60 < TIME.toSeconds(); count++) {
                stayCalm();
                inject(kinds[count % kinds.length], cluster);
            }
            stayCalm();
            if (sampling.isDone()) {
                sampling.get();
            }
            return load.finish(EnduranceCluster.TIMEOUT);
        } finally {
            sampler.shutdown();
            if (!samples.isEmpty()) {
                Files.writeString(
                        report.directory().resolve("endurance.svg"), EndurancePlot.svg(List.copyOf(samples), faults));
            }
        }
    }

    private void stayCalm() throws IOException {
        int firstSample = samples.size();
        elapse(CALM);
        report.add("without a fault, " + latencySince(firstSample));
    }

    private void inject(Fault fault, EnduranceCluster cluster) throws IOException, InterruptedException {
        List<Integer> members = cluster.members();
        int victim = members.get(random.nextInt(members.size()));
        String name = fault.name().toLowerCase(Locale.ROOT) + (fault == Fault.RESTARTS ? "" : " n" + victim);
        double began = minute();
        int firstSample = samples.size();
        faults.put(began, name);
        switch (fault) {
            case KILL -> {
                cluster.kill(victim);
                cluster.restart(victim);
            }
            case ABSENCE -> stayAway(cluster, victim);
            case RESTARTS -> cluster.restartInTurn();
            case REPLACEMENT -> cluster.replace(victim);
            default -> throw new AssertionError("unhandled: " + fault);
        }
        report.add(String.format(
                Locale.ROOT,
                "minute %.1f: %s, healthy after %.0f s; %s",
                began,
                name,
                (minute() - began) * 60,
                latencySince(firstSample)));
    }

    private String latencySince(int firstSample) {
        double[] p99s = samples.stream()
                .skip(firstSample)
                .mapToDouble(Sample::p99Millis)
                .sorted()
                .toArray();
        return p99s.length == 0
                ? "no sample was taken"
                : String.format(
                        Locale.ROOT,
                        "the samples' p99 has a median of %.0f ms, and is at most %.0f",
                        p99s[p99s.length / 2],
                        p99s[p99s.length - 1]);
    }

    /** The load goes on while the node catches up, so what it receives is compared with its usual traffic over both times. */
    private void stayAway(EnduranceCluster cluster, int victim) throws IOException, InterruptedException {
        long before = cluster.receivedBytes(victim);
        elapse(CALM);
        double usualPerMinute = (cluster.receivedBytes(victim) - before) * 60.0 / CALM.toSeconds();
        double killed = minute();
        cluster.kill(victim);
        elapse(ABSENCE);
        cluster.restart(victim);
        report.add(String.format(
                Locale.ROOT,
                "from its kill until the cluster was healthy, n%d received %d KiB; it usually receives %.0f in that time",
                victim,
                cluster.receivedBytes(victim) >> 10,
                usualPerMinute * (minute() - killed) / 1024));
    }

    private void sample(EnduranceCluster cluster, LedgerLoad load) {
        Histogram latencies = load.takeLatencies();
        try {
            samples.add(new Sample(
                    minute(),
                    latencies.getTotalCount() / (double) SAMPLE_SECONDS,
                    latencies.getValueAtPercentile(99) / 1e3,
                    cluster.footprints()));
            Files.write(
                    report.directory().resolve("samples.txt"),
                    samples.stream().map(Sample::toString).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void audit(EnduranceCluster cluster, List<AuditedLedger> ledgers) throws IOException, InterruptedException {
        for (AuditedLedger ledger : ledgers) {
            assertThat(ledger.wrongRanges()).as("%s", ledger.id()).isEmpty();
            ShardVerification replicas = cluster.admin().verify(ledger.id());
            assertThat(replicas.result()).as("%s", replicas).isEqualTo(ShardVerification.Result.EQUAL);
            assertThat(replicas.replicas()).hasSize(EnduranceCluster.VOTERS);
        }
        report.add(String.format(Locale.ROOT, "minute %.1f: all sums are right, and all replicas equal", minute()));
        AuditedLedger last = ledgers.get(SMALL_SHARDS);
        last.plantLoss();
        assertThat(last.wrongRanges()).as("after a planted loss").hasSize(2);
    }

    /** Compactions and collections make both figures rise and fall, so their lowest values in the last two thirds are compared. */
    private void checkFootprints() throws IOException {
        long peakMiB = samples.stream()
                .mapToLong(sample -> most(sample, NodeFootprint::residentMiB))
                .max()
                .orElseThrow();
        report.add("the peak RSS was " + peakMiB + " MiB");
        assertThat(peakMiB).as("peak RSS in MiB").isLessThan(EnduranceCluster.MEMORY_LIMIT_MIB);
        checkFlat("heap", NodeFootprint::heapMiB, 128);
        checkFlat("disk", NodeFootprint::diskMiB, 512 + (LARGE_BYTES >> 21));
    }

    private void checkFlat(String what, ToLongFunction<NodeFootprint> figure, long marginMiB) throws IOException {
        long middle = lowestInThird(1, figure);
        long last = lowestInThird(2, figure);
        report.add("the fullest node's " + what + " fell to " + middle + " MiB in the second third, and to " + last
                + " in the last");
        assertThat(last).as("%s in MiB", what).isLessThan(middle + marginMiB);
    }

    private long lowestInThird(int third, ToLongFunction<NodeFootprint> figure) {
        List<Sample> all = List.copyOf(samples);
        return all.subList(all.size() * third / 3, all.size() * (third + 1) / 3).stream()
                .mapToLong(sample -> most(sample, figure))
                .min()
                .orElseThrow();
    }

    private static long most(Sample sample, ToLongFunction<NodeFootprint> figure) {
        return sample.nodes().stream().mapToLong(figure).max().orElseThrow();
    }

    private double minute() {
        return (System.nanoTime() - beganNanos) / 60e9;
    }

    private static void elapse(Duration time) {
        await().pollDelay(time).atMost(time.plus(EnduranceCluster.TIMEOUT)).until(() -> true);
    }
}
