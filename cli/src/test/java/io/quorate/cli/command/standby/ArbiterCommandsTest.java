package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.SlowProxy;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.LeaderDurable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three sites of real nodes. The primary reaches its standby through a proxy that the tests cut. */
@Tag("integration")
class ArbiterCommandsTest {
    private static final String SETTINGS = "drain: 1s\n";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private LocalCluster east;
    private LocalCluster west;
    private LocalCluster third;
    private SlowProxy link;

    @BeforeEach
    void startSites() throws IOException {
        east = site("east", 3, SETTINGS);
        west = site("west", 1, SETTINGS + "promoteStandbysAfter: 15s\n");
        third = site("third", 1, SETTINGS);
        link = new SlowProxy(Integer.parseInt(west.address(1).split(":")[1]), Integer.MAX_VALUE);
        at(third, "shards create arbiter --replicas 1");
    }

    @AfterEach
    void stopSites() throws IOException {
        east.close();
        west.close();
        third.close();
        link.close();
    }

    @Test
    void aCutPromotesNothingAndALostPrimaryIsReplacedAndReturnsFenced() throws IOException {
        List<String> shards = List.of("raft", "paxos");
        shards.forEach(shard -> protect(shard, shard));
        assertThat(at(east, "standby list raft")).contains("LEASED", "after 5 s of silence");
        try (ClusterAdmin admin = ClusterAdmin.of(west.address(1))) {
            assertThatThrownBy(() -> admin.typed().promoteStandby(new ShardId("raft")))
                    .hasMessageContaining("has an arbiter");
        }

        link.cut();
        shards.forEach(shard -> moveLeader(east, shard));
        keepsWriting(shards, TIMEOUT.plusSeconds(3));
        for (String shard : shards) {
            assertThat(at(east, "kv get " + shard + " late --read-from secondary"))
                    .isEqualTo("1");
            assertThat(at(west, "standby arbiter status " + shard))
                    .contains("WATCHING")
                    .doesNotContain("least 0");
        }

        east.stopAll();
        shards.forEach(shard -> awaitRole(west, shard, false));
        for (String shard : shards) {
            at(west, "kv put " + shard + " new 1");
            assertThat(at(west, "kv scan " + shard)).contains("early", "new").doesNotContain("late");
        }

        west.stopAll(); // The successor would call the old primary, which the arbiter alone must fence.
        east.startAll(3);
        for (String shard : shards) {
            awaitStatus(east, shard, "FENCED", "the arbiter has voted for the standby's promotion");
            assertFenced(shard);
        }
        assertThat(attempt(east, "status").out()).contains(ShardCondition.FENCED);

        west.start(1);
        link.heal();
        assertRefused(east, "standby arbiter remove raft --yes", "may have been promoted");
        awaitRole(east, "raft", true);
        at(east, "standby rejoin raft --yes --save " + directory.resolve("lost"));
        assertThat(directory.resolve("lost")).isNotEmptyFile();
    }

    @Test
    @Tag("chaos")
    void theServiceOutlivesItsArbiterAndSwitchesOverWithANewOne() throws IOException {
        protect("orders", "raft");
        String set = "standby arbiter set orders ";
        assertRefused(east, set + east.address(1), "third cluster");
        assertRefused(east, set + third.address(1) + " --arbiter-shard meta", "cannot be an arbiter");
        assertRefused(east, set + third.address(1) + " --arbiter-shard none", "no shard 'none'");
        assertRefused(east, set + third.address(1) + " --name other", "no active standby");
        assertRefused(west, set + third.address(1), "is a standby");
        assertThat(attempt(east, set + third.address(1) + " --promote-after 1s").err())
                .contains("from 5 s to 24 h");

        at(third, "shards remove arbiter --yes");
        keepsWriting(List.of("orders"), TIMEOUT.plusSeconds(1));
        at(third, "shards create arbiter --replicas 1 --consensus paxos");
        awaitStatus(east, "orders", "LEASED", "has lost its record");
        assertRefused(west, "standby promote orders --yes", "has lost its record");
        at(east, set + third.address(1));

        at(east, "standby demote orders --yes");
        awaitShipped("orders");
        at(west, "standby promote orders --yes");
        assertFenced("orders", "standby");
        at(west, "standby attach orders " + servers(east));
        assertThat(at(west, set + third.address(1))).contains("LEASED");
        assertThat(at(west, "kv get orders late")).isEqualTo("1");

        at(east, "standby arbiter remove orders --yes");
        awaitStatus(west, "orders", "has no arbiter");

        at(west, set + third.address(1));
        west.stopAll();
        moveLeader(east, "orders"); // this leader has never heard from the primary
        awaitStatus(east, "orders", "PROMOTING");
        moveLeader(east, "orders");
        awaitRole(east, "orders", false);
        assertThat(at(east, "kv get orders late")).isEqualTo("1");
    }

