package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ClosedNodeThreadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The threads that the JDK and the libraries share among all nodes and clients of a process. */
    private static final String SHARED =
            "ForkJoinPool\\.commonPool.*|process reaper|Keep-Alive-Timer|grpc-default-executor.*|awaitility-.*"
                    + "|ForkJoinPool-\\d+-(worker-\\d+|delayScheduler)|VirtualThread-unblocker|.*Poller";

    private final List<Integer> ports = FreePorts.pick(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final String http = "127.0.0.1:" + ports.get(1);

    @TempDir
    private Path directory;

    /** Leaves a timer, a task and a virtual thread behind when it stops. */
    private static final class Forgetful implements NodeModule {
        private final CountDownLatch ended = new CountDownLatch(2);

        @Override
        public void start(ModuleContext node) {
            node.threads().timer("forgotten-timer", Stop.FINISH).schedule(() -> {}, 1, TimeUnit.DAYS);
            node.threads()
                    .task("forgotten-task", Stop.INTERRUPT, this::parkUntilInterrupted)
                    .start();
            node.threads().startVirtual("forgotten-virtual", this::parkUntilInterrupted);
        }

        private void parkUntilInterrupted() {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            ended.countDown();
        }

        @Override
        public void stop() {}
    }

    @Test
    void aClosedNodeWithAllEnginesFailoverAndHttpLeavesNoThread() throws Exception {
        Forgetful forgetful = new Forgetful();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (QuorateServer server = QuorateServer.builder(QuorateNode.builder("t1", address, directory))
                        .http(http)
                        .failover()
                        .start();
                ClusterAdmin admin = ClusterAdmin.of(address)) {
            NodeModules.attach(server.node(), forgetful);
            admin.init(1);
            for (String engine : List.of("raft", "paxos", "gossip")) {
                ShardId shard = new ShardId(engine);
                admin.typed().createShard(shard, "kv", List.of(), 1, Consensus.of(engine));
                KvClient.of(server.node().client().shard(shard)).put(Bytes.utf8("k"), Bytes.utf8("v"));
            }
            assertThat(status("/api/v1/replication/topology")).isEqualTo(200);
            assertThat(status("/metrics")).isEqualTo(200);

            for (String name : List.of(
                    "t1-heartbeat",
                    "t1-duties",
                    "t1-health",
                    "failover-planner",
                    "t1-swim",
                    "paxos-t1-timer",
                    "paxos-acceptor-log",
                    "t1-gossip-loop",
                    "http-io",
                    "forgotten-timer",
                    "forgotten-task")) {
                await(name)
                        .atMost(TIMEOUT)
                        .until(() -> startedSince(before).stream().anyMatch(it -> it.startsWith(name)));
            }
        }
        assertThat(forgetful.ended.getCount())
                .as("tasks that the close has not awaited")
                .isZero();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(startedSince(before)).isEmpty());
    }

    static List<String> startedSince(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> !name.matches(SHARED))
                .sorted()
                .toList();
    }

    private int status(String path) throws Exception {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://" + http + path).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
