package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.engine.LinkedEngines.Node;
import io.quorate.topology.Incarnation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine.Start;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.ConsensusGroup.Status;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PaxosEngineTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Peer> THREE =
            List.of(LinkedEngines.peer(1), LinkedEngines.peer(2), LinkedEngines.peer(3));
    private static final ShardDescriptor SHARD = LinkedEngines.shard("s", THREE);

    @TempDir
    Path root;

    private LinkedEngines nodes;

    @BeforeEach
    void start() throws IOException {
        nodes = new LinkedEngines(root);
        for (Peer peer : THREE) {
            nodes.start(peer);
        }
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5));
    }

    private Node bootstrap(ShardDescriptor shard) throws IOException {
        for (Peer peer : shard.peers()) {
            nodes.node(peer).engine.open(shard, Start.BOOTSTRAP);
        }
        nodes.node(shard.peers().get(0)).replica(shard).group.campaign();
        return leader(shard);
    }

    private Node leader(ShardDescriptor shard) {
        return nodes.leader(shard);
    }

    private Node follower(Node leader) {
        return nodes.all().stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    private long append(ShardDescriptor shard, String text) {
        ShardWriter writer = nodes.writer(shard);
        writer.send(text);
        return writer.finish();
    }

    /** Makes a change on the leader, and repeats it if it says that it may succeed later, or was left undecided by an election. */
    private void change(Function<Membership, CompletableFuture<Void>> change) {
        await().until(() -> {
            ConsensusGroup group = leader(SHARD).replica(SHARD).group;
            long epoch = group.epoch();
            try {
                change.apply(group.membership()).join();
                return true;
            } catch (CompletionException failure) {
                if (failure.getCause() instanceof MembershipException refusal
                        && (refusal.fate() == Fate.PASSING
                                || refusal.fate() == Fate.INDETERMINATE && group.epoch() != epoch)) {
                    return false;
                }
                throw failure;
            }
        });
    }

    private Node restart(Peer peer, ShardDescriptor shard) throws IOException {
        Node node = nodes.start(peer);
        node.engine.open(shard, Start.JOIN);
        return node;
    }

    private void awaitEverywhere(ShardDescriptor shard, String... texts) {
        await().untilAsserted(() -> assertThat(nodes.all())
                .allSatisfy(node -> assertThat(node.replica(shard).texts).containsExactly(texts)));
    }

    private void compactEverywhere(Node except) throws IOException {
        for (Node node : nodes.all()) {
            if (node != except) {
                node.replica(SHARD).checkpoint();
                node.replica(SHARD).group.compact(TIMEOUT).join();
            }
        }
    }

    private static Fate fateOf(CompletableFuture<Void> change) {
        return change.handle((done, failure) -> ((MembershipException) failure).fate())
                .join();
    }

    @Test
    void moreProposalsThanTheWindowHoldsCommitInOrder() throws IOException {
        bootstrap(SHARD);
        String[] texts = IntStream.range(0, 600).mapToObj(Integer::toString).toArray(String[]::new);
        ShardWriter writer = nodes.writer(SHARD);
        for (String text : texts) {
            writer.send(text);
        }

        long last = writer.finish();

        awaitEverywhere(SHARD, texts);
        long readIndex = await().ignoreExceptionsMatching(
                        failure -> failure.getCause() instanceof ReadUnavailableException read
                                && read.reason() == RejectReason.NOT_LEADER)
                .until(() -> leader(SHARD).replica(SHARD).group.readIndex().join(), index -> true);
        assertThat(readIndex).isGreaterThanOrEqualTo(last);
        assertThat(leader(SHARD)
                        .replica(SHARD)
                        .group
                        .read(last)
                        .orElseThrow()
                        .payload()
                        .utf8())
                .isEqualTo("599");
    }

    @Test
    void followersApplyDelayedEntriesAtTheNextTick() throws IOException {
        nodes.sendDelay = Duration.ofHours(1);
        bootstrap(SHARD);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        append(SHARD, "b");
        awaitEverywhere(SHARD, "a", "b");
    }

    @Test
    void theOthersContinueWhenTheLeaderStopsAndItCatchesUpAfterARestart() throws IOException {
        Node first = bootstrap(SHARD);
        append(SHARD, "a");
        nodes.stop(first);
        assertThat(first.replica(SHARD).closed).isTrue();
        append(SHARD, "b");
        restart(first.peer, SHARD);
        awaitEverywhere(SHARD, "a", "b");
    }

    @Test
    @Tag("integration")
    void anIdleShardElectsAgainWhenOnlyTheLeadersGroupCloses() throws IOException {
        Node first = bootstrap(SHARD);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        first.engine.close(SHARD.groupId());
        append(SHARD, "b");
        first.engine.open(SHARD, Start.JOIN);
        awaitEverywhere(SHARD, "a", "b");
    }

    @Test
    @Tag("integration")
    void anIdleShardElectsAgainWhenAFormerLeaderClosesBeforeTheOthersKnowThatItSteppedDown() throws IOException {
        Node first = bootstrap(SHARD);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        nodes.passes = packet -> packet.items().isEmpty() || !packet.from().equals(first.self());
        first.replica(SHARD).group.setElectable(false);
        await().until(() -> first.replica(SHARD).group.status() == Status.FOLLOWER);
        first.engine.close(SHARD.groupId());
        append(SHARD, "b");
        assertThat(leader(SHARD).replica(SHARD).texts).containsExactly("a", "b");
    }

    @Test
    void aMemberBehindTheCompactedLogInstallsACheckpointAndRestartsFromIt() throws IOException {
        Node away = follower(bootstrap(SHARD));
        nodes.stop(away);
        long compacted = append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        compactEverywhere(null);
        Set<Long> checkpoints = new HashSet<>(); // They end after "a" if there was an election meanwhile.
        for (Node node : nodes.all()) {
            checkpoints.add(node.replica(SHARD).newestCheckpoint().orElseThrow().index());
        }
        assertThat(checkpoints).allMatch(index -> index >= compacted);
        assertThat(leader(SHARD).replica(SHARD).group.read(compacted)).isEmpty();
        append(SHARD, "b");
        Node back = restart(away.peer, SHARD);
        awaitEverywhere(SHARD, "a", "b");
        assertThat(back.replica(SHARD).installed).isOne();
        assertThat(nodes.all()).anyMatch(node -> checkpoints.contains(node.replica(SHARD).sentIndex));
        nodes.stop(back);
        restart(away.peer, SHARD);
        append(SHARD, "c");
        awaitEverywhere(SHARD, "a", "b", "c");
    }

    @Test
    @Tag("integration")
    void aHaltedLeaderIsReplacedAndHealedByALaterCheckpoint() throws IOException {
        Node halting = bootstrap(SHARD);
        halting.replica(SHARD).applies = text -> !text.equals("poison");
        assertThatThrownBy(halting.replica(SHARD).append("poison")::join).hasMessageContaining("halted");
        await().until(() -> leader(SHARD) != halting);
        append(SHARD, "a");
        await().until(() -> nodes.all().stream()
                .allMatch(node -> node == halting || node.replica(SHARD).texts.contains("a")));
        assertThat(halting.replica(SHARD).texts).isEmpty();
        compactEverywhere(halting);
        append(SHARD, "b");
        awaitEverywhere(SHARD, "poison", "a", "b");
    }

    @Test
    void aMemberIsAddedPromotedRemovedDeletedAndAddedAgain() throws IOException {
        bootstrap(SHARD);
        append(SHARD, "a");
        Node fourth = restart(LinkedEngines.peer(4), SHARD);
        assertThat(fourth.replica(SHARD).group.peers()).isEmpty();
        assertThatThrownBy(() -> change(members -> members.put(fourth.peer, Set.of(THREE.get(0)), TIMEOUT)))
                .cause()
                .isInstanceOfSatisfying(
                        MembershipException.class,
                        refusal -> assertThat(refusal.fate()).isEqualTo(Fate.MEMBERS_CHANGED));
        change(members -> members.put(fourth.peer.withRole(Role.OBSERVER), Set.copyOf(THREE), TIMEOUT));
        change(members -> members.put(fourth.peer, TIMEOUT));
        await().until(() -> fourth.replica(SHARD).group.peers().contains(fourth.peer));
        change(members -> members.remove(fourth.peer.id(), TIMEOUT));
        fourth.engine.close(SHARD.groupId());
        fourth.engine.delete(SHARD.groupId());
        assertThat(fourth.engine.holds(SHARD.groupId())).isFalse();
        append(SHARD, "b");
        fourth.engine.open(SHARD, Start.JOIN);
        change(members -> members.put(fourth.peer, TIMEOUT));
        change(members -> members.transferLeadership(fourth.peer.id(), TIMEOUT));
        await().until(() -> fourth.replica(SHARD).hasLed);
        ConsensusGroup former = nodes.node(THREE.get(0)).replica(SHARD).group;
        former.setElectable(false);
        await().until(() -> former.status() == Status.FOLLOWER);
        assertThat(fateOf(former.membership().remove(fourth.peer.id(), TIMEOUT)))
                .isEqualTo(Fate.PASSING);
        append(SHARD, "c");
        awaitEverywhere(SHARD, "a", "b", "c");
    }

    @Test
    void aLargeEntryTravelsAsSharesAndEveryMemberReadsItWhole() throws IOException {
        ShardDescriptor coded = SHARD.withConsensus(SHARD.consensus().with("coding", "2"));
        bootstrap(coded);
        append(coded, "small");
        awaitEverywhere(coded, "small");
        AtomicInteger shares = new AtomicInteger();
        nodes.passes = packet -> {
            packet.items().stream()
                    .filter(item -> item.message() instanceof Message.Accept accept
                            && accept.entries().stream().anyMatch(Entry.Share.class::isInstance))
                    .forEach(item -> shares.incrementAndGet());
            return true;
        };
        String large = "0123456789".repeat(20_000);
        long index = append(coded, large);
        awaitEverywhere(coded, "small", large);
        assertThat(shares).hasValueGreaterThanOrEqualTo(2);
        for (Node node : nodes.all()) {
            assertThat(node.replica(coded)
                            .group
                            .read(index)
                            .orElseThrow()
                            .payload()
                            .utf8())
                    .isEqualTo(large);
        }
        nodes.stop(follower(leader(coded)));
        append(coded, large);
        awaitEverywhere(coded, "small", large, large);
    }

    @Test
    void applicationsThatHangStallNeitherConsensusNorAnotherShard() throws IOException {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        List<CompletableFuture<Long>> hanging = new ArrayList<>();
        try {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 2; i++) {
                ShardDescriptor slow = LinkedEngines.shard("slow" + i, THREE.subList(0, 1));
                RecordingReplica replica = bootstrap(slow).replica(slow);
                replica.applies = text -> gate.join();
                long before = replica.group.progress().committed();
                hanging.add(replica.append("a"));
                hanging.add(replica.append("b"));
                await().until(() -> replica.group.progress().committed() == before + 2);
            }
            bootstrap(SHARD);
            append(SHARD, "a");
            awaitEverywhere(SHARD, "a");
            assertThat(hanging).noneMatch(CompletableFuture::isDone);
        } finally {
            gate.complete(true);
        }
        hanging.forEach(CompletableFuture::join);
    }

    @Test
    @Tag("integration")
    void idleShardsSendOnlyTheNodesPings() throws IOException {
        for (int i = 0; i < 5; i++) {
            ShardDescriptor shard = LinkedEngines.shard("idle" + i, THREE);
            bootstrap(shard);
            append(shard, "a");
        }
        AtomicInteger pingsInARow = new AtomicInteger();
        nodes.passes = packet -> {
            pingsInARow.updateAndGet(count -> packet.items().isEmpty() ? count + 1 : 0);
            return true;
        };
        await().until(() -> pingsInARow.get() > 60);
    }

    @Test
    @Tag("integration")
    void aNodeWithAWipedDiskIsNotCountedAsTheMemberThatItReplaces() throws IOException {
        Node leader = bootstrap(SHARD);
        Node wiped = follower(leader);
        nodes.stop(wiped);
        nodes.stop(follower(leader));
        Peer another =
                new Peer(new PeerId(wiped.peer.id().node(), new Incarnation(2)), wiped.peer.address(), Role.VOTER);
        Node impostor = restart(another, SHARD);
        assertThat(leader.replica(SHARD).append("a")).failsWithin(TIMEOUT);
        assertThat(leader.replica(SHARD).texts).isEmpty();
        assertThat(impostor.replica(SHARD).group.progress().logged()).isEqualTo(-1);
    }

    @Test
    @Tag("integration")
    void aLeaderWithAFullDiskStopsAndRejoinsWhenThereIsRoom() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        nodes.stop(nodes.node(THREE.get(0)));
        Node full = nodes.start(THREE.get(0), disk);
        bootstrap(SHARD)
                .replica(SHARD)
                .group
                .membership()
                .transferLeadership(full.self(), TIMEOUT)
                .join();
        long kept = append(SHARD, "a");
        disk.leaveRoomFor(0);
        RecordingReplica failing = full.replica(SHARD);
        String large = "b".repeat(10_000);
        assertThat(failing.append(large)).failsWithin(TIMEOUT);
        assertThat(failing.logFailure.join()).hasRootCauseMessage("No space left on device");
        assertThat(failing.group.problem()).isPresent();
        assertThat(failing.group.readIndex()).failsWithin(TIMEOUT);
        assertThat(failing.group.read(kept).orElseThrow().payload().utf8()).isEqualTo("a");
        append(SHARD, "c");
        full.engine.close(SHARD.groupId());
        disk.leaveRoomFor(Integer.MAX_VALUE);
        full.engine.open(SHARD, Start.JOIN);
        awaitEverywhere(SHARD, leader(SHARD).replica(SHARD).texts.toArray(String[]::new));
        assertThat(full.replica(SHARD).texts).startsWith("a").endsWith("c");
    }

    @Test
    @Tag("integration")
    void aMemberWhoseInstallFailsReportsItAndInstallsAgain() throws IOException {
        Node away = follower(bootstrap(SHARD));
        nodes.stop(away);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        compactEverywhere(null);
        Node back = nodes.start(away.peer);
        back.attached = replica -> replica.failsToInstall = true;
        back.engine.open(SHARD, Start.JOIN);
        RecordingReplica replica = back.replica(SHARD);
        await().until(() -> replica.group.problem().orElse("").contains("out of order"));
        assertThat(replica.logFailure).isNotDone();
        replica.failsToInstall = false;
        append(SHARD, "b");
        awaitEverywhere(SHARD, "a", "b");
        assertThat(replica.group.problem()).isEmpty();
    }

    @Test
    void aCheckpointIsFetchedAgainAfterItsVerificationRanOutOfMemory() throws IOException {
        Node away = follower(bootstrap(SHARD));
        nodes.stop(away);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        compactEverywhere(null);
        Node back = nodes.start(away.peer);
        back.attached = replica -> replica.verifying = () -> {
            replica.verifying = () -> {};
            throw new OutOfMemoryError("Java heap space");
        };
        back.engine.open(SHARD, Start.JOIN);
        awaitEverywhere(SHARD, "a");
        await().untilAsserted(
                        () -> assertThat(back.directory().resolve("incoming")).isEmptyDirectory());
    }

    @Test
    void aCloseDuringTheRestoreWaitsForItAndTheGroupOpensAgain() throws IOException {
        Node node = nodes.node(THREE.get(0));
        node.attached = replica -> replica.restoring = () -> {
            ((PaxosGroup) replica.group).close();
            await().during(Duration.ofMillis(100)).atMost(TIMEOUT).until(() -> !replica.closed);
        };
        assertThatThrownBy(() -> node.engine.open(SHARD, Start.BOOTSTRAP))
                .hasMessageContaining("closed while it was being opened");
        assertThat(node.replica(SHARD).closed).isTrue();
        assertThat(node.replica(SHARD).group.status()).isEqualTo(Status.CLOSED);
        node.attached = replica -> {};
        bootstrap(SHARD);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
    }

    @Test
    void aGroupWhoseCheckpointIsLostIsRefusedAndItsListenerClosed() throws IOException {
        Node node = bootstrap(SHARD);
        append(SHARD, "a");
        awaitEverywhere(SHARD, "a");
        compactEverywhere(null);
        node.engine.close(SHARD.groupId());
        DurableFiles.deleteTree(
                node.replica(SHARD).newestCheckpoint().orElseThrow().directory());
        assertThatThrownBy(() -> node.engine.open(SHARD, Start.JOIN))
                .hasMessageContaining("does not fit its Paxos log");
        assertThat(node.replica(SHARD).closed).isTrue();
        assertThat(node.replica(SHARD).group.status()).isEqualTo(Status.CLOSED);
    }
}