    @Test
    @Tag("chaos")
    void aPrimaryThatIsAloneFencesItselfUntilASiteReturnsOrItIsForced() throws IOException {
        protect("orders", "paxos");
        protect("forced", "raft");
        at(east, "snapshot take orders");
        at(east, "slots pause forced standby");
        awaitStatus(west, "forced", "will not promote itself");
        third.stopAll();
        west.stopAll();
        awaitStatus(east, "orders", "FENCED");
        assertFenced("orders");
        west.start(1);
        keepsWriting(List.of("orders"), TIMEOUT);

        // A running primary would get its lease past the cut, at the address that the standby gives for itself.
        link.cut();
        east.stopAll();
        east.startAll(3);
        assertFenced("orders");

        assertRefused(east, "standby arbiter remove forced --yes", "--force");
        at(east, "standby arbiter remove forced --yes --force");
        at(east, "kv put forced late 1");

        third.start(1);
        keepsWriting(List.of("orders"), TIMEOUT);
        at(east, "standby arbiter remove orders --yes");
        awaitStatus(west, "orders", "has no arbiter");
        keepsWriting(List.of("orders"), TIMEOUT); // the long silence under the guard does not count now
    }

    @Test
    @Tag("chaos")
    void aPromotionByHandFencesALivePrimaryFirstAndOutlivesARestartOfTheStandby() throws IOException {
        protect("orders", "raft");
        at(east, "standby demote orders --yes");
        assertThat(at(east, "standby promote orders --yes")).contains("only while it holds a lease");
        link.cut();
        CommandRun.of("standby", "promote", "orders", "--yes", "--timeout", "2s", "--server", servers(west));
        awaitStatus(west, "orders", "PROMOTING");
        assertRefused(west, "standby arbiter remove orders --yes", "cannot be undone");
        west.stopAll();
        third.stopAll();
        west.start(1);

        awaitRole(west, "orders", false);

        assertThat(east.replicas("orders"))
                .allMatch(replica -> replica.shipping().fencing().isFenced());
        at(west, "kv put orders new 1");
        assertFenced("orders", "standby");
    }

    private LocalCluster site(String name, int count, String settings) throws IOException {
        return LocalCluster.daemons(directory.resolve(name), settings).init(count);
    }

    private void protect(String shard, String engine) {
        at(east, "shards create " + shard + " --consensus " + engine);
        at(west, "standby create " + shard + " --replicas 1 --consensus " + engine);
        at(east, "standby attach " + shard + " " + link.address());
        at(east, "standby arbiter set " + shard + " " + third.address(1) + " --promote-after 5s");
        at(east, "kv put " + shard + " early 1");
        awaitShipped(shard);
    }

    private void moveLeader(LocalCluster site, String shard) {
        at(site, "leader transfer " + shard + (at(site, "leader show " + shard).startsWith("n1") ? " n2" : " n1"));
    }

    private void keepsWriting(List<String> shards, Duration time) {
        await().pollInterval(Duration.ofSeconds(1))
                .during(time)
                .atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> shards.forEach(shard -> {
                    at(east, "kv put " + shard + " late 1");
                    assertThat(west.replicas(shard))
                            .allMatch(replica -> replica.shipping().standing().standby());
                }));
    }

    private void assertFenced(String shard) {
        assertFenced(shard, "is fenced");
    }

    /** Every replica refuses linearizable reads, and the leader refuses even the weakest write. */
    private void assertFenced(String shard, String reason) {
        LogRecord write = LogRecord.sessionless(
                EntryKind.USER, KvCommand.delete(Bytes.utf8("early")).encode());
        List<AppendOutcome> outcomes = new ArrayList<>();
        await().atMost(TwoClusters.PATIENCE).untilAsserted(() -> {
            east.replicas(shard)
                    .forEach(replica -> outcomes.add(
                            replica.append(write, WriteConcern.ONE, TIMEOUT).join()));
            assertThat(outcomes).anyMatch(outcome -> outcome.toString().contains(reason));
            assertThat(east.replicas(shard))
                    .hasSize(3)
                    .allSatisfy(replica -> assertThatThrownBy(
                                    replica.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT)::join)
                            .hasMessageContaining(reason));
        });
        assertThat(outcomes).doesNotHaveAnyElementsOfTypes(Committed.class, LeaderDurable.class);
    }

    private void awaitShipped(String shard) {
        await().atMost(TwoClusters.PATIENCE)
                .untilAsserted(
                        () -> assertThat(at(east, "standby list " + shard)).contains(", 0 entries behind"));
    }

    private static void awaitRole(LocalCluster site, String shard, boolean standby) {
        await().atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> assertThat(site.replicas(shard))
                        .isNotEmpty()
                        .allMatch(replica -> replica.shipping().standing().standby() == standby));
    }

    private void awaitStatus(LocalCluster site, String shard, String... texts) {
        await().atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> assertThat(
                                attempt(site, "standby arbiter status " + shard).out())
                        .contains(texts));
    }

    private void assertRefused(LocalCluster site, String command, String reason) {
        CommandRun run = attempt(site, command);
        assertThat(run.err()).as("%s", run).contains(reason);
        assertThat(run.status()).as("%s", run).isEqualTo(ExitCode.REFUSED.status());
    }

    private String servers(LocalCluster site) {
        return site.servers(site == east ? 3 : 1);
    }

    private String at(LocalCluster site, String command) {
        return CommandRun.run(command + " --server " + servers(site)).out().strip();
    }

    private CommandRun attempt(LocalCluster site, String command) {
        return CommandRun.of((command + " --timeout 60s --server " + servers(site)).split(" "));
    }
}
