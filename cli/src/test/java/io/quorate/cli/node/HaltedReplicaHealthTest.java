package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.failover.Failover;
import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthEvent;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class HaltedReplicaHealthTest {
    private static final ShardId SHARD = new ShardId("orders");

    @Test
    void anEmbedderHearsThatItsApplicationHaltedAReplica(@TempDir Path directory) throws IOException {
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        Duration brief = Duration.ofMillis(200);
        Duration ample = Duration.ofMinutes(1);
        List<HealthEvent> events = new CopyOnWriteArrayList<>();
        try (QuorateNode node = QuorateNode.lan("n1", address, directory, Throwing::new);
                Failover failover = Failover.start(node, new HealthSettings(brief, ample, brief, brief, ample, ample));
                ClusterAdmin admin = ClusterAdmin.of(address)) {
            failover.addListener(events::add);
            admin.init(1);
            admin.typed().createShard(SHARD, "throwing", List.of(), 1);
            ManagedShard replica =
                    node.host().orElseThrow().shards().find(SHARD).orElseThrow();

            await().atMost(ample).untilAsserted(() -> {
                replica.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x")), WriteConcern.MAJORITY, brief);
                assertThat(events).anySatisfy(event -> {
                    assertThat(event.shard()).contains(SHARD);
                    assertThat(event.now().state()).isEqualTo(Health.FAILED);
                    assertThat(event.now().cause()).isEqualTo(HealthCause.HALTED);
                    assertThat(event.now().reason()).contains("cannot apply");
                });
            });
            assertThat(failover.report().stateOf(node.identity().peer())).isEqualTo(Health.HEALTHY);
        }
    }

    private static final class Throwing implements Application {
        @Override
        public String name() {
            return "throwing";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return query;
        }
    }
}
