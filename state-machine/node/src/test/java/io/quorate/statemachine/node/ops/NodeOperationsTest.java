package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

class NodeOperationsTest {
    @TempDir
    private Path directory;

    private final Logger audit = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private final Level before = audit.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private NodeDirectory data;
    private NodeOperations operations;
    private Optional<ShardHost> starting = Optional.empty();
    private final AdminClient nodes = new AdminClient(Optional.empty());

    @BeforeEach
    void open() throws Exception {
        data = NodeDirectory.open(directory.resolve("n1"), new NodeId("n1"), new SecureRandom());
        operations = new NodeOperations(
                new Waiting(),
                ApplicationCatalog.of(List.of(KvApplication::new)),
                new PreloadOperations(ShippingConfig.NONE.archives()),
                new StandbyShippers(Optional.empty(), ShippingConfig.NONE, new SecureRandom(), new ThreadOwner()),
                new AccessControl(new NodeId("n1"), Optional.empty()),
                nodes);
        lines.start();
        audit.setLevel(Level.INFO);
        audit.addAppender(lines);
    }

    @AfterEach
    void close() throws Exception {
        nodes.close();
        audit.detachAppender(lines);
        audit.setLevel(before);
        data.close();
    }

    /** A node that is part of no cluster. */
    private final class Waiting implements LocalNode {
        @Override
        public NodeIdentity identity() {
            return data.identity();
        }

        @Override
        public String address() {
            return "127.0.0.1:1";
        }

        @Override
        public String run() {
            return "run";
        }

        @Override
        public Optional<ShardHost> host() {
            return Optional.empty();
        }

        @Override
        public Optional<ShardHost> startingHost() {
            return starting;
        }

        @Override
        public Optional<String> dismissal() {
            return Optional.empty();
        }

        @Override
        public LevelCeiling levelCeiling() {
            throw new AssertionError("asks for the cluster's feature level");
        }

        @Override
        public void join(ClusterId cluster) {
            throw new AssertionError("joins " + cluster);
        }

        @Override
        public void dismiss(String why) {
            throw new AssertionError("dismissed: " + why);
        }
    }

    private List<String> audited(String json) {
        operations.call("checkpoint", Bytes.utf8(json), Optional.of("CN=admin"));
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aStartingNodeRefusesACallerThatWasDeclaredLost() throws Exception {
        PeerId lost = PeerId.parse("n3.00000000000000ff");
        String address = "127.0.0.1:" + LoopbackPorts.pick(1).get(0);
        try (QuorateNode node = QuorateNode.lan("n2", address, directory.resolve("n2"));
                ClusterAdmin admin = ClusterAdmin.of(address)) {
            admin.init(1);
            starting = node.host().map(RatisShardHost::shards);
            starting.orElseThrow().authority().learn(ClusterFacts.ofLost(Set.of(lost)));

            Bytes call = Bytes.utf8("{\"sender\":\"" + lost + "\"}");

            assertThatThrownBy(operations.call("shard.close", call, Optional.empty())::join)
                    .hasMessageContaining("was declared lost");
        }
    }

    @Test
    void aCallHoldsItsThreadForTenMinutesAtMost() {
        ObjectNode arguments = DescriptorJson.object();
        assertThat(NodeOperations.timeout(arguments)).isEqualTo(Duration.ofSeconds(30));
        assertThat(NodeOperations.timeout(arguments.put("timeoutMillis", 600_000)))
                .isEqualTo(Duration.ofMinutes(10));
        assertThatThrownBy(() -> NodeOperations.timeout(arguments.put("timeoutMillis", 600_001)))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("INVALID"))
                .hasMessageContaining("timeoutMillis 600001 is not 1 to 600000");
        assertThat(ClusterCalls.ofOneCall(Duration.ofHours(1))).isEqualTo(Duration.ofMinutes(10));
        assertThat(ClusterCalls.ofOneCall(Duration.ofSeconds(1))).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aCallerCannotWriteLinesOfItsOwnIntoTheAuditLog() {
        assertThat(audited("{\"shard\":\n\"a\u2028\u0085b\\n\"}\r\n\t"))
                .containsExactly("[n1] checkpoint {\"shard\":\"a\\u2028\\u0085b\\n\"} by CN=admin");
    }

    @Test
    void whatIsNoJsonIsNotAuditedSinceItChangesNothing() {
        assertThat(audited("[n1] shards.remove {} by CN=admin\n")).isEmpty();
    }

    @Test
    void aLongCallIsCutInTheAuditLog() {
        assertThat(audited("{\"shard\":\"" + "x".repeat(1 << 20) + "\"}"))
                .singleElement()
                .satisfies(line ->
                        assertThat(line).hasSizeLessThan(5000).endsWith("... (1048588 characters) by CN=admin"));
    }
}
