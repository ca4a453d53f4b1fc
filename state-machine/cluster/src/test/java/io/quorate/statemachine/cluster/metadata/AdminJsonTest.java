package io.quorate.statemachine.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class AdminJsonTest {
    record Sample(
            ShardId shard,
            long count,
            List<String> names,
            Optional<Long> limit,
            @AdminJson.OrNull Optional<NodeId> leader,
            @AdminJson.OrEmpty String note,
            @AdminJson.IfSet boolean dry,
            @AdminJson.IfSet String why,
            @AdminJson.IfSet List<Long> told) {
        public boolean isLarge() {
            return count > 9;
        }
    }

    record Flat(
            boolean found,
            @JsonUnwrapped Consensus engine,
            @JsonUnwrapped Sample sample,
            Optional<String> last) {}

    private static JsonNode json(String text) throws IOException {
        return Json.MAPPER.readTree(text.replace('\'', '"'));
    }

    private static String rewritten(String text, Class<?> type) throws IOException {
        return AdminJson.write(AdminJson.read(json(text), type)).toString().replace('"', '\'');
    }

    @Test
    void absentFieldsHaveDefaultsAndUnknownOnesAreIgnored() throws IOException {
        assertThat(rewritten("{'shard':'a','later':{'x':1},'limit':null}", Sample.class))
                .isEqualTo("{'shard':'a','count':0,'names':[],'leader':null,'note':''}");
        assertThat(rewritten("{'x':1}", AdminOperation.Empty.class)).isEqualTo("{}");
    }

    @Test
    void unwrappedValuesShareTheirParentsObject() throws IOException {
        String inner =
                "'consensus':'paxos','shard':'a','count':1,'names':['n'],'limit':0,'leader':'n1','note':'x','dry':true,'why':'y','told':[1]";
        assertThat(rewritten("{'last':'','found':true," + inner + "}", Flat.class))
                .isEqualTo("{'found':true," + inner + ",'last':''}");
        assertThat(AdminJson.read(json("{'shard':'a'}"), Flat.class).engine()).isEqualTo(Consensus.RAFT);
    }

    @Test
    void aBadFieldIsNamed() {
        Map.of(
                        "{}",
                        "field 'shard' is missing or no text",
                        "{'shard':7}",
                        "field 'shard' is missing or no text",
                        "{'shard':'a b'}",
                        "a b",
                        "{'shard':'a','limit':'x'}",
                        "field 'limit' is missing or no number",
                        "{'shard':'a','names':3}",
                        "field 'names' is missing or no list",
                        "{'shard':'a','names':[null]}",
                        "field 'names'",
                        "[]",
                        "a JSON object is expected")
                .forEach((text, message) -> assertThatThrownBy(() -> rewritten(text, Sample.class))
                        .hasMessageContaining(message)
                        .isInstanceOfSatisfying(
                                AdminException.class, e -> assertThat(e.error()).isEqualTo("INVALID")));
    }
}
