package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.arbiter.ArbiterProtocol;
import io.quorate.failover.backup.PlaceOps;
import io.quorate.failover.backup.ScheduleOps;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.operations.rejoin.RejoinModule;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.server.support.SupportOps;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.admin.CallReport;
import io.quorate.statemachine.cluster.admin.RequestReport;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.OutcomeOps;
import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Pins the JSON of the admin operations. Each line of {@code admin-wire.txt} was sent between nodes and commands that built their JSON
 * by hand, as releases 0.1 and 0.2 do; fields that only address a call, or that no handler reads, are left out. Add lines, but change none.
 */
class AdminWireTest {
    private static final List<Class<?>> DECLARING = List.of(
            NodeOps.class,
            ShardOps.class,
            MemberOps.class,
            SkipOps.class,
            OutcomeOps.class,
            RepairOps.class,
            LossOps.class,
            ScrubOps.class,
            NoteBoard.class,
            LogOps.class,
            BackupOps.class,
            ScheduleOps.class,
            PlaceOps.class,
            HandOverOps.class,
            PendingOps.class,
            ExportOps.class,
            RequestReport.class,
            CallReport.class,
            RecoveryProtocol.class,
            SalvageOperations.class,
            ProtectionLapses.class,
            LineageOperations.class,
            RejoinModule.class,
            FailoverModule.class,
            OperationOps.class,
            ArbiterProtocol.class,
            ArbiterCalls.class,
            PolicyCalls.class,
            SupportOps.class);

    private record Message(String name, ObjectNode json) {}

    private final Map<String, Class<?>> types = new TreeMap<>();
    private final List<Message> pinned = new ArrayList<>();

    @BeforeEach
    void read() throws IOException, IllegalAccessException {
        for (Class<?> holder : DECLARING) {
            for (Field field : holder.getFields()) {
                if (field.get(null) instanceof AdminOperation<?, ?> operation) {
                    assertThat(types.put(operation + " request", operation.request()))
                            .as("another declaration of %s", operation)
                            .isNull();
                    if (operation.reply() != Bytes.class) {
                        types.put(operation + " reply", operation.reply());
                    }
                }
            }
        }
        ObjectMapper mapper = Json.MAPPER;
        for (String line : Files.readAllLines(Path.of("src/test/resources/admin-wire.txt"))) {
            int at = line.indexOf(" {");
            pinned.add(new Message(line.substring(0, at), (ObjectNode) mapper.readTree(line.substring(at))));
        }
    }

    @Test
    void everyRequestAndReplyIsPinned() {
        Set<String> missing = new TreeSet<>(types.keySet());
        pinned.forEach(message -> missing.remove(message.name()));
        assertThat(missing).isEmpty();
    }

    @Test
    void recordsWriteThePinnedJsonAndIgnoreUnknownFields() {
        SoftAssertions.assertSoftly(softly -> pinned.forEach(message -> {
            Object record = AdminJson.read(message.json().deepCopy().put("addedLater", 1), types.get(message.name()));
            softly.assertThat(withSortedSets(AdminJson.asReceived(record)))
                    .as(message.name())
                    .isEqualTo(withSortedSets(message.json()));
        }));
    }

    @Test
    void aMissingOrMistypedFieldIsReadOrRefusedInPlainWords() throws IOException {
        JsonNode wrong = Json.MAPPER.readTree("[null, -1, true, \"?\", [7], {}]");
        for (Message message : pinned) {
            for (Map.Entry<String, JsonNode> field : message.json().properties()) {
                assertReadOrInvalid(message.name(), message.json().deepCopy().without(field.getKey()));
                wrong.forEach(value -> assertReadOrInvalid(
                        message.name(), message.json().deepCopy().set(field.getKey(), value)));
            }
        }
    }

    private void assertReadOrInvalid(String name, JsonNode json) {
        try {
            AdminJson.read(json, types.get(name));
        } catch (AdminException e) {
            assertThat(e.error() + ": " + e.getMessage())
                    .as("%s %s", name, json)
                    .startsWith("INVALID: ")
                    .doesNotContain("Cannot ", "java.", "jackson", "object is expected");
        }
    }

    /** These arrays come from hash sets, whose order differs between processes. */
    private static Object withSortedSets(JsonNode json) {
        for (String field : List.of("voters", "previousVoters", "removed")) {
            for (JsonNode set : json.findValues(field)) {
                if (set instanceof ArrayNode array) {
                    List<JsonNode> sorted = StreamSupport.stream(array.spliterator(), false)
                            .sorted(Comparator.comparing(JsonNode::asString))
                            .toList();
                    array.removeAll().addAll(sorted);
                }
            }
        }
        return json;
    }
}
