package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.backup.BackupListener;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.RestoreProgress;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.shard.lifecycle.NodeAuthority;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.topology.Consensus;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The seed of a recovery has old metadata, or none. */
@Tag("integration")
class UnlistedSurvivorTest {
    @TempDir
    private Path directory;

    private LossScenario cluster;

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(LocalCluster.TIMEOUT).until(condition);
    }

    private RecoveryResult recoverFrom(String seed, String lost, Consumer<String> progress) {
        try (ClusterAdmin admin = new ClusterAdmin(
                List.of(cluster.nodes.address(seed)), Optional.empty(), LocalCluster.TIMEOUT, line -> {})) {
            ClusterRecovery recovery = new ClusterRecovery(admin, progress);
            return recovery.recover(recovery.plan(Set.copyOf(LossScenario.ids(lost))));
        }
    }

    private List<String> setAsideOn(String node) {
        return new SetAsideDirectory(directory.resolve(node))
                .manifests().stream()
                        .map(manifest -> manifest.replica().shard().name())
                        .toList();
    }

    @Test
    void aNodeThatJoinedWhileTheSeedWasDownSuppliesItsWrites() throws IOException {
        cluster = new LossScenario(
                LocalCluster.embedded(directory, name -> new LogApplication()).withRealPeriods(), "n2 n3 n1");
        ShardId raft = cluster.create("raft", Consensus.RAFT, "n2 n3 n1");
        ShardId paxos = cluster.create("paxos", LossScenario.PAXOS, "n2 n3 n1");
        cluster.put(raft, 0, 1, "n1");
        cluster.put(paxos, 0, 1, "n1");
        cluster.stop("n1");
        cluster.start("n4");
        for (ShardId shard : List.of(raft, paxos)) {
            cluster.admin.addPeer(shard, cluster.nodes.address("n4"), true);
            cluster.put(shard, 1, 2, "n4");
        }
        cluster.stop("n2 n3");
        cluster.start("n1");

        assertThat(recoverFrom("n1", "n2 n3", step -> {}).failures()).isEmpty();

        for (ShardId shard : List.of(raft, paxos)) {
            cluster.assertHas(shard, 2);
            assertThat(cluster.members(shard)).isEqualTo("{n1=VOTER, n4=VOTER}");
        }
        assertThat(setAsideOn("n1")).isEmpty();
        assertThat(setAsideOn("n4")).isEmpty();
    }

    @Test
    void aLogThatWasNotMergedOrHasGrownSinceIsSetAside() throws IOException {
        cluster = new LossScenario(directory, "n1");
        ShardId grown = cluster.create("grown", Consensus.RAFT, "n1");
        ShardId unread = cluster.create("unread", LossScenario.PAXOS, "n1");
        ShardId merged = cluster.create("merged", LossScenario.PAXOS, "n1");
        List<ShardId> all = List.of(grown, unread, merged);
        all.forEach(shard -> cluster.put(shard, 0, 1, "n1"));
        List<ShardDescriptor> next = all.stream()
                .map(cluster.admin::find)
                .map(old -> new ShardDescriptor(
                                old.cluster(),
                                old.shard(),
                                old.generation().recovered(),
                                old.application(),
                                old.peers())
                        .withConsensus(old.consensus()))
                .toList();
        ObjectNode run = DescriptorJson.object()
                .put("run", "test")
                .set("intent", AdminJson.write(new RecoveryIntent(next.get(0).peers(), next, false)));
        call("n1", RecoveryProtocol.DECLARE, run);
        for (ShardDescriptor shard : next) {
            run.set("next", AdminJson.write(shard));
            run.setAll((ObjectNode) call("n1", RecoveryProtocol.SEAL, run));
            if (shard.shard().equals(unread)) {
                run.remove("chain"); // It would prove that the merged log covers this one.
            }
            call(
                    "n1",
                    RecoveryProtocol.SET_ASIDE,
                    run.put("merged", !shard.shard().equals(unread)));
        }
        cluster.put(grown, 1, 2, "n1");

        call("n1", RecoveryProtocol.FINISH, run);

        assertThat(setAsideOn("n1")).containsExactlyInAnyOrder("grown", "unread");
        assertThat(cluster.host("n1").shards().find(merged)).isEmpty();
    }

    private JsonNode call(String node, AdminOperation<?, ?> operation, ObjectNode arguments) {
        try (AdminClient client = new AdminClient(Optional.empty())) {
            return client.call(cluster.nodes.address(node), operation.name(), arguments, LocalCluster.TIMEOUT);
        }
    }

    @Test
    void lostMetadataIsRebuiltThroughASeedWithoutShards() throws IOException {
        cluster = new LossScenario(directory, "n1");
        cluster.admin.addNode(cluster.nodes.start("n2").address());
        cluster.admin.addNode(cluster.nodes.start("n3").address());
        ShardId raft = cluster.create("raft", Consensus.RAFT, "n2");
        List<ShardId> kept = List.of(
                raft,
                cluster.create("paxos", LossScenario.PAXOS, "n2 n1"),
                cluster.create("gossip", Consensus.GOSSIP, "n2"));
        ShardId gone = cluster.create("gone", Consensus.RAFT, "n1");
        kept.forEach(shard -> cluster.put(shard, 0, 1, "n2"));
        UUID group = cluster.admin.find(raft).groupId();
        SkipMark skipped = new SkipMark(new Lsn(1000), 1, SkipMark.State.SKIPPED, 7);
        cluster.host("n2").shards().entries().settle(group, skipped);
        ShardHost seed = cluster.host("n3").shards();
        await(() -> seed.addresses().peers().size() == 3
                && seed.authority().membersOf(gone).peers().size() == 1);
        Backups backups = Backups.in(directory.resolve("backups"));
        RestoreOptions copy = interruptARestore(backups, raft);
        leaveNotesForTheSurvivors(raft);
        cluster.stop("n1");

        RecoveryResult result = recoverFrom("n3", "n1", step -> {
            if (step.startsWith("recording")) {
                assertUnfinished(cluster.host("n2").shards());
            }
        });

        assertThat(result.failures()).isEmpty();
        assertThat(result.plan().shards(Treatment.NO_SURVIVOR))
                .extracting(ShardRecovery::name)
                .containsExactly(gone);
        try (ClusterAdmin admin = cluster.nodes.admin()) {
            await(() -> openNotes(admin)
                    .equals(List.of("loss/open", "ended-archive/raft", "restore/copy", "omitted1/raft")));
            backups.restore(admin, Optional.empty(), copy);
            assertThat(admin.typed().leader(copy.name().orElseThrow()).isStandby())
                    .isFalse();
            assertThat(openNotes(admin)).doesNotContain("restore/copy");
            admin.typed().removeShard(gone);
            admin.typed().createShard(gone, KvApplication.NAME, List.of(), 2, LossScenario.PAXOS);
            kept.forEach(shard -> admin.addPeer(shard, cluster.nodes.address("n3"), true));
        }
        assertThat(seed.entries().marks(group)).containsExactly(skipped);
        assertThat(seed.authority().problems()).isEmpty();
        letTheLostMetadataRemove(raft);
        try (QuorateClient client = cluster.nodes.client()) {
            assertThat(kept)
                    .allMatch(shard -> KvClient.of(client.shard(shard))
                            .get(Bytes.utf8("k0"))
                            .isPresent());
        }
    }

    private RestoreOptions interruptARestore(Backups backups, ShardId shard) {
        ShardId copy = new ShardId("copy");
        RestoreOptions options = new RestoreOptions(List.of(shard), true, true, false, Optional.of(copy));
        backups.create(cluster.admin);
        Backups interrupted = backups.withListener(new BackupListener() {
            @Override
            public void step(String description) {
                if (description.startsWith("starting")) {
                    throw new CancellationException();
                }
            }
        });
        assertThatThrownBy(() -> interrupted.restore(cluster.admin, Optional.empty(), options))
                .isInstanceOf(CancellationException.class);
        await(() -> cluster.host("n2").shards().find(copy).isPresent());
        RestoreProgress.note(
                cluster.admin,
                new BackupOps.Omissions(
                        shard, cluster.admin.find(shard).chunkGroupId(), false, false, List.of("all"), List.of()));
        return options;
    }

    /** A command stores the notes, so the survivors have them only as copies. */
    private void leaveNotesForTheSurvivors(ShardId shard) {
        ClusterCalls calls = NodeModules.calls(cluster.admin);
        for (String id : List.of("open", "acknowledged")) {
            calls.onMetadata(
                    LossOps.RECORD, new PossibleLoss(id, shard, Optional.empty(), Optional.empty(), "a test", 5));
        }
        new EndedArchive(shard.value(), "/archives/raft").send(calls);
        awaitOutboxes(text -> text.contains("loss/acknowledged") && text.contains("ended-archive/raft"));
        calls.onMetadata(LossOps.CLEAR, new LossOps.Id("acknowledged"));
        assertThat(calls.onMetadata(NoteBoard.READ, AdminOperation.EMPTY).settled())
                .hasSize(1);
        awaitOutboxes(text -> !text.contains("loss/acknowledged"));
    }

    private void awaitOutboxes(Predicate<String> condition) {
        for (String node : List.of("n2", "n3")) {
            Path file = directory.resolve(node).resolve("OUTBOX");
            await(() -> Files.exists(file) && condition.test(Files.readString(file)));
        }
    }

    private static List<String> openNotes(ClusterAdmin admin) {
        return NodeModules.calls(admin).onMetadata(NoteBoard.READ, AdminOperation.EMPTY).open().stream()
                .map(NoteBoard.Note::key)
                .toList();
    }

    private static void assertUnfinished(ShardHost host) {
        assertThat(host.authority().problems()).anyMatch(problem -> problem.contains("has not finished"));
        MetadataShard metadata = new MetadataShard(host.find(ShardId.METADATA).orElseThrow());
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThatThrownBy(metadata::groups, "no sweep of chunks yet")
                        .hasMessageContaining("may lack shards"));
    }

    private void letTheLostMetadataRemove(ShardId shard) throws IOException {
        ObjectNode descriptor = AdminJson.write(
                cluster.host("n2").shards().find(shard).orElseThrow().descriptor());
        cluster.stop("n2 n3");
        cluster.start("n1");
        try (ClusterAdmin admin = cluster.nodes.admin()) {
            ClusterCalls calls = NodeModules.calls(admin);
            calls.onMetadata(ShardOps.REMOVE, new ShardOps.Name(shard.value(), Optional.empty()));
        }
        // The lost node gives up its host once the new metadata has told it of its removal.
        NodeAuthority authority = cluster.host("n1").shards().authority();
        cluster.start("n2 n3");
        PeerId lost = cluster.nodes.node("n1").identity().peer();
        await(() -> authority.facts().lost().contains(lost));
        try (AdminClient delayed = new AdminClient(Optional.empty())) {
            delayed.sendAs(lost);
            assertThatThrownBy(() ->
                            delayed.call(cluster.nodes.address("n2"), "shard.close", descriptor, LocalCluster.TIMEOUT))
                    .hasMessageContaining("declared lost");
        }
    }
}
