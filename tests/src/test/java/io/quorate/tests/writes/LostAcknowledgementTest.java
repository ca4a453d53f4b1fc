package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The connection breaks between a follower's fsync and its answer, and no further entry follows. Found with two voters, of which one handed
 * over as it stopped: the other one led from then on, and never committed the first entry of its term.
 */
@Tag("integration")
@RaftOnly("drops Ratis' messages")
class LostAcknowledgementTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final AtomicInteger toLose = new AtomicInteger();

    private final class Breaker implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            ServerCall<Q, A> breaking = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(A message) {
                    boolean acknowledges =
                            message instanceof AppendEntriesReplyProto reply && reply.getMatchIndex() >= 0;
                    if (acknowledges && toLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                        close(Status.UNAVAILABLE, new Metadata());
                    } else {
                        super.sendMessage(message);
                    }
                }
            };
            return next.startCall(breaking, headers);
        }
    }

    @Test
    void theLastEntryIsSentAgainUntilItIsAcknowledged() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            cluster.intercept("n1", new Breaker());
            cluster.intercept("n2", new Breaker());
            toLose.set(1); // of the first entry of the term
            ShardDescriptor shard = cluster.found(2, "s1", Ledger.NAME);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
            StripedCluster.patiently("the leader takes appends")
                    .until(
                            () -> cluster.leader(shard)
                                    .append(record, WriteConcern.MAJORITY, PATIENCE)
                                    .join(),
                            Committed.class::isInstance);
            assertThat(toLose).hasValue(0);

            toLose.set(2);
            assertThat(cluster.leader(shard)
                            .append(record, WriteConcern.MAJORITY, PATIENCE)
                            .join())
                    .isInstanceOf(Committed.class);
            assertThat(toLose).hasValue(0);
        }
    }

    @Test
    void anIdleShardIsHandedToAFollowerWhoseLastAcknowledgementWasLost() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            cluster.intercept("n3", new Breaker());
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            handOver(cluster, shard, "n1");
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));

            toLose.set(Integer.MAX_VALUE);
            Committed last = (Committed) StripedCluster.patiently("the leader takes appends")
                    .until(
                            () -> cluster.leader(shard)
                                    .append(record, WriteConcern.MAJORITY, PATIENCE)
                                    .join(),
                            Committed.class::isInstance);
            StripedCluster.patiently("n3 applies the entry")
                    .until(() -> cluster.shard("n3", shard).status().applied().equals(last.lsn()));
            toLose.set(0);

            handOver(cluster, shard, "n3");
        }
    }

    private static void handOver(InProcessCluster cluster, ShardDescriptor shard, String node) {
        StripedCluster.patiently(node + " leads")
                .ignoreException(CompletionException.class)
                .untilAsserted(() -> {
                    cluster.leader(shard)
                            .membership()
                            .transferLeadership(cluster.peer(node).id(), PATIENCE)
                            .join();
                    assertThat(cluster.leaderNow(shard)).contains(node);
                });
    }
}
