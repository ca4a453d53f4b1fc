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
import java.util.stream.Stream;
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

    @Test
    void aClosedWriterFinishesItsAppendsAndThenGivesItsSessionBack() {
        try (TestCluster cluster = TestCluster.of(1);
                QuorateClient client = cluster.client()) {
            OrderedWriter writer = client.orderedWriter(TestCluster.ORDERS);
            List<CompletableFuture<AppendOutcome>> outcomes =
                    Stream.of("a", "b").map(Bytes::utf8).map(writer::append).toList();
            writer.close();

            assertThat(writer.append(Bytes.utf8("late")).join()).isInstanceOf(Rejected.class);
            assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Committed);
            await().until(() -> cluster.log.openSessions() == 0);
            assertThat(cluster.log.applied()).containsExactly(Bytes.utf8("a"), Bytes.utf8("b"));
        }
    }

    @Test
    void anUnusedWriterGivesItsSessionBackAndGoesOnUnlessItHasFailed() {
        try (TestCluster cluster = TestCluster.of(1);
                QuorateClient client = cluster.client()) {
            OrderedWriter sound = client.orderedWriter(TestCluster.ORDERS);
            OrderedWriter failed = client.orderedWriter(TestCluster.ORDERS);
            assertThat(sound.append(Bytes.utf8("a")).join()).isInstanceOf(Committed.class);
            assertThat(failed.append(Bytes.utf8("b")).join()).isInstanceOf(Committed.class);
            // The client has room for this one, but the node does not take it.
            assertThat(failed.append(Bytes.wrap(new byte[5 << 20])).join()).isInstanceOf(Rejected.class);
            await().until(() -> cluster.log.openSessions() == 0);

            assertThat(failed.append(Bytes.utf8("after a gap")).join()).isInstanceOf(Rejected.class);
            assertThat(sound.append(Bytes.utf8("c")).join()).isInstanceOf(Committed.class);
            assertThat(cluster.log.applied()).containsExactly(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c"));
        }
    }
}
