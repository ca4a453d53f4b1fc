package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.quorate.cli.process.FreePorts;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Listens to embedded nodes before any filter, as a program with a plain logging set-up does. */
@Tag("integration")
class OrderlyLogTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    private final List<String> addresses =
            FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<QuorateServer> servers = new ArrayList<>();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    private final List<Logger> loggers = List.of(
            (Logger) LoggerFactory.getLogger("io.quorate"), (Logger) LoggerFactory.getLogger("org.apache.ratis"));
    private final java.util.logging.Logger grpc = java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty");

    /** A slow machine may cause warnings of Quorate or of Ratis' elections, but none of Ratis' transport. */
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            boolean transport =
                    event.getLoggerName().matches("org\\.apache\\.ratis\\.(grpc\\.server|server\\.leader)\\..*");
            if (event.getLevel().isGreaterOrEqual(transport ? Level.WARN : Level.ERROR)) {
                complaints.add(event.getLoggerName() + " " + event + " "
                        + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
    };

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord event) {
            if (event.getLevel().intValue() >= java.util.logging.Level.SEVERE.intValue()) {
                complaints.add(event.getLoggerName() + " " + event.getMessage() + " " + event.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() {
        appender.start();
        loggers.forEach(logger -> logger.addAppender(appender));
        grpc.addHandler(handler);
    }

    @AfterEach
    void stop() throws IOException {
        loggers.forEach(logger -> logger.detachAppender(appender));
        grpc.removeHandler(handler);
        stopAll();
    }

    @Test
    void startsChangesOfShardsRestartsAndStopsLogNoError() throws Exception {
        for (int node = 0; node < addresses.size(); node++) {
            servers.add(start(node));
        }
        try (ClusterAdmin admin = new ClusterAdmin(addresses, Optional.empty(), TIMEOUT, step -> {})) {
            for (QuorateServer server : servers) {
                server.node().awaitFormed(TIMEOUT);
            }
            admin.typed().createShard(new ShardId("gossip"), "kv", List.of(), 3, Consensus.of("gossip"));
            write(0);
            for (int node = 0; node < addresses.size(); node++) {
                servers.get(node).close();
                write((node + 1) % addresses.size());
                servers.set(node, start(node));
                await().atMost(TIMEOUT).until(servers.get(node)::isReady);
            }
            for (ShardId shard : List.of(new ShardId("raft"), new ShardId("paxos"))) {
                admin.typed().transferLeadership(shard, new NodeId("n2"));
                new ShardSplit(admin, shard, step -> {})
                        .run(new ShardSplit.Request(List.of(), Optional.of("m"), Optional.empty(), TIMEOUT));
            }
            admin.typed().removeShard(new ShardId("gossip"));
        }
        stopAll();

        assertThat(complaints).isEmpty();
    }

    private QuorateServer start(int node) throws IOException {
        NodeBuilder builder = QuorateNode.builder("n" + node, addresses.get(node), directory.resolve("n" + node))
                .bootstrap(addresses);
        for (String engine : List.of("raft", "paxos")) {
            builder.initialShard(engine, "kv", Consensus.of(engine))
                    .initialRoute(
                            "to-" + engine, new KeyRanges(List.of(new KeyRanges.Range("", "", new ShardId(engine)))));
        }
        return QuorateServer.builder(builder).failover().start();
    }

    private void write(int node) {
        for (String engine : ENGINES) {
            KvClient kv = KvClient.of(servers.get(node).node().client().shard(new ShardId(engine)));
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> kv.put(Bytes.utf8("k"), Bytes.utf8("v")));
        }
    }

    private void stopAll() throws IOException {
        while (!servers.isEmpty()) {
            servers.remove(0).close();
        }
    }
}
