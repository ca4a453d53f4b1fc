package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
@Timeout(120)
class OrderedWriterTest {
    @Test
    void appendsThatAreMadeMeanwhileShareTheNextGroup() {
        try (TestCluster cluster = TestCluster.of(1);
                QuorateClient client = cluster.client()) {
            OrderedWriter writer = client.orderedWriter(TestCluster.ORDERS);
            TestShard shard = cluster.shards.get(0);
            assertThat(writer.append(Bytes.utf8("opening")).join()).isInstanceOf(Committed.class);
            shard.mode(TestShard.Mode.HOLD);
            writer.append(Bytes.utf8("held"));
            await().until(() -> shard.held() == 1);
            int groups = shard.groups();

            List<Bytes> commands =
                    IntStream.range(0, 100).mapToObj(i -> Bytes.utf8("c" + i)).toList();
            List<CompletableFuture<AppendOutcome>> outcomes =
                    commands.stream().map(writer::append).toList();
            client.shard(TestCluster.ORDERS).queryAndWait(Bytes.utf8("lets the client's thread catch up"));
            assertThat(shard.held()).isEqualTo(1);
            shard.mode(TestShard.Mode.SERVE);

            assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Committed);
            assertThat(shard.groups()).isEqualTo(groups + 1);
            assertThat(cluster.log.applied().subList(2, 102)).isEqualTo(commands);
        }
    }

    @Test
    void anAppendThatTheClientItselfRefusesStopsTheWriter() {
        try (TestCluster cluster = TestCluster.of(1);
                QuorateClient client = cluster.client()) {
            OrderedWriter writer = client.orderedWriter(TestCluster.ORDERS);
            CompletableFuture<AppendOutcome> before = writer.append(Bytes.utf8("before"));
            assertThat(writer.append(Bytes.wrap(new byte[LogRecord.MAX_BYTES])).join())
                    .isInstanceOf(Rejected.class);
            assertThat(writer.append(Bytes.utf8("after")).join()).isInstanceOf(Rejected.class);
            assertThat(before.join()).isInstanceOf(Committed.class);
            assertThat(cluster.log.applied()).containsExactly(Bytes.utf8("before"));
        }
    }
}
