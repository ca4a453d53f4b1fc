package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Role;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All three node processes lose power at once, under load: what their file systems had not synced is gone. Every acknowledged entry is
 * then on every voter, each once. Without fsync entries are lost, and the same comparison says so; where a node notices by itself and
 * refuses to start, the control is tried again, since the comparison was not.
 *
 * <p>Which acknowledgements count. A disk that loses power takes its machine along, and no answer leaves a machine without power. Here
 * the disks go first and the processes live a moment longer, and in that moment the kernel lets some calls of fsync succeed that were
 * under way when the file system was shut down and never reached its journal. Measured without any of our code, with threads that
 * write, fsync and note the time: of those that returned before the shutdown was asked for none was lost (ext4 0 of 2,636, xfs 0 of
 * 2,343), of those that returned later some were (ext4 16 of 1,692, xfs 7 of 145, Linux 6.18). So in rounds that cut the disks first,
 * in the middle of writes, only what was acknowledged before the cut began counts. To leave nothing out, every other round kills the
 * processes first and then cuts: no fsync can succeed falsely, since there is nobody who would answer, and every acknowledgement that
 * ever reached the client counts.
 */
@Tag("chaos")
class ClusterPowerLossTest {
    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 6);
    private static final int CONTROL_ATTEMPTS = 4;
    private static final int OUTSTANDING = 64;
    private static final int PADDING = 3_000;
    private static final int ENTRIES = 1_000;
    private static final int MORE_EACH_ROUND = 150;
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(300);

    @TempDir
    Path work;

    /** What clients were told in all rounds so far. */
    private final Map<String, Lsn> counted = new HashMap<>();

    private final Set<String> rejected = new HashSet<>();

    @ParameterizedTest
    @ValueSource(strings = {"xfs", "ext4"})
    @Tag("faults")
    @Tag("engines")
    void acknowledgedEntriesSurviveThatAllNodesLosePower(String fileSystem) throws Exception {
        Report report = Report.begin("power-" + fileSystem, 0);
        try (PoweredCluster powered =
                PoweredCluster.start(work, report.directory().resolve("nodes"), fileSystem, Role.VOTER)) {
            for (int round = 0; round < ROUNDS; round++) {
                boolean killFirst = round % 2 == 1;
                LogClient.Answers late =
                        losePowerUnderLoad(powered, "round " + round, killFirst, ENTRIES + MORE_EACH_ROUND * round);
                powered.restorePower();
                powered.restart(UnaryOperator.identity());
                powered.cluster().awaitEqualReplicas(ChaosCluster.LOG);
                int held = LogAudit.assertSound(powered.cluster(), new LogClient.Answers(counted, rejected, Set.of()));
                int lost = LogAudit.compare(
                                LogAudit.read(
                                        powered.cluster(),
                                        powered.cluster().addresses().get(0)),
                                late)
                        .lost()
                        .size();
                report.add(fileSystem + " round " + round
                        + (killFirst ? ", killed, then cut: " : ", cut, then killed: ")
                        + counted.size() + " acknowledged entries found on every voter, which holds " + held + "; "
                        + late.acknowledged().size() + " answered after the cut began, of them lost: " + lost);
            }
            report.add(fileSystem + ", kept for a slot on every node: " + keptForSlot(powered));
        }
    }

    /** One voter is down under load, and the other one stays down behind the loss of power: nothing but the witness' disk has the entries. */
    @Test
    @RaftOnly("only Raft has witnesses")
    void whatAWitnessAcknowledgedSurvivesALossOfPower() throws Exception {
        Report report = Report.begin("power-witness", 0);
        try (PoweredCluster powered =
                PoweredCluster.start(work, report.directory().resolve("nodes"), "xfs", Role.WITNESS)) {
            ChaosCluster cluster = powered.cluster();
            cluster.nodes().kill(1);
            for (int behind : List.of(1, 2)) {
                losePowerUnderLoad(powered, "without " + behind, behind == 1, ENTRIES);
                powered.restorePower();
                cluster.nodes().restart(behind);
                cluster.nodes().restart(ChaosCluster.NODES);
                Awaitility.await("a voter leads").atMost(PATIENCE).until(() -> cluster.serves(ChaosCluster.LOG));
                Map<Lsn, String> held = LogAudit.read(cluster, cluster.nodes().address(behind));
                counted.forEach((entry, lsn) ->
                        assertThat(held.get(lsn)).as("entry %s", lsn).isEqualTo(entry));
                report.add(counted.size() + " acknowledged entries found on n" + behind + ", which was down");
            }
        }
    }

    /** What all nodes keep for the slot that was there from the beginning, once they have ended. */
    private int keptForSlot(PoweredCluster powered) throws IOException {
        ChaosCluster cluster = powered.cluster();
        UUID group = cluster.admin().find(ChaosCluster.LOG).groupId();
        cluster.admin().typed().checkpoint(ChaosCluster.LOG);
        powered.kill();
        int kept = 0;
        for (int node = 1; node <= ChaosCluster.NODES; node++) {
            kept = SlotAudit.assertHoldsAll(powered.dataOf(node), group, cluster.slotCreated(), counted);
        }
        return kept;
    }

    @ParameterizedTest
    @ValueSource(strings = {"xfs", "ext4"})
    void withoutFsyncAcknowledgedEntriesAreLostAndTheComparisonSaysSo(String fileSystem) throws Exception {
        Path library = PreloadedLibrary.compile("nofsync", work);
        Report report = Report.begin("power-control-" + fileSystem, 0);
        boolean seen = false;
        for (int attempt = 1; attempt <= CONTROL_ATTEMPTS && !seen; attempt++) {
            counted.clear();
            rejected.clear();
            seen = losesEntries(fileSystem, "try-" + attempt, library, report);
        }
        assertThat(seen)
                .as("one of %d controls was lost and not refused, see %s", CONTROL_ATTEMPTS, report.directory())
                .isTrue();
    }

    /** True if the comparison found entries that were lost; false if a node noticed the loss by itself. */
    private boolean losesEntries(String fileSystem, String name, Path library, Report report) throws Exception {
        Path images = Files.createDirectories(work.resolve(name));
        try (PoweredCluster powered =
                PoweredCluster.start(images, report.directory().resolve(name), fileSystem, Role.VOTER)) {
            powered.kill();
            powered.sync();
            Path unsynced = images.resolve("unsynced");
            powered.restart(spec -> spec.withEnv(Map.of(
                    "LD_PRELOAD",
                    library.toString(),
                    "NOFSYNC_PATH",
                    SuiteEngine.isRaft() ? "/log_" : "/engines/",
                    "NOFSYNC_FILE",
                    unsynced.toString())));
            awaitServing(powered);
            Files.createFile(unsynced);
            losePowerUnderLoad(powered, "unsynced", true, ENTRIES);
            powered.restorePower();
            powered.restart(spec -> spec.withEnv(Map.of()));
            awaitServing(powered);
            if (powered.refused().isPresent()) {
                report.add(fileSystem + " without fsync, " + name + ": refused, "
                        + powered.refused().get());
                assertThat(powered.refused().get()).as("names what is damaged").contains("-data/");
                return false;
            }
            Awaitility.await("replicas are equal, or one is set aside")
                    .atMost(PATIENCE)
                    .ignoreException(AdminException.class)
                    .until(() -> hasSetAside(powered) || powered.cluster().hasEqualReplicas(ChaosCluster.LOG));
            if (hasSetAside(powered)) {
                report.add(fileSystem + " without fsync, " + name + ": a replica was set aside");
                return false;
            }
            LogAudit.Findings findings = LogAudit.compare(
                    LogAudit.read(
                            powered.cluster(), powered.cluster().addresses().get(0)),
                    new LogClient.Answers(counted, rejected, Set.of()));
            report.add(fileSystem + " without fsync, " + name + ": "
                    + findings.lost().size() + " of " + counted.size() + " acknowledged entries lost");
            assertThat(findings.lost()).isNotEmpty();
            return true;
        }
    }

    /** A node may find its log damaged, or may have kept committed entries that the majority lost. */
    private static boolean hasSetAside(PoweredCluster powered) {
        return powered.hasLogged("is damaged, and is not served") || powered.hasLogged("its log has forked");
    }

    private static void awaitServing(PoweredCluster powered) {
        Awaitility.await("nodes serve or refuse")
                .atMost(PATIENCE)
                .until(() -> powered.refused().isPresent()
                        || hasSetAside(powered)
                        || powered.cluster().serves(ChaosCluster.LOG));
    }

    /** Notes what counts; returns what was acknowledged too late to count. */
    private LogClient.Answers losePowerUnderLoad(PoweredCluster powered, String name, boolean killFirst, int entries)
            throws Exception {
        try (QuorateClient client = powered.cluster().client(APPEND_TIMEOUT);
                LogClient load =
                        new LogClient(client.shard(ChaosCluster.LOG), name, APPEND_TIMEOUT, 0, OUTSTANDING, PADDING)) {
            load.start();
            Awaitility.await("acknowledged entries")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> load.answers().acknowledged().size() >= entries);
            LogClient.Answers before = load.answers();
            if (killFirst) {
                powered.kill();
                powered.cutPower();
            } else {
                powered.cutPower();
                powered.kill();
            }
            load.stop();
            LogClient.Answers all = load.answers();
            counted.putAll((killFirst ? all : before).acknowledged());
            rejected.addAll(all.rejected());
            Map<String, Lsn> late = new HashMap<>(all.acknowledged());
            late.keySet().removeAll(counted.keySet());
            return new LogClient.Answers(late, Set.of(), Set.of());
        }
    }
}
