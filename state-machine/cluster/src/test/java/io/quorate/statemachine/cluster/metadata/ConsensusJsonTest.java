package io.quorate.statemachine.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Pins the stored bytes of a shard's record. They are compared when it is changed, so they must be written exactly as they were read. */
class ConsensusJsonTest {
    private static final String RECORD = """
            {"state":"ACTIVE","done":["n1"],"descriptor":{"cluster":"00d8e2d3-f8e3-3fab-b3d3-b501209f1ad4",\
            "shard":"orders","generation":1,"application":"kv","applyVersion":1,"standby":false,\
            "peers":[{"id":"n1.b830728f4789fdb3","address":"127.0.0.1:7431","role":"VOTER"}]%s}}""";

    private static ShardRecord read(String stored) throws IOException {
        return AdminJson.read(Json.parse(stored), ShardRecord.class);
    }

    private static void assertStoredAs(String fields, Consensus consensus) throws IOException {
        String stored = RECORD.formatted(fields);
        ShardRecord record = read(stored);
        assertThat(record.descriptor().consensus()).isEqualTo(consensus);
        assertThat(AdminJson.<ObjectNode>write(record)).hasToString(stored);
        assertThat(AdminJson.<ObjectNode>write(
                        record.withMembers(record.descriptor().peers())))
                .hasToString(stored);
    }

    @Test
    void aRaftShardIsStoredAsTheFirstReleaseStoredIt() throws IOException {
        assertStoredAs("", Consensus.RAFT);
    }

    @Test
    void anotherEngineIsStoredWithItsOptions() throws IOException {
        assertStoredAs(",\"consensus\":\"paxos\"", Consensus.of("paxos"));
        assertStoredAs(
                ",\"consensus\":\"paxos\",\"consensusOptions\":{\"coding\":\"2\"}",
                Consensus.of("paxos").with(Consensus.CODING, "2"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"consensus\":7 | field 'consensus'",
                "\"consensus\":null | field 'consensus'",
                "\"consensus\":\"../x\" | consensus engine '../x'",
                "\"consensus\":\"paxos\",\"consensusOptions\":[] | is not an object",
                "\"consensus\":\"paxos\",\"consensusOptions\":{\"coding\":2} | field 'coding'",
                "\"consensusOptions\":{\"coding\":\"2\"} | takes no options",
            })
    void anUnreadableEngineIsRefusedAndNeverTakenForRaft(String fields, String message) {
        assertThatThrownBy(() -> read(RECORD.formatted("," + fields)))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining(message);
    }
}
