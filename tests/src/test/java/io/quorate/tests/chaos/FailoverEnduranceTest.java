package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.BackgroundFeed;
import io.quorate.cli.local.LogCheck;
import io.quorate.cli.local.LogFeed;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.local.ReplicaReads;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessUsage;
import io.quorate.failover.FailoverAdmin;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.statemachine.node.TypedAdmin;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random faults hit five node processes under load, and automatic failover alone must restore three voters in every shard after each. The
 * test only supplies an empty node for each one that the cluster has removed. Node n1 is only ever paused briefly, so that its memory shows
 * what accumulates. {@code -Dchaos.faults} sets the number of faults.
 */
@Tag("chaos")
class FailoverEnduranceTest {
    private static final int FAULTS = Integer.getInteger("chaos.faults", 30);
    private static final int NODES = 5;
    private static final int VOTERS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(3);
    private static final ShardId RAFT = new ShardId("raft");
    private static final ShardId PAXOS = new ShardId("paxos");
    private static final ShardId GOSSIP = new ShardId("gossip");
    private static final List<ShardId> SHARDS = List.of(MetadataShard.ID, RAFT, PAXOS, GOSSIP);
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private enum Fault {
        KILL,
        /** A kill, after which the metadata leader is paused in the middle of the replacement. */
        KILL_AND_PAUSE_PLANNER,
        /** The restart races with the replacement. */
        RESTART,
        BRIEF_PAUSE,
        /** The node resumes when a shard has removed it. */
        LONG_PAUSE
    }

    private record Footprint(long heapKiB, long residentKiB, int threads, int files) {}

    private final long seed = Long.getLong("chaos.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<Bytes> gossipKeys = new ArrayList<>();
    private Report report;
    private NodeProcesses nodes;
    private ClusterAdmin admin;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        report = Report.begin("failover", seed);
        nodes = new NodeProcesses(ProcessCluster.open(report.directory().resolve("nodes"), true), NODES, JVM, "");
        admin = new ClusterAdmin(nodes.addresses(NODES), Optional.empty(), TIMEOUT, line -> {});
        nodes.found(admin, VOTERS, NODES);
        List<NodeId> first = NodeProcesses.ids(1, VOTERS);
        admin.typed().createShard(RAFT, LogApplication.NAME, first, VOTERS);
        admin.typed().createShard(PAXOS, LogApplication.NAME, first, VOTERS, SuiteEngine.PAXOS);
        admin.typed().createShard(GOSSIP, KvApplication.NAME, first, VOTERS, Consensus.GOSSIP);
        FailoverAdmin.of(admin).enable(REPLACE_AFTER);
    }

    @AfterEach
    void stop() {
        admin.close();
        nodes.close();
    }

    @Test
    void redundancyReturnsAfterEveryFaultAndNothingIsLost() throws Exception {
        ClientConfig config =
                ClientConfig.of(nodes.addresses(NODES).toArray(String[]::new)).withTimeout(TIMEOUT);
        long survivor = nodes.process(1).pid();
        List<Footprint> footprints = new ArrayList<>();
        try (QuorateClient client = QuorateClient.create(config);
                BackgroundFeed raft = new BackgroundFeed(client, RAFT, 2);
                BackgroundFeed paxos = new BackgroundFeed(client, PAXOS, 2)) {
            KvClient gossip = KvClient.of(client.shard(GOSSIP)).withConcern(WriteConcern.MAJORITY);
            List<Fault> faults = new ArrayList<>(IntStream.range(0, FAULTS)
                    .mapToObj(i -> Fault.values()[i % Fault.values().length])
                    .toList());
            Collections.shuffle(faults, random);
            for (Fault fault : faults) {
                write(gossip);
                long began = System.nanoTime();
                inject(fault);
                awaitRedundancy();
                raft.awaitMore(2);
                paxos.awaitMore(2);
                footprints.add(footprint(survivor));
                report.add(footprints.size() + " done in " + (System.nanoTime() - began) / 1_000_000 + " ms; n1: "
                        + footprints.get(footprints.size() - 1));
            }
            checkLog(RAFT, raft);
            checkLog(PAXOS, paxos);
        }
        eventually("zero lag").untilAsserted(this::checkConverged);
        checkFlat(footprints.get(FAULTS / 3), footprints.get(FAULTS - 1));
        try (Stream<String> log = Files.lines(nodes.process(1).spec().log())) {
            assertThat(log.filter(line -> line.contains("ERROR PeriodicWork")).limit(5))
                    .as("background tasks that threw")
                    .isEmpty();
        }
    }

