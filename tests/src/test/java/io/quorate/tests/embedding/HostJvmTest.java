package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.DaemonConfig;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.node.StartCheck;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that embeds a node, run in a fresh JVM: global state and network settings are set up only once in a JVM. */
@Tag("integration")
class HostJvmTest {
    @TempDir
    private Path directory;

    /** Runs the program, and returns its output once it has ended with the expected status. */
    private String run(Class<?> program, int status, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName(), directory.toString()));
        Path log = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            String output = Files.readString(log);
            assertThat(process.exitValue()).as(output).isEqualTo(status);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aNodeLeavesTheGlobalStateAlone() throws IOException, InterruptedException {
        assertThat(run(GlobalState.class, 1, "--add-opens=java.base/java.lang=ALL-UNNAMED"))
                .contains("the program's handler got: the program's own bug");
    }

    @Test
    void nodesAreReachedPastTheJvmsProxyByANameThatAppearsLater() throws IOException, InterruptedException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost n1.q.test\n");
        int closed = FreePorts.pick(1).get(0);
        String output = run(
                Names.class,
                0,
                "-Djdk.net.hosts.file=" + hosts,
                "-Dhttps.proxyHost=127.0.0.1",
                "-Dhttps.proxyPort=" + closed);
        assertThat(output).contains("has no address yet", "voters: 2, value present: true");
    }

    /** Checks and starts a node whose name does not resolve, publishes the name, then reads through a majority of two. */
    static final class Names {
        private Names() {}

        public static void main(String[] args) throws IOException {
            List<Integer> ports = FreePorts.pick(2);
            String first = "n1.q.test:" + ports.get(0);
            String second = "n2.q.test:" + ports.get(1);
            DaemonConfig late = ConfigFile.read(Files.writeString(
                    Path.of(args[0], "n2.yaml"),
                    "node: n2\ndataDirectory: n2\nlisten: 127.0.0.1:" + ports.get(1) + "\nadvertise: " + second));
            System.out.println(StartCheck.of(late, Optional.empty()).warnings());
            ShardId shard = new ShardId("s");
            Duration patience = Duration.ofSeconds(60);
            try (QuorateNode n1 = QuorateNode.lan("n1", first, Path.of(args[0], "n1"));
                    NodeDaemon n2 = NodeDaemon.start(late, ApplicationCatalog.of(List.of(KvApplication::new)));
                    ClusterAdmin admin = new ClusterAdmin(List.of(first), Optional.empty(), patience, line -> {});
                    QuorateClient client =
                            QuorateClient.create(ClientConfig.of(first).withTimeout(patience))) {
                admin.init(1);
                admin.typed().createShard(shard, "kv", List.of(n1.identity().node()), 1);
                assertThatThrownBy(() -> admin.addPeer(shard, second, true)).hasMessageContaining("n2.q.test");

                Files.writeString(Path.of(args[0], "hosts"), "127.0.0.1 n2.q.test\n", StandardOpenOption.APPEND);
                await().atMost(patience).ignoreException(AdminException.class).until(() -> {
                    admin.addPeer(shard, second, true);
                    return n2.node().host().isPresent();
                });
                KvClient kv = KvClient.of(client.shard(shard));
                kv.put(Bytes.utf8("k"), Bytes.utf8("v"));
                System.out.println("voters: " + admin.find(shard).peers().size() + ", value present: "
                        + kv.get(Bytes.utf8("k")).isPresent());
            }
        }
    }

    /** Compares the JVM's state before and after it has used a node, then fails with an exception of its own. */
    static final class GlobalState {
        private GlobalState() {}

        public static void main(String[] args) throws IOException, ReflectiveOperationException {
            Thread.setDefaultUncaughtExceptionHandler(
                    (thread, e) -> System.out.println("the program's handler got: " + e.getMessage()));
            TimeZone.getDefault(); // the JDK sets user.timezone at its first use
            org.slf4j.LoggerFactory.getLogger(GlobalState.class); // the program's own logging backend starts
            Map<Object, Object> before = state();

            int port = FreePorts.pick(1).get(0);
            String address = "127.0.0.1:" + port;
            Path data = Path.of(args[0], "n1");
            ShardId shard = new ShardId("s");
            try (QuorateNode node = QuorateNode.lan("n1", address, data);
                    ClusterAdmin admin = ClusterAdmin.of(address);
                    QuorateClient client = QuorateClient.of(address)) {
                admin.init(1);
                admin.typed().createShard(shard, "kv", List.of(node.identity().node()), 1);
                KvClient.of(client.shard(shard)).put(Bytes.utf8("k"), Bytes.utf8("v"));
                assertThat(state()).containsExactlyInAnyOrderEntriesOf(before);
            }
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                assertThatIOException()
                        .isThrownBy(() -> QuorateNode.lan("n1", address, data))
                        .withMessageContaining("cannot listen at 127.0.0.1:" + taken.getLocalPort());
            }
            throw new IllegalStateException("the program's own bug");
        }

        private static Map<Object, Object> state() throws ReflectiveOperationException {
            Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
            hooks.setAccessible(true);
            Logger root = Logger.getLogger("");
            Map<Object, Object> state = new HashMap<>(System.getProperties());
            state.put("handler", Thread.getDefaultUncaughtExceptionHandler());
            state.put("logging", List.of(root.getLevel(), List.of(root.getHandlers()), System.out, System.err));
            state.put("shutdown hooks", ((Map<?, ?>) hooks.get(null)).size());
            return state;
        }
    }
}
