package io.quorate.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class FailoverComparisonTest {
    @Test
    void eachEngineIsComparedWithTheOneThatWasMeasuredFirst() {
        Map<String, FailoverReport> reports = new LinkedHashMap<>();
        reports.put("raft", new FailoverReport(Disturbance.KILL, List.of(100.0, 200.0, 900.0), 10, 0));
        reports.put("paxos", new FailoverReport(Disturbance.KILL, List.of(50.0), 10, 0));
        FailoverComparison comparison = new FailoverComparison(reports);

        assertThat(comparison.text()).startsWith("raft: kill").endsWith("paxos has 0.25 times the median gap of raft");
        JsonNode json = Json.MAPPER.valueToTree(comparison);
        assertThat(json.path("p50Ratios")).hasToString("{\"paxos\":0.25}");
        assertThat(json.at("/engines/raft/p50Millis").asDouble()).isEqualTo(200);
    }
}
