package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each failed start names its first cause, and leaves the port and the directory to the next one. */
@Tag("integration")
class StartCleanupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<Integer> ports = FreePorts.pick(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final Error planted = new NoClassDefFoundError("planted");
    private final AtomicInteger instancesLeft = new AtomicInteger(Integer.MAX_VALUE);

    @TempDir
    private Path directory;

    /** Fails to start, and then to stop. */
    private final class BrokenModule implements NodeModule {
        @Override
        public void start(ModuleContext node) {
            throw planted;
        }

        @Override
        public void stop() {
            throw new AssertionError("a fault of the clean-up");
        }
    }

    private Application scarceLog() {
        if (instancesLeft.getAndDecrement() <= 0) {
            throw planted;
        }
        return new LogApplication();
    }

    @Test
    void aStartThatFailsAtAnyStageLeavesNothingBehind() throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        NodeBuilder node = QuorateNode.builder("t1", address, directory)
                .applications(ApplicationCatalog.of(List.of(KvApplication::new, this::scarceLog)))
                .bootstrap(List.of(address))
                .initialShard("events", "log");
        failOnItsPort(node);
        try (QuorateNode formed = startWithABrokenModule(node)) {
            formed.awaitFormed(TIMEOUT);
            Preflight found = new Preflight();
            found.storedShards(directory, ApplicationCatalog.of(List.of(KvApplication::new)));
            assertThat(found.problems()).singleElement().asString().contains("events needs the application 'log'");
        }
        failOnItsPort(node);

        instancesLeft.set(0); // The check of the stored shards fails.
        assertThatThrownBy(node::start).isSameAs(planted);
        instancesLeft.set(1); // Ratis has begun to open them.
        assertThatThrownBy(QuorateServer.builder(node).http("127.0.0.1:" + ports.get(1))::start)
                .hasRootCause(planted)
                .hasNoSuppressedExceptions();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(ClosedNodeThreadsTest.startedSince(before)).isEmpty());

        instancesLeft.set(Integer.MAX_VALUE);
        QuorateServer.builder(node).http("127.0.0.1:" + ports.get(1)).start().close();
    }

    private QuorateNode startWithABrokenModule(NodeBuilder builder) throws IOException {
        QuorateNode node = builder.start();
        try {
            NodeModules.attach(node, new BrokenModule());
        } catch (NoClassDefFoundError e) { // The node already serves, so the module has started at once.
            assertThat(e).isSameAs(planted);
        }
        return node;
    }

    private void failOnItsPort(NodeBuilder node) throws IOException {
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getByName("127.0.0.1"))) {
            assertThatThrownBy(node::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("cannot listen at 127.0.0.1:" + taken.getLocalPort(), "already in use");
        }
    }
}
