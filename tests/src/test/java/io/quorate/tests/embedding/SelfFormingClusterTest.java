package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SelfFormingClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ShardId KEPT = new ShardId("kept");
    private static final Bytes KEY = Bytes.utf8("k");

    private final List<String> addresses = LoopbackPorts.pick(4).stream()
            .map(port -> "127.0.0.1:" + port)
            .sorted()
            .toList();
    private final List<String> peers = addresses.subList(0, 3);
    private final Map<Integer, QuorateNode> nodes = new TreeMap<>();
    private final int[] disks = new int[4];
    private final Set<String> blockedBy = ConcurrentHashMap.newKeySet();
    private final Set<String> methods = ConcurrentHashMap.newKeySet();
    /** A pattern for the admin calls that do not arrive, each as its recipient, operation and arguments. */
    private volatile String blocked = "";

    @TempDir
    private Path directory;

    @AfterEach
    void stopAll() throws IOException {
        for (int node = 0; node < disks.length; node++) {
            stop(node);
        }
    }

    @Test
    void aRouteIsOpenedAlthoughTheClusterFormsLaterThanARequestWaits() throws IOException {
        IntFunction<NodeBuilder> builders =
                node -> QuorateNode.builder("n" + node, addresses.get(node), directory.resolve("routed-" + node))
                        .bootstrap(addresses.subList(0, 2))
                        .initialShard(KEPT.value(), "kv")
                        .initialRoute("all", new HashRing(List.of(KEPT)));
        start(0, builders.apply(0));
        QuorateClient client = nodes.get(0).client();
        CompletableFuture<Router> route = CompletableFuture.supplyAsync(() -> Router.open(client, "all"));
        assertThatThrownBy(() -> client.shard(KEPT).queryAndWait(KEY)).isInstanceOf(ReadUnavailableException.class);

        start(1, builders.apply(1));
        assertThat(route.join().shards()).containsExactly(KEPT);
    }

    @Test
    void anInterruptedBootstrapContinuesAndWipedNodesFormNoSecondCluster() throws IOException {
        for (String step : List.of(
                "n2 cluster.join.*",
                "n1 shard.open.*",
                "n2 shard.open.*",
                ".* nodes.register.*\"peer\":\"n1.*",
                ".* versions.raise.*kept.*",
                ".* nodes.markFormed.*")) {
            stop(0);
            blocked = step;
            startStopped();
            await(step).atMost(TIMEOUT).until(() -> blockedBy.contains(step));
            assertThat(nodes.values()).noneMatch(QuorateNode::isFormed);
        }
        try (ClusterAdmin admin = ClusterAdmin.of(peers.toArray(String[]::new))) {
            admin.typed().removeShard(new ShardId("dropped"));
            stopAll();
            blocked = "";
            startStopped();
            nodes.values().forEach(node -> node.awaitFormed(TIMEOUT));
            assertThat(NodeModules.calls(admin).shards(System.nanoTime() + TIMEOUT.toNanos()))
                    .extracting(shard -> shard.descriptor().shard().value())
                    .containsExactlyInAnyOrder("kept", "meta");
            assertThat(admin.typed().surveyVersions(KEPT).versions().featureLevel())
                    .isEqualTo(VersionSupport.FEATURE_LEVELS.newest());
        }
        kv(0).put(KEY, KEY);
        String exists = "cluster " + nodes.get(0).identity().cluster().orElseThrow() + " exists already";

        wipe(0);
        startStopped();
        awaitReason(0, exists);
        assertThat(kv(0).get(KEY)).isPresent();

        stop(2);
        wipe(0);
        wipe(1);
        start(0, builder(0));
        start(1, builder(1));
        awaitReason(0, addresses.get(2) + " does not answer");
        startStopped();
        awaitReason(1, exists);

        // Only the memory of a wiped node is left now.
        stopAll();
        wipe(0);
        wipe(2);
        startStopped();
        nodes.keySet().forEach(node -> awaitReason(node, exists));
        assertThat(nodes.values()).allMatch(node -> node.identity().cluster().isEmpty());
    }

    @Test
    void listsThatDifferAreNamedAndNothingIsFormedUntilTheyAgree() throws IOException {
        start(2, builder(2).initialShard("extra", "log"));
        startStopped();
        awaitReason(0, "lists differ");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.get(0).problem().orElse(""))
                        .contains(addresses.get(2), "extra (log on raft)"));
        assertThat(nodes.get(0)
                        .client()
                        .shard(KEPT)
                        .append(KEY, Duration.ofSeconds(2))
                        .join())
                .isInstanceOf(AppendOutcome.Rejected.class)
                .asString()
                .contains("lists differ");
        assertThat(nodes.values()).allMatch(node -> node.identity().cluster().isEmpty());

        start(2, builder(2).bootstrap(List.of(peers.get(2), peers.get(0), peers.get(1))));
        nodes.get(0).awaitFormed(TIMEOUT);
        assertThat(nodes.get(0).problem()).isEmpty();
    }

    @Test
    void aLeadersClientUsesNoSocketAndASeedRemembersTheClusterForAWipedPeer() throws IOException {
        List<String> first = peers.subList(0, 1);
        start(0, builder(0).bootstrap(first));
        assertThat(nodes.get(0)
                        .client()
                        .shard(KEPT)
                        .append(KvCommand.put(KEY, KEY).encode(), TIMEOUT)
                        .join())
                .isInstanceOf(AppendOutcome.Committed.class);
        assertThat(methods).isNotEmpty().doesNotContain(QuorateMethods.STREAM.getFullMethodName());

        start(3, builder(3).bootstrap(first).initialShard("late", "kv"));
        try (ClusterAdmin admin = ClusterAdmin.of(addresses.get(0), addresses.get(3))) {
            admin.init(1);
        }
        nodes.get(3).awaitFormed(TIMEOUT);
        assertThat(kv(3).get(KEY)).as("a read on a node without any replica").isPresent();

        wipe(0);
        start(0, builder(0).bootstrap(first).seeds(List.of(addresses.get(3))));
        awaitReason(0, "exists already");
    }

    @Test
    void theStoredFormIsReadAndMistakesFailTheStart() throws IOException {
        assertThatThrownBy(builder(0).initialShard("s", "absent")::start)
                .hasMessageContaining("needs the application 'absent'");
        assertThatThrownBy(builder(0).initialShard("kept", "log")::start).hasMessageContaining("kept is listed twice");
        Path file = Files.writeString(builder(0).dataDirectory().resolve("BOOTSTRAP"), "1 exi");
        assertThatThrownBy(builder(0)::start).hasMessageContaining("BOOTSTRAP is damaged");
        Files.writeString(file, "1 exists 2a31c6b9-7517-3242-90e6-7585055299bb\n");
        start(0, builder(0));
        awaitReason(0, "2a31c6b9-7517-3242-90e6-7585055299bb exists already");
    }

    private KvClient kv(int node) {
        return KvClient.of(nodes.get(node).client().shard(KEPT));
    }

    private void awaitReason(int node, String reason) {
        await().atMost(TIMEOUT)
                .failFast(() -> nodes.get(node).isFormed())
                .untilAsserted(() -> assertThatThrownBy(() -> nodes.get(node).awaitFormed(Duration.ZERO))
                        .hasMessageContaining(reason));
    }

    private NodeBuilder builder(int node) {
        return QuorateNode.builder("n" + node, addresses.get(node), directory.resolve(node + "-" + disks[node]))
                .bootstrap(peers)
                .initialShard("dropped", "kv")
                .initialShard("kept", "kv");
    }

    private void start(int node, NodeBuilder builder) throws IOException {
        stop(node);
        NodeModules.intercept(builder, new Blocker("n" + node));
        nodes.put(node, builder.start());
    }

    private void startStopped() throws IOException {
        for (int node = 0; node < peers.size(); node++) {
            if (!nodes.containsKey(node)) {
                start(node, builder(node));
            }
        }
    }

    private void stop(int node) throws IOException {
        if (nodes.containsKey(node)) {
            nodes.remove(node).close();
        }
    }

    private void wipe(int node) throws IOException {
        stop(node);
        disks[node]++;
    }

    private final class Blocker implements ServerInterceptor {
        private final String node;

        Blocker(String node) {
            this.node = node;
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            methods.add(call.getMethodDescriptor().getFullMethodName());
            if (!QuorateMethods.ADMIN_SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
                return next.startCall(call, headers);
            }
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                private boolean dropped;

                @Override
                public void onMessage(Q message) {
                    AdminCall request = AdminCall.decode(((WireMessage) message).joined());
                    String pattern = blocked;
                    dropped = (node + " " + request.operation() + request.json().utf8()).matches(pattern);
                    if (dropped) {
                        blockedBy.add(pattern);
                        call.close(Status.UNAVAILABLE, new Metadata());
                    } else {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!dropped) {
                        super.onHalfClose();
                    }
                }
            };
        }
    }
}
