package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.rejoin.RejoinListener;
import io.quorate.failover.operations.rejoin.RejoinModule;
import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinPreparation;
import io.quorate.failover.operations.rejoin.RejoinRequest;
import io.quorate.failover.operations.rejoin.StandbyRejoin;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The former primary on node a has the writes "early", "confirmed" and "unshipped". Its successor on node b has the first two, and then
 * loses them in some way. A backup of b has only the first.
 */
@Tag("integration")
class LostSuccessorTest {
    private static final ShardId SHARD = new ShardId("s");

    private final List<String> addresses = LocalCluster.freeAddresses(2);
    private final String atA = " --server " + addresses.get(0);
    private final String atB = " --server " + addresses.get(1);

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private ClusterAdmin admin;
    private Path saved;

    @BeforeEach
    void replaceThePrimary() throws IOException {
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
        admin = new ClusterAdmin(addresses.subList(0, 1), Optional.empty(), Duration.ofSeconds(10), line -> {});
        saved = directory.resolve("saved");
        start("a");
        start("b");
        nodes.run("init --voters 1" + atA);
        nodes.run("init --voters 1" + atB);
        nodes.run("shards create s --replicas 1" + atA);
        nodes.run("standby create s --replicas 1" + atB);
        nodes.run("standby attach s " + addresses.get(1) + atA);
        ship("early");
        nodes.run("backup create " + directory.resolve("backups") + atB);
        ship("confirmed");
        nodes.stop("b");
        nodes.run("kv put s unshipped acknowledged" + atA);
        nodes.stop("a");
        start("b");
        nodes.run("standby promote s --yes" + atB);
        start("a");
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.replica("a", "s")
                        .flatMap(replica -> replica.shipping().standing().fork())
                        .isPresent());
    }

    @AfterEach
    void stopNodes() throws IOException {
        admin.close();
        nodes.close();
    }

    private void start(String node) throws IOException {
        nodes.startAt(node, addresses.get(node.charAt(0) - 'a'));
    }

    /** It waits for the write itself. The last applied entry may be a confirmation, which the slot never confirms. */
    private void ship(String key) throws IOException {
        long written = LocalCluster.ONE_OBJECT
                .readTree(nodes.run("kv put s " + key + " acknowledged --json" + atA))
                .required("lsn")
                .asLong();
        ManagedShard primary = nodes.replica("a", "s").orElseThrow();
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> primary.slots().get(0).slot().confirmed().value() >= written);
    }

    private void replaceSiteB() throws IOException {
        nodes.stop("b");
        Files.move(directory.resolve("b"), directory.resolve("burnt"));
        start("b");
        nodes.run("init --voters 1" + atB);
    }

    private String rejoin() {
        return "standby rejoin s --yes --save " + saved + atA;
    }

    private void assertRejoinIsRefused() {
        CommandRun run = nodes.attempt(rejoin() + " --timeout 10s");

        assertThat(run.status()).as("%s", run).isEqualTo(ExitCode.REFUSED.status());
        assertThat(run.err()).contains("may be the last copy", "quorate standby promote s");
        assertThat(saved).doesNotExist();
        assertHasAllWrites();
    }

    private void assertHasAllWrites() {
        for (String key : List.of("early", "confirmed", "unshipped")) {
            assertThat(nodes.run("kv get s " + key + " --consistency eventual" + atA))
                    .isEqualTo("acknowledged");
        }
    }

    private void assertAllWritesAreSetAside() {
        List<SetAsideReplica> copies = NodeModules.calls(admin).everybody().setAside();
        assertThat(copies).hasSize(1);
        Path export = directory.resolve("export");
        nodes.run("salvage read " + copies.get(0).id() + " --save " + export + atA);
        assertThat(export).content().contains("early", "confirmed", "unshipped");
    }

    private RejoinRequest prepare() {
        return RejoinPreparation.prepare(
                admin, RejoinOptions.of(SHARD, saved), false, RejoinListener.confirmed(note -> {}));
    }

    @Test
    void aRefusedRejoinSucceedsWithoutACopyOnceTheSuccessorIsBack() throws IOException {
        nodes.stop("b");
        assertRejoinIsRefused();

        start("b");
        nodes.run(rejoin());
        nodes.run("standby attach s " + addresses.get(0) + atB);

        assertThat(saved).content().contains("unshipped").doesNotContain("confirmed");
        nodes.eventually("kv get s confirmed --consistency eventual" + atA);
        nodes.eventually("status" + atA);
    }

    @Test
    void anEmptyShardProvesNothingAndARejoinWithoutASuccessorKeepsTheWholeShard() throws IOException {
        replaceSiteB();
        nodes.run("shards create s --replicas 1" + atB);
        for (int i = 0; i < 20; i++) {
            nodes.run("kv put s other" + i + " written" + atB);
        }
        assertRejoinIsRefused();

        nodes.stop("b");
        nodes.run(rejoin() + " --set-aside");

        assertThat(saved).content().contains("unshipped");
        assertThat(admin.typed().leader(SHARD).appliedLsn()).isZero();
        assertAllWritesAreSetAside();
    }

    @Test
    void aSuccessorThatWasRestoredFromAnOlderBackupProvesNothing() throws IOException {
        replaceSiteB();
        nodes.run("backup restore " + directory.resolve("backups") + atB);

        assertRejoinIsRefused();
    }

    @Test
    void whatASuccessorLostBeforeItWasPromotedAgainIsSaved() throws IOException {
        nodes.stop("a"); // It would send the restored standby what that has lost.
        replaceSiteB();
        nodes.run("backup restore " + directory.resolve("backups") + atB);
        nodes.run("standby promote s --yes" + atB);
        start("a");

        nodes.eventually(rejoin());

        assertThat(saved).content().contains("confirmed", "unshipped");
        assertThat(nodes.run("kv get s early" + atB)).isEqualTo("acknowledged");
    }

    @Test
    void aSuccessorThatIsLostAfterTheEntriesWereSavedStopsTheRemovalAndStatusLeadsBackToHealth() throws IOException {
        RejoinRequest request = prepare();
        StandbyRejoin rejoin = new StandbyRejoin(admin, request, Memo.inMemory(), warning -> {});
        NextStep.Act<?> removal = (NextStep.Act<?>) rejoin.next(0);
        RejoinModule.Begin late = new RejoinModule.Begin(
                request.plan().orElseThrow(), request.confirmed().orElseThrow());

        nodes.stop("b");

        assertThatThrownBy(() -> removal.change().run())
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("may be the last copy");
        assertThat(rejoin.nextOfAbort(0)).isInstanceOf(NextStep.Undone.class);
        assertThatThrownBy(() -> NodeModules.calls(admin).onMetadata(RejoinModule.BEGIN, late))
                .hasMessageContaining("may be the last copy");
        assertHasAllWrites();

        followTheStepsThatStatusNames();
    }

    private void followTheStepsThatStatusNames() {
        assertThat(nodes.attempt("status" + atA).out())
                .containsSubsequence("If the successor is lost", "quorate standby promote s ");
        nodes.run("standby promote s --yes" + atA);
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.attempt("status --json" + atA).out())
                                .containsIgnoringWhitespaces("[\"slots\",\"drop\",\"s\",\"standby\"]"));
        nodes.run("slots drop s standby --yes" + atA);

        nodes.eventually("status" + atA);
        assertHasAllWrites();
        nodes.run("kv put s later acknowledged" + atA);
    }

    @Test
    void theShardIsSetAsideIfItsSuccessorIsRemovedAfterTheEntriesWereSaved() {
        RejoinRequest request = prepare();
        nodes.run("shards remove s --yes" + atB);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.attempt("status" + atA).out().contains("was removed since"));

        List<String> notes = new StandbyRejoin(admin, request, Memo.inMemory(), warning -> {})
                .run(line -> {})
                .notes();

        assertThat(notes).anyMatch(note -> note.contains("quorate salvage read"));
        assertAllWritesAreSetAside();
    }
}
