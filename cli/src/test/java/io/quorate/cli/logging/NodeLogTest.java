package io.quorate.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.quorate.server.support.LogLevel;
import io.quorate.statemachine.client.json.Json;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class NodeLogTest {
    private static final String OURS = "io.quorate.statemachine.Replica";
    private static final String SENDER = "org.apache.ratis.grpc.server.GrpcLogAppender";
    private static final String FORGERY = "x\"}\n2026-01-01 ERROR forged\r" + (char) 0x2028 + (char) 0x85 + "end";

    private static final ShardDescriptor ORDERS = new ShardDescriptor(
            ClusterId.parse(UUID.randomUUID().toString()),
            new ShardId("orders"),
            Generation.FIRST,
            "kv",
            List.of(new Peer(PeerId.parse("n1.d2d313146fa15646"), "127.0.0.1:7001", Role.VOTER)));

    private final LoggerContext context = new LoggerContext();
    private final JsonLayout layout = new JsonLayout(new NodeId("n1"), () -> List.of(ORDERS));

    private LoggingEvent event(String logger, Level level, Throwable failure, String format, Object... arguments) {
        return new LoggingEvent("test", context.getLogger(logger), level, format, failure, arguments);
    }

    private JsonNode json(String format, Object... arguments) throws IOException {
        return Json.MAPPER.readTree(layout.doLayout(event(OURS, Level.INFO, null, format, arguments)));
    }

    @Test
    void jsonHasTheNodeTheShardAndTheEvent() throws IOException {
        JsonNode line = json("[{}] opened at lsn {}", "n1.d2d313146fa15646/orders", 5);
        assertThat(List.of("node", "shard", "event", "level"))
                .map(field -> line.path(field).asString())
                .containsExactly("n1", "orders", "opened_at_lsn", "info");
        assertThat(json("[{}/{}] x", new NodeId("n1"), new ShardId("n1"))
                        .path("shard")
                        .asString())
                .isEqualTo("n1");
        assertThat(json("[{}] x", "orders").path("shard").asString()).isEqualTo("orders");
        for (Object node : List.of(new NodeId("n1"), "n1", "n1.d2d313146fa15646", "host:7001")) {
            assertThat(json("[{}] x", node).has("shard")).as("%s", node).isFalse();
        }
    }

    @Test
    void aGroupInALineOfRatisGivesTheShard() {
        String member = "n1.d2d313146fa15646@" + RaftGroupId.valueOf(ORDERS.groupId());
        LoggingEvent onItsThread = event(SENDER, Level.WARN, null, "failed");
        onItsThread.setThreadName(member + "-StateMachineUpdater");
        assertThat(List.of(
                        event(SENDER, Level.WARN, null, "{}: failed", member),
                        onItsThread,
                        event(OURS, Level.WARN, null, "[{}] cannot step down", ORDERS.groupId())))
                .map(layout::doLayout)
                .allMatch(line -> line.contains("\"shard\":\"orders\""));
        assertThat(List.of(
                        event(SENDER, Level.WARN, null, "{}: failed", RaftGroupId.randomId()),
                        event(OURS, Level.WARN, null, "cannot read {}", member)))
                .map(layout::doLayout)
                .noneMatch(line -> line.contains("\"shard\""));
    }

    @Test
    void quotedTextCannotForgeALine() throws IOException {
        LoggingEvent event = event(OURS, Level.WARN, new IOException(FORGERY), "cannot read {}", FORGERY);
        String json = layout.doLayout(event);
        assertThat(json.split("\\R")).hasSize(1);
        assertThat(Json.MAPPER.readTree(json).path("message").asString()).endsWith(FORGERY);
        assertThat(LogSetup.text(context, "%ex").doLayout(event).split("\\R"))
                .filteredOn(line -> !line.startsWith("  "))
                .hasSize(1);
    }

    @Test
    void noLevelSilencesTheAuditLogOrShowsTheDetailsOfLibraries() {
        ProcessLog log = new ProcessLog(context);
        for (LogLevel level : LogLevel.values()) {
            log.setLevel(level);
            assertThat(log.level()).isEqualTo(level);
            assertThat(context.getLogger(LogSetup.AUDIT).isInfoEnabled()).isTrue();
            assertThat(context.getLogger(SENDER).isInfoEnabled()).isFalse();
        }
    }
}