    private static ConditionFactory eventually(String what) {
        return await(what).atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(300));
    }

    private void write(KvClient gossip) {
        for (int i = 0; i < 10; i++) {
            Bytes key = Bytes.utf8("key " + gossipKeys.size());
            eventually("a write to the gossip shard")
                    .ignoreException(KvWriteException.class)
                    .untilAsserted(() -> gossip.put(key, key));
            gossipKeys.add(key);
        }
    }

    private void inject(Fault fault) throws IOException, InterruptedException {
        List<NodeId> voters = new ArrayList<>(
                admin.members(SHARDS.get(random.nextInt(SHARDS.size()))).roles().keySet());
        voters.remove(new NodeId("n1"));
        NodeId victim = voters.get(random.nextInt(voters.size()));
        int number = NodeProcesses.number(victim.value());
        report.add(LocalTime.now() + " " + fault + " of " + victim);
        switch (fault) {
            case KILL -> {
                nodes.kill(number);
                awaitRemoved(victim);
            }
            case KILL_AND_PAUSE_PLANNER -> {
                List<ShardMembers> before = members();
                nodes.kill(number);
                eventually("a replacement to begin").until(() -> !members().equals(before));
                PeerId planner = admin.typed().leader(MetadataShard.ID).self();
                pauseBriefly(NodeProcesses.number(planner.node().value()));
                awaitRemoved(victim);
            }
            case RESTART -> {
                nodes.kill(number);
                nodes.restart(number);
            }
            case BRIEF_PAUSE -> pauseBriefly(number);
            case LONG_PAUSE -> {
                long places = places(victim);
                nodes.process(number).pause();
                eventually(victim + " to lose a place").until(() -> places(victim) < places);
                nodes.process(number).resume();
            }
            default -> throw new AssertionError("unhandled: " + fault);
        }
    }

    private void pauseBriefly(int node) {
        nodes.process(node).pause();
        elapse(Duration.ofMillis(1000 + random.nextInt(1000)));
        nodes.process(node).resume();
    }

    private static void elapse(Duration time) {
        await().pollDelay(time).atMost(TIMEOUT).until(() -> true);
    }

    private List<ShardMembers> members() {
        return SHARDS.stream().map(admin::members).toList();
    }

    private long places(NodeId node) {
        return members().stream().filter(shard -> shard.on(node).isPresent()).count();
    }

    private List<NodeId> registered() {
        return admin.typed().nodes().stream().map(node -> node.peer().node()).toList();
    }

    private void awaitRemoved(NodeId node) {
        eventually("the replacement of " + node)
                .untilAsserted(() -> assertThat(registered())
                        .as(() -> FailoverAdmin.of(admin).status().toString())
                        .doesNotContain(node));
    }

    private void supplyEmptyNodes() throws IOException, InterruptedException {
        List<NodeId> registered = registered();
        assertThat(registered).contains(new NodeId("n1"));
        for (int node = 2; node <= NODES; node++) {
            if (!registered.contains(new NodeId(NodeProcesses.name(node)))) {
                nodes.kill(node);
                DurableFiles.deleteTree(nodes.dataDirectory(node));
                nodes.restart(node);
                nodes.awaitListening(node);
                admin.addNode(nodes.address(node));
            }
        }
    }

    private void awaitRedundancy() {
        eventually("three voters that serve in every shard").untilAsserted(() -> {
            supplyEmptyNodes();
            assertThat(FailoverAdmin.of(admin).status().plan().actions()).isEmpty();
            TypedAdmin.Look look = admin.typed().look();
            assertThat(look.silent()).isEmpty();
            for (ShardMembers shard : members()) {
                assertThat(shard.roles().values())
                        .as("%s", shard)
                        .hasSize(VOTERS)
                        .containsOnly(Role.VOTER);
                assertThat(replicas(look.nodes(), shard))
                        .as("%s", shard)
                        .hasSize(VOTERS)
                        .allSatisfy(replica -> {
                            assertThat(replica.problem()).isEmpty();
                            assertThat(replica.peers()).hasSameElementsAs(shard.peers());
                        });
            }
        });
    }

    private static List<ReplicaStatus> replicas(List<NodeStatus> statuses, ShardMembers shard) {
        return statuses.stream()
                .flatMap(status -> status.shards().stream())
                .filter(replica -> replica.shard().equals(shard.shard()))
                .filter(replica ->
                        shard.peers().stream().anyMatch(peer -> peer.id().equals(replica.self())))
                .toList();
    }

    private void checkLog(ShardId shard, BackgroundFeed feed) throws IOException, InterruptedException {
        LogFeed fed = feed.stop();
        report.add(shard + ": " + feed.acknowledged() + " of " + fed.sent() + " entries acknowledged; longest gap "
                + fed.longestGapMillis() + " ms");
        assertThat(fed.failed()).isEmpty();
        for (Peer voter : admin.members(shard).peers()) {
            assertThat(feed.check(admin).check(voter.address()))
                    .as("%s on %s", shard, voter)
                    .isEqualTo(new LogCheck.Held(fed.sent(), fed.sent()));
        }
    }

    private void checkConverged() {
        for (ShardId shard : SHARDS) {
            List<Digest> digests = admin.typed().digests(shard).values().stream()
                    .map(digest -> digest.reply().orElseThrow(() -> new AssertionError(digest)))
                    .toList();
            assertThat(digests).hasSize(VOTERS);
            assertThat(digests.stream().map(Digest::sha256).distinct())
                    .as("sha256 of %s", shard)
                    .hasSize(1);
            if (!shard.equals(GOSSIP)) {
                assertThat(digests.stream().map(Digest::lsn).distinct())
                        .as("lsn of %s", shard)
                        .hasSize(1);
            }
        }
        for (Peer replica : admin.members(GOSSIP).peers()) {
            assertThat(ReplicaReads.all(admin, GOSSIP, replica.address()).stream()
                            .flatMap(state -> state.value().stream()))
                    .hasSameElementsAs(gossipKeys);
        }
    }

    /** The histogram counts live objects only, after a full collection. */
    private static Footprint footprint(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram").start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        Path process = Path.of("/proc", Long.toString(pid));
        return new Footprint(
                Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) >> 10,
                ProcessUsage.of(pid).orElseThrow().residentBytes().orElseThrow() >> 10,
                process.resolve("task").toFile().list().length,
                process.resolve("fd").toFile().list().length);
    }

    /** The margins cover the cached log, and what a node needs in addition while it leads. */
    private static void checkFlat(Footprint warm, Footprint last) {
        assertThat(last.heapKiB()).as("live heap").isLessThan(warm.heapKiB() + (16 << 10));
        assertThat(last.residentKiB()).as("resident memory").isLessThan(warm.residentKiB() + (96 << 10));
        assertThat(last.threads()).as("threads").isLessThan(warm.threads() + 40);
        assertThat(last.files()).as("open files").isLessThan(warm.files() + 40);
    }
}
