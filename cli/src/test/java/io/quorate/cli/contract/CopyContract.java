package io.quorate.cli.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.cli.contract.Copy.Pace;
import io.quorate.cli.contract.Copy.Restored;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What holds for every kind of copy, as docs/internals/protection.md states it. The clauses share their clusters, and each has its own shards. Those
 * that damage something come last, because a backup covers its whole cluster.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class CopyContract {
    Sites sites;

    /** Sets up a copy of a shard, which {@link Copy#update} then fills. */
    abstract Copy begin(Shard source, Pace pace) throws IOException;

    /** Returns why this kind of copy is never restored, if that is so. */
    Optional<String> whyNeverRestored() {
        return Optional.empty();
    }

    /** Returns false if the copy is of one moment by design, so that nothing which happens to its source later is a gap in it. */
    boolean followsItsSource() {
        return true;
    }

    /** Returns false if the copy exists only once the command that makes it has succeeded. */
    boolean fillsInTheBackground() {
        return true;
    }

    @BeforeAll
    final void createSites(@TempDir Path directory) throws IOException {
        sites = new Sites(directory);
    }

    @AfterAll
    final void closeSites() throws IOException {
        sites.close();
    }

    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(LocalCluster.TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200));
    }

    final Shard newSource() {
        Shard source = Shard.create(sites.home(), sites.newName());
        source.put("early");
        return source;
    }

    final Copy copyOf(Shard source, Pace pace) throws IOException {
        Copy copy = begin(source, pace);
        copy.update();
        return copy;
    }

    /** Restores a shard in the staging cluster, from a backup that is made for it. */
    final Shard restoredFromBackup(Shard shard) {
        Path place = sites.newPlace();
        shard.command("backup create " + place).required();
        Shard twin = new Shard(sites.staging(), shard.name());
        twin.command("backup restore " + place + " --independent --only %s").required();
        return twin;
    }

    /** What an operator can declare for a shard of one node. {@code DeclaredProtectionTest} has voters, striped files and losses. */
    private enum Declared {
        READER("slot", Optional.empty(), shard -> shard.slot("reader").isPresent()),
        ARCHIVE(
                "archive",
                Optional.of(Code.ARCHIVE_STOPPED),
                shard -> shard.slot("archive").isPresent()),
        SCHEDULE(
                "schedule",
                Optional.of(Code.BACKUP_UNSCHEDULED),
                shard -> shard.ask(
                        admin -> BackupScheduleAdmin.of(admin).status().isPresent()));

        private final String noun;
        private final Optional<Code> finding;
        private final Predicate<Shard> isInPlace;

        Declared(String noun, Optional<Code> finding, Predicate<Shard> isInPlace) {
            this.noun = noun;
            this.finding = finding;
            this.isInPlace = isInPlace;
        }

        boolean survivesOrIsReported(Restored restored) {
            return restored.answer().warnsOf(noun)
                    || isInPlace.test(restored.shard())
                    || finding.filter(restored.shard().findings()::contains).isPresent();
        }
    }

    /** This comes first, because it needs a cluster without findings. */
    @ParameterizedTest(name = "with a restart in the first copy: {0}")
    @ValueSource(booleans = {false, true})
    @Order(0)
    final void itSurvivesItsSourceFromTheFirstMomentThatTheStatusIsHealthy(boolean restarts) throws IOException {
        assumeTrue(fillsInTheBackground(), "its command returns only when it is complete");
        Shard source = newSource();
        source.fill();
        Set<String> written = source.keys();
        Copy copy = begin(source, Pace.LAGGING);
        if (restarts) {
            source.site().start(1);
        }

        try (ClusterAdmin admin = source.site().admin()) {
            eventually("a healthy cluster")
                    .pollInterval(Duration.ofMillis(5))
                    .until(
                            () -> ClusterStatus.of(NodeModules.calls(admin).everybody()),
                            status -> status.state() == ClusterStatus.State.HEALTHY);
        }
        Image atThatMoment = copy.freeze();
        source.site().stop(1);
        try {
            atThatMoment.putBack();
            assertThat(copy.keys()).isEqualTo(written);
        } finally {
            source.site().start(1);
            source.end(); // This waits for a leader.
            copy.stop().required();
            source.remove();
        }
    }

    @Test
    @Order(1)
    final void whatWasDeclaredSurvivesARestoreOrIsReported() throws IOException {
        assumeFalse(whyNeverRestored().isPresent(), () -> whyNeverRestored().orElseThrow());
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);
        for (Declared item : Declared.values()) {
            String line = switch (item) {
                case READER -> "slots create %s reader";
                case ARCHIVE -> "archive start %s " + sites.newPlace();
                case SCHEDULE -> "backup schedule " + sites.newPlace();
            };
            if (!item.isInPlace.test(source)) {
                source.command(line).required();
            }
        }
        source.put("late");
        copy.update();

        try {
            for (Restored restored : copy.restores()) {
                assertThat(restored.shard().keys()).containsExactlyInAnyOrder("early", "late");
                eventually("all that was declared, after " + restored.answer())
                        .untilAsserted(() ->
                                assertThat(Declared.values()).allMatch(item -> item.survivesOrIsReported(restored)));
            }
        } finally {
            source.command("backup schedule --remove").required();
        }
    }

    @Test
    @Order(2)
    final void aRestoreThatGivesLessThanWasAskedForSaysSo() throws IOException {
        assumeFalse(whyNeverRestored().isPresent(), () -> whyNeverRestored().orElseThrow());
        Copy copy = copyOf(newSource(), Pace.LAGGING);

        assertThat(copy.admitsShortRestore()).isTrue();
    }

    @Test
    @Order(3)
    final void anotherSourceDoesNotTakeItOver() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);

        assertKeepsItsOwner(source, copy, copy.stranger());
    }

    @Test
    @Order(4)
    final void aRestoredCopyOfItsSourceDoesNotTakeItOver() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);

        assertKeepsItsOwner(source, copy, copy.twin());
    }

    private static void assertKeepsItsOwner(Shard source, Copy copy, Shard rival) {
        rival.put("foreign");

        assertThat(copy.refuses(rival)).as("the rival is refused").isTrue();

        source.put("late");
        copy.update();
        assertThat(copy.keys()).containsExactlyInAnyOrder("early", "late");
    }

    @Test
    @Order(5)
    final void aStopCompletesItOrSaysWhatItLacks() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.LAGGING);
        source.put("late");

        assertCompleteOrAnnounced(copy, copy.stop());
    }

    @Test
    @Order(6)
    final void theRemovalOfItsShardCompletesItOrSaysWhatItLacks() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.LAGGING);
        source.put("late");

        assertCompleteOrAnnounced(copy, copy.dependsOn().command("shards remove %s --yes"));
    }

    private static void assertCompleteOrAnnounced(Copy copy, CopyAnswer end) {
        if (!end.required().warnsOf(copy.noun())) {
            assertThat(copy.keys()).as("after %s", end).containsExactlyInAnyOrder("early", "late");
        }
    }

    @Test
    @Order(7)
    final void itKeepsAndReportsTheWritesThatItsSourceLosesByGoingBack() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);
        Image disk = Image.ofNode(source.site());
        source.put("lost");
        copy.update();

        disk.putBack();
        // The new entries take the LSNs of the lost ones, so the length of the log does not tell.
        source.put(IntStream.range(0, 10).mapToObj(i -> "other" + i).toArray(String[]::new));
        copy.expire();

        if (followsItsSource()) {
            copy.run();
            eventually("a finding").until(() -> isReported(copy));
        }
        assertThat(copy.keys()).contains("early", "lost");
    }

    @Test
    @Order(8)
    final void theGapAfterItsOwnStorageWentBackStaysAFinding() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);
        Image storage = copy.image();
        source.put("lost");
        copy.update();

        storage.putBack();
        source.put("late");

        assertStaysAFinding(source, copy);
    }

    @Test
    @Order(9)
    final void damageStaysAFinding() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);

        copy.damage();
        source.put("late");

        assertStaysAFinding(source, copy);
    }

    /** A copy that closes the gap by itself needs no finding, but must then prove to be whole. */
    private static void assertStaysAFinding(Shard source, Copy copy) throws IOException {
        copy.run();
        eventually("a finding").until(() -> copy.hasHealed() || isReported(copy));
        if (!copy.hasHealed()) {
            copy.reporter().site().start(1);
            copy.reporter().end(); // This waits for a leader.
            eventually("a finding after a restart")
                    .during(Duration.ofSeconds(1))
                    .until(() -> isReported(copy) || copy.hasHealed());
        }
        if (copy.hasHealed()) {
            assertThat(copy.keys()).isEqualTo(source.keys());
        }
    }

    private static boolean isReported(Copy copy) {
        return !Collections.disjoint(copy.reporter().findings(), copy.alarms());
    }
}
