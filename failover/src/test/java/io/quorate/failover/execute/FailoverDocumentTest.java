package io.quorate.failover.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.plan.ClusterInventory;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverAction.Purpose;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailoverDocumentTest {
    @Test
    void backupsAndOperationsKnowTheSameDefaultPolicy() {
        assertThat(FailoverJson.valueOf(StoredPolicy.DEFAULT)).isEqualTo(FailoverPolicy.DEFAULT);
    }
    /** Version 1 as clusters have stored it. Never change it. */
    private static final String STORED = """
            {"version":1,"policy":{"enabled":true,"paused":false,"replaceAfterMillis":90000,"maxFailed":2,"balanceLeaders":true,\
            "preferredZones":["east"],"spares":["n4"],"maintenance":["n2"]},"leaderMoves":3,"otherChanges":1,"lastId":5,\
            "open":[{"id":5,"planner":"n1","beganMillis":1000,"endedMillis":2000,"outcome":"WITHDRAWN","detail":"n4 failed",\
            "kind":"REPLACE","peer":"n3.0000000000000003","shard":"orders","generation":2,\
            "members":[{"id":"n3.0000000000000003","address":"c:7001","role":"VOTER"}],\
            "target":{"id":"n4.0000000000000004","address":"d:7001","role":"VOTER"},"reason":"n3 failed",\
            "candidates":[{"node":"n4","eligible":true,"note":"spare"}]}],\
            "stale":{"n3.0000000000000003":["orders"]},"rebuilding":{"n3.0000000000000003":"spare"}}""";

    private static final ShardId ORDERS = new ShardId("orders");

    private static FailoverDocument read(String text) throws IOException {
        return FailoverDocument.read(Json.MAPPER.readTree(text));
    }

    @Test
    void theFirstVersionIsReadAndWrittenUnchanged() throws IOException {
        FailoverDocument document = read(STORED);

        assertThat(document.policy().replaceAfter()).hasSeconds(90);
        assertThat(document.policy().spares()).containsExactly(new NodeId("n4"));
        assertThat(document.ledger().open().get(ORDERS).action().summary()).isEqualTo("shard orders: replace n3 by n4");
        assertThat(document.write().toString()).isEqualTo(STORED);
    }

    @Test
    void aStoredPurposeCountsAndWithoutOneTheReasonDoes() throws IOException {
        String typed = STORED.replace("\"spare\"}]}", "\"spare\"}],\"purpose\":\"CONTINUAL_REBALANCE\"}");

        assertThat(purposeIn(typed)).isEqualTo(Purpose.CONTINUAL_REBALANCE);
        assertThat(read(typed).write().toString()).isEqualTo(typed);
        assertThat(purposeIn(STORED)).isEqualTo(Purpose.FAILOVER);
        assertThat(purposeIn(STORED.replace("n3 failed", "a rebalance was requested, and n3 holds more than n4")))
                .isEqualTo(Purpose.REQUESTED_REBALANCE);
        assertThat(purposeIn(STORED.replace("n3 failed", "a rebalance is due, and n3 holds more than n4")))
                .isEqualTo(Purpose.CONTINUAL_REBALANCE);
    }

    private static Purpose purposeIn(String document) throws IOException {
        return read(document).ledger().open().get(ORDERS).action().purpose();
    }

    @Test
    void aLaterVersionIsRefused() {
        assertThatThrownBy(() -> read("{\"version\":2}"))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("version 2");
    }

    @Test
    void theHistoryIsBoundedAndMovesOfLeadersDoNotPushOutAReplacement() throws IOException {
        FailoverDecision replacement = read(STORED).ledger().open().get(ORDERS);
        FailoverAction model = replacement.action();
        FailoverAction move =
                new FailoverAction(Kind.MOVE_LEADER, model.peer(), model.shard(), model.target(), "", List.of());
        Map<String, FailoverDecision> history = new HashMap<>();

        FailoverDocument document = FailoverDocument.ABSENT.with(FailoverLedger.EMPTY.note(replacement), history);
        for (int i = 0; i < 1_000; i++) {
            document = document.with(
                    document.ledger().note(FailoverDecision.begin(move, replacement.planner(), Instant.EPOCH)),
                    history);
        }

        assertThat(history.values())
                .extracting(FailoverDecision::id)
                .hasSize(251)
                .contains(1L, 752L, 1_001L);
    }

    @Test
    void theLedgerForgetsRemovedNodesAndEarlierGenerations() throws IOException {
        ClusterInventory recreated = new ClusterInventory(
                List.of(), List.of(new ClusterInventory.ActiveShard(ORDERS, new Generation(3), false, List.of())));

        assertThat(read(STORED).ledger().prune(recreated, Instant.EPOCH).ledger())
                .isEqualTo(new FailoverLedger(5, Map.of(), Map.of(), Map.of()));
    }
}
