package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.tables.RefusalsTest.Add;
import io.quorate.tests.tables.RefusalsTest.Step;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class HandlerFailureMetricTest {
    @Test
    void aNodeCountsAHandlersExceptionButNotItsRefusal(@TempDir Path directory) throws Exception {
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        ShardId shard = new ShardId("shelf");
        try (QuorateNode node = QuorateNode.builder("n1", address, directory)
                .application(() -> new TableApplication(RefusalsTest.SCHEMA))
                .bootstrap(List.of(address))
                .initialShard("shelf", "shelf")
                .start()) {
            node.awaitFormed(Duration.ofMinutes(1));
            TableClient client =
                    TableClient.of(RefusalsTest.SCHEMA, node.client().shard(shard));
            assertThatThrownBy(() -> client.call(new Add("tea", Step.FAIL))).isInstanceOf(Refusal.class);
            assertThatThrownBy(() -> client.call(new Add("tea", Step.REFUSE))).isInstanceOf(Refusal.class);
            client.callAsync(new Add("tea", Step.NOTHING)).join();

            var gauges = node.host()
                    .orElseThrow()
                    .find(shard)
                    .orElseThrow()
                    .metrics()
                    .getGauges((name, gauge) -> name.contains("handler.failures.total"));
            assertThat(gauges.values())
                    .singleElement()
                    .satisfies(gauge -> assertThat(gauge.getValue()).isEqualTo(1L));
        }
    }
}
