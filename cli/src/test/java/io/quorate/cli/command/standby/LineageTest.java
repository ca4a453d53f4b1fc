package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.SavedSnapshots;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft primary on node a and its Paxos standby on node b are moved, removed and restored, and must never both end up writable. */
@Tag("integration")
class LineageTest {
    private static final ConditionFactory WAIT = await().atMost(LocalCluster.TIMEOUT);

    private final List<String> addresses = LocalCluster.freeAddresses(4);
    private final String atA = " --server " + addresses.get(0);
    private final String atB = " --server " + addresses.get(1);
    private final String atC = " --server " + addresses.get(2);

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private String restore;

    @BeforeEach
    void attachAStandby() throws IOException {
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
        restore = "backup restore " + directory.resolve("backups");
        start("a");
        start("b");
        nodes.run("init --voters 1" + atA);
        nodes.run("init --voters 1" + atB);
        nodes.run("shards create s --replicas 1" + atA);
        nodes.run("standby create s --replicas 1 --consensus paxos" + atB);
        nodes.run("standby attach s " + addresses.get(1) + atA);
        nodes.run("kv put s first shipped" + atA);
        nodes.eventually("kv get s first --consistency eventual" + atB);
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    @Test
    void aSuccessorThatHasMovedAndRestartedFencesItsPredecessor() throws IOException {
        nodes.stop("a");
        nodes.run("standby promote s --yes" + atB);
        start("c");
        nodes.run("nodes replace b " + addresses.get(2) + atB);
        nodes.stop("b");
        nodes.stop("c");
        start("a");
        nodes.eventually("kv put s unshipped acknowledged" + atA);

        start("c");
        awaitStandby("a");
        nodes.eventually("kv put s second written" + atC);
        Path saved = directory.resolve("saved");
        assertThat(nodes.run("standby rejoin s --yes --json --save " + saved + atA))
                .containsPattern("\"exact\" ?: ?true");
        assertThat(saved).content().contains("unshipped").doesNotContain("first");
    }

    @Test
    void aRemovedSuccessorFencesItsPredecessorBeforeThatTakesAWrite() throws IOException {
        nodes.stop("a");
        nodes.run("standby promote s --yes" + atB);
        nodes.run("shards remove s --yes" + atB);
        start("a");

        assertThat(nodes.attempt("kv put s late refused" + atA).status()).isNotZero();
        awaitFinding("was removed since", "standby promote s", atA);
        nodes.run("standby promote s --yes" + atA);
        nodes.run("kv put s second written" + atA);
    }

    @Test
    void aPredecessorOfASplitShardIsAdvisedToStepAsideAndNotToBePromoted() throws IOException {
        nodes.run("standby promote s --yes" + atB);
        awaitStandby("a");
        Path route = Files.writeString(directory.resolve("route.yaml"), "routes: {r: {hash: [s]}}");
        nodes.run("topology apply " + route + " --yes" + atB);
        nodes.run("shards split s --yes" + atB);

        awaitFinding("its halves take the writes", "standby rejoin s", atA);
        assertThat(nodes.attempt("status --json" + atA).out()).doesNotContain("promote");
        assertThat(nodes.expect(ExitCode.REFUSED, "standby promote s --yes" + atA)
                        .err())
                .contains("its halves take the writes");

        nodes.run("standby rejoin s --yes --set-aside --save " + directory.resolve("saved") + atA);
        awaitFinding("replica_set_aside", "salvage read", atA);

        nodes.run("topology apply " + Files.writeString(route, "routes: {r: none}") + " --yes" + atB);
        nodes.run("shards remove s-a --yes" + atB);
        nodes.run("standby create s-a --replicas 1" + atB);
        WAIT.until(() -> nodes.run("standby list s" + atB).contains("its data is outdated"));
        assertThat(nodes.replica("b", "s-a").orElseThrow().status().applied().value())
                .isZero();
    }

    @Test
    void onlyAStandbyThatHasHeardOfItsDetachmentIsPromotedAsACopy() throws IOException {
        nodes.run("standby detach s --yes" + atA);
        nodes.run("standby promote s --yes" + atB);
        nodes.run("kv put s second written" + atA);
        nodes.run("shards remove s --yes" + atB);
        nodes.run("standby create s --replicas 1" + atB);
        nodes.run("standby attach s " + addresses.get(1) + atA);
        nodes.eventually("kv get s second --consistency eventual" + atB);
        nodes.run("kv put s third written" + atA);

        nodes.stop("b");
        assertThat(nodes.expect(ExitCode.OK, "standby detach s --yes" + atA).err())
                .contains("has not confirmed its detachment");
        nodes.stop("a");
        start("b");
        nodes.run("standby promote s --yes" + atB);
        start("a");
        awaitStandby("a");
    }

    @Test
    void aCopyThatIsAttachedAgainIsReportedAndFencesNothing() {
        nodes.run("standby detach s --yes" + atA);
        nodes.run("standby promote s --yes" + atB);

        nodes.run("standby attach s " + addresses.get(1) + atA);

        // The sender decides about the fence before it reports the refusal.
        awaitFinding("is no standby", "slots drop s standby", atA);
        nodes.run("kv put s second written" + atA);
    }

    @Test
    void aCopyInThePrimarysOwnClusterFencesNothingEither() {
        String attach = "standby attach s " + addresses.get(0) + " --as copy --name copy" + atA;
        nodes.run("standby create copy --replicas 1" + atA);
        nodes.run(attach);
        nodes.eventually("kv get copy first --consistency eventual" + atA);
        nodes.run("standby detach s --name copy --yes" + atA);
        nodes.run("standby promote copy --yes" + atA);
        nodes.run(attach);

        awaitFinding("is no standby", "slots drop s copy", atA);
        nodes.run("kv put s second written" + atA);
    }

    @Test
    void aFormerPrimaryWithAnArbiterTakesWritesAgainByTheAdvisedSteps() throws IOException {
        guardAndBackUp();
        nodes.run("standby promote s --yes" + atB);
        awaitStandby("a");
        nodes.stop("b");

        awaitFinding("does not follow that yet", "standby arbiter remove s --force", atA);
        nodes.run("standby arbiter remove s --force --yes" + atA);
        nodes.run("standby promote s --yes" + atA);

        nodes.eventually("kv put s second written" + atA);
    }

    @Test
    void aFormerPrimaryThatARejoinIsRemovingIsPromotedOnlyAfterItsBanIsLifted() throws IOException {
        nodes.run("standby promote s --yes" + atB);
        awaitStandby("a");
        try (ClusterAdmin admin = ClusterAdmin.of(addresses.get(0))) {
            NodeModules.calls(admin).onLeader(LogOps.BAN, new LogOps.Of(new ShardId("s")));
        }

        assertThat(nodes.attempt("standby promote s --yes" + atA).err()).contains("a rejoin is removing");
        awaitFinding("does not follow that yet", "standby arbiter remove s", atA);
        nodes.run("standby arbiter remove s --yes" + atA);
        nodes.run("standby promote s --yes" + atA);
        nodes.run("kv put s second written" + atA);
    }

    @Test
    void aGuardedShardIsRestoredOnceItsStandbyHasStoodDown() throws IOException {
        guardAndBackUp();
        nodes.run("shards remove s --yes" + atA);
        nodes.run(restore + " --only s" + atA);

        assertThat(standing("b").guard()).isEqualTo(ShardGuard.ABSENT);
        WAIT.until(() -> nodes.attempt("status" + atB).out().contains("standby_idle"));
        assertThat(standing("b").standby()).isTrue();
        nodes.run("kv put s second written" + atA);
        giveUpTheStandby(atA);
    }

    /** A restored shard has no slot, and says that its original had a standby. */
    private void giveUpTheStandby(String at) {
        giveUp("was a standby of this log", at);
    }

    private void giveUp(String finding, String at) {
        awaitFinding(finding, "standby detach s", at);
        Matcher name = Pattern.compile("former-[0-9a-f]{8}")
                .matcher(nodes.attempt("status" + at).out());
        assertThat(name.find()).isTrue();
        nodes.run("standby detach s --yes --name " + name.group() + at);
        nodes.eventually("status" + at);
    }

    @Test
    void aGuardedShardWhoseStandbyIsSilentIsRestoredFencedUntilItIsPromoted() throws IOException {
        guardAndBackUp();
        nodes.stop("b");
        nodes.run("shards remove s --yes" + atA);
        assertRestoredFenced("had an arbiter", "standby promote s", atA);

        nodes.run("standby promote s --yes" + atA);
        nodes.run("kv put s second written" + atA);
        giveUpTheStandby(atA);
        start("b");
        WAIT.until(() -> standing("b").history().life() > 0
                && standing("b").guard().isAbsent()
                && nodes.replica("b", "s").orElseThrow().status().leads());
        assertThat(standing("b").standby()).isTrue();
    }

    @Test
    void aBackupInAnotherClusterIsACopyWhileItsOriginalServesAndFencedOnceThatIsSuperseded() throws IOException {
        String fromArchive = archive("s");
        nodes.run("shards create moved --replicas 1" + atA);
        nodes.run("kv put moved first written" + atA);
        nodes.run("standby demote moved --yes" + atA);
        nodes.run("backup create " + directory.resolve("backups") + atA);
        start("c");
        nodes.run("init --voters 1" + atC);
        nodes.run(restore + atC);
        // A demoted shard no longer serves, so its restored shard is no test copy.
        nodes.run("standby promote moved --yes" + atC);
        nodes.run("kv put moved second restored" + atC);
        nodes.run("standby promote moved --yes" + atA);
        awaitFinding("moved", "standby rejoin moved", atC);
        nodes.run("shards remove moved --yes" + atC);
        nodes.stop("a");
        nodes.run("standby attach s " + addresses.get(1) + atC);
        awaitFinding("follows its original, shard s", "slots drop s standby", atC);
        nodes.run("standby promote s --yes" + atB);
        nodes.run("kv put s second copy" + atC);

        start("d");
        String atD = " --server " + addresses.get(3);
        nodes.run("init --voters 1" + atD);
        assertRestoredFenced("was promoted in its place", "shards remove s", atD);
        nodes.run("shards remove s --yes" + atD);
        assertThat(nodes.expect(ExitCode.PARTLY, fromArchive + atD).err()).contains("was promoted in its place");
        nodes.run("shards remove s --yes" + atD);
        nodes.run(fromArchive + " --independent" + atD);
        nodes.run("kv put s second copy" + atD);
        nodes.run("kv put s second successor" + atB);

        nodes.run("shards remove s --yes" + atC);
        nodes.run(restore + " --only s --independent" + atC);
        nodes.run("kv put s second copy" + atC);
    }

    @Test
    void aShardThatWasRestoredElsewhereAndItsReturningOriginalAreReportedUntilOneIsDemoted() throws IOException {
        nodes.run("shards create plain --replicas 1" + atA);
        nodes.run("kv put plain first written" + atA);
        nodes.run("backup create " + directory.resolve("backups") + atA);
        nodes.run("shards create archived --replicas 1" + atA);
        nodes.run("shards create drill --replicas 1" + atA);
        String fromArchive = archive("archived");
        start("c");
        nodes.run("init --voters 1" + atC);
        nodes.run(archive("drill") + atC);
        SavedSnapshots snapshots = new SavedSnapshots(nodes, directory);
        snapshots.save("snapped", addresses.get(0));
        snapshots.save("tested", addresses.get(0));
        nodes.stop("a");
        snapshots.restore("snapped", addresses.get(2), steps -> steps);
        snapshots.restore("tested", addresses.get(2), ShardRestore::independent);
        nodes.run(restore + atC);
        nodes.run(fromArchive + atC);
        giveUpTheStandby(atC);

        start("a");

        for (String at : List.of(atA, atC)) {
            WAIT.untilAsserted(() -> assertThat(nodes.attempt("status" + at).out())
                    .contains("two_sides", "also takes writes")
                    .contains("shard s of", "shard plain of", "shard archived of", "shard snapped of")
                    .doesNotContain("shard drill of", "shard tested of"));
        }
        nodes.run("kv put plain outdated written" + atA);
        for (String shard : List.of("plain", "archived", "snapped")) {
            assertThat(nodes.attempt("standby demote " + shard + " --yes" + atA).err())
                    .contains("may have writes which that side lacks");
        }
        nodes.run("standby demote drill --yes" + atA);
        assertThat(nodes.expect(
                                ExitCode.REFUSED,
                                "standby rejoin drill --yes --save " + directory.resolve("none") + atA)
                        .err())
                .contains("no standby took the place");
        Path saved = directory.resolve("saved");
        nodes.run("standby rejoin plain --yes --save " + saved + atA);
        assertThat(saved).content().contains("outdated");
        nodes.run("standby attach plain " + addresses.get(0) + atC);
        nodes.eventually("kv get plain first --consistency eventual" + atA);
        // The outdated original is split, which must not stop the restored shard.
        nodes.run("standby detach s --yes" + atA);
        nodes.run("topology apply " + Files.writeString(directory.resolve("route.yaml"), "routes: {r: {hash: [s]}}")
                + " --yes" + atA);
        nodes.run("shards split s --yes" + atA);
        awaitFinding("one of the two was split", "standby demote", atC);
        nodes.run("kv put s second restored" + atC);

        awaitFinding("one of the two was split", "standby demote", atA);
        nodes.run("standby demote s-a --yes" + atA);
        nodes.run("standby demote s-b --yes" + atA);
        nodes.eventually("status" + atC);
        WAIT.untilAsserted(() -> assertThat(nodes.run("losses list" + atA))
                .contains("plain-", "archived-", "s-a-", "s-b-")
                .doesNotContain("drill-"));
        awaitFinding("may have writes which that side lacks", "losses acknowledge", atA);
    }

    /** Archives a shard of node a, and returns the command that restores it under its name. */
    private String archive(String shard) throws IOException {
        Path place = directory.resolve("archive-" + shard);
        nodes.run("kv put " + shard + " archived written" + atA);
        nodes.run("archive start " + shard + " " + place + atA);
        WAIT.until(() -> CommandRun.of("archive", "verify", place.toString()).status() == 0);
        Lsn end = Archive.find(new DirectoryArchiveStore(place))
                .orElseThrow()
                .manifest()
                .end();
        return "restore " + shard + " --replicas 1 --archive " + place + " --to-lsn " + end;
    }

    @Test
    void aSlotThatWasDroppedWithoutARecordStillDetachesItsStandby() throws IOException {
        AppendOutcome dropped = nodes.replica("a", "s")
                .orElseThrow()
                .changeSlot(SlotCommand.of(SlotCommand.Operation.DROP, "standby"), LocalCluster.TIMEOUT)
                .join();
        assertThat(dropped).isInstanceOf(AppendOutcome.Committed.class);

        awaitLineage("b", "DETACHED");
        nodes.run("standby promote s --yes" + atB);
        nodes.run("kv put s second written" + atA);
    }

    @Test
    void aStandbyStaysAttachedWhileOneOfItsSlotsRemains() throws IOException {
        nodes.run("standby attach s " + addresses.get(1) + " --name again" + atA);
        awaitLineage("b", "\"slot\":\"again\"");
        nodes.run("standby detach s --name again --yes" + atA);
        awaitLineage("b", "\"slot\":\"standby\"");

        nodes.stop("a");
        nodes.run("standby promote s --yes" + atB);
        start("a");

        awaitStandby("a");
    }

    @Test
    void aStandbyThatWasRebuiltAtItsAddressDoesNotReportTheLostOne() throws IOException {
        rebuildStandbySite();
        nodes.run("standby create s --replicas 1" + atB);
        nodes.eventually("kv get s first --consistency eventual" + atB);
        nodes.stop("a");
        nodes.run("standby promote s --yes" + atB);

        nodes.eventually("status" + atB);

        // The primary's site comes back empty, too.
        Files.move(directory.resolve("a"), directory.resolve("emptied"));
        start("a");
        nodes.run("init --voters 1" + atA);
        nodes.run("shards create s --replicas 1" + atA);
        giveUp("but without its data", atB);
        nodes.run("kv put s foreign written" + atA);
    }

    @Test
    void aDrillAtTheAddressOfALostStandbyIsPromotedWithoutStoppingItsOriginal() throws IOException {
        nodes.run("backup create " + directory.resolve("backups") + atA);
        nodes.stop("b");
        nodes.run("standby detach s --yes" + atA);
        rebuildStandbySite();
        nodes.run(restore + " --independent" + atB);
        awaitLineage("b", "DETACHING");

        nodes.run("standby demote s --yes" + atB);
        nodes.run("standby promote s --yes" + atB);

        nodes.stop("a");
        start("a"); // It asks all sides before it takes writes.
        nodes.eventually("kv put s second original" + atA);
        assertThat(Files.readString(directory.resolve("a/LINEAGE"))).contains("\"promotions\":[]");
    }

    private void rebuildStandbySite() throws IOException {
        nodes.stop("b");
        Files.move(directory.resolve("b"), directory.resolve("lost"));
        start("b");
        nodes.run("init --voters 1" + atB);
    }

    private void awaitLineage(String node, String text) {
        WAIT.ignoreExceptions()
                .until(() ->
                        Files.readString(directory.resolve(node + "/LINEAGE")).contains(text));
    }

    @Test
    void theLastTimelinesAreKeptForEmergencies() {
        ShardShipping primary = nodes.replica("a", "s").orElseThrow().shipping();
        promoteUpTo(primary, 240);

        for (String command : List.of("standby switchover s " + addresses.get(1), "standby demote s")) {
            CommandRun refused = nodes.attempt(command + " --yes" + atA);
            assertThat(refused.status()).as("%s", refused).isEqualTo(ExitCode.REFUSED.status());
            assertThat(refused.err()).contains("has used 240 of its 256 timelines");
            nodes.run("kv put s second written" + atA);
        }

        assertThat(nodes.attempt("status" + atA).out()).contains("timelines_low");
    }

    private static void promoteUpTo(ShardShipping shard, int timelines) {
        while (shard.standing().history().life() < timelines) {
            assertThat(shard.demote(Optional.empty(), LocalCluster.TIMEOUT).join())
                    .isInstanceOf(AppendOutcome.Committed.class);
            assertThat(shard.promote(false, LocalCluster.TIMEOUT).join()).isInstanceOf(AppendOutcome.Committed.class);
        }
    }

    private void guardAndBackUp() throws IOException {
        start("c");
        nodes.run("init --voters 1" + atC);
        nodes.run("shards create arbiter --replicas 1" + atC);
        nodes.run("standby arbiter set s " + addresses.get(2) + " --promote-after 10m" + atA);
        nodes.run("backup create " + directory.resolve("backups") + atA);
    }

    private void assertRestoredFenced(String reason, String action, String at) {
        CommandRun run = nodes.attempt(restore + " --only s --timeout 60s" + at);
        assertThat(run.status()).as("%s", run).isEqualTo(ExitCode.PARTLY.status());
        assertThat(run.err()).contains(reason);
        assertThat(nodes.attempt("kv put s late refused" + at).status()).isEqualTo(ExitCode.REFUSED.status());
        awaitFinding("restore_fenced", action, at);
    }

    private void awaitFinding(String text, String action, String at) {
        WAIT.untilAsserted(() -> assertThat(nodes.attempt("status --json" + at).out())
                .contains(text)
                .containsPattern('"' + action.replace(" ", "\",\\s*\"") + '"'));
    }

    private void start(String node) throws IOException {
        nodes.startAt(node, addresses.get(node.charAt(0) - 'a'));
    }

    private FollowedLog.Standing standing(String node) {
        return nodes.replica(node, "s").orElseThrow().shipping().standing();
    }

    private void awaitStandby(String node) {
        WAIT.until(() -> standing(node).fork().isPresent());
    }
}
