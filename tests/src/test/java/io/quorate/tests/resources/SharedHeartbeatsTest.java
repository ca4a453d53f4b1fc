package io.quorate.tests.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.PeerGate;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards with nothing to say are kept from elections by one message from node to node, and not by one for each of them. */
@Tag("integration")
@RaftOnly("counts Ratis' heartbeats")
class SharedHeartbeatsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SHARDS = 8;

    @TempDir
    Path directory;

    /** Counts the heartbeats that come to all nodes, and refuses shared ones as a node does that was built before there were any. */
    private static final class Heartbeats implements ServerInterceptor {
        private final AtomicInteger own = new AtomicInteger();
        private final AtomicInteger shared = new AtomicInteger();
        private final boolean old;
        private final PeerGate gate = new PeerGate();
        private volatile boolean dropped;

        Heartbeats(boolean old) {
            this.old = old;
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getFullMethodName().equals("quorate.Peer/Heartbeat")) {
                shared.incrementAndGet();
                if (old) {
                    call.close(Status.UNIMPLEMENTED, new Metadata());
                    return new ServerCall.Listener<>() {};
                }
            }
            return new SimpleForwardingServerCallListener<>(gate.interceptCall(call, headers, next)) {
                @Override
                public void onMessage(Q message) {
                    if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() == 0) {
                        own.incrementAndGet();
                        if (dropped) {
                            call.request(1);
                            return;
                        }
                    }
                    super.onMessage(message);
                }
            };
        }

        /** Drops heartbeats of both kinds, or no longer. Requests for votes still arrive. */
        void drop(boolean now) {
            dropped = now;
            gate.silence(now);
        }

        /** Of Ratis' own within twice the longest election timeout, in which each shard and follower would be sent four at least. */
        int ownInAWhile() throws InterruptedException {
            int before = own.get();
            Thread.sleep(4_000);
            return own.get() - before;
        }
    }

    private static void appendToAll(InProcessCluster cluster, List<ShardDescriptor> shards) {
        for (ShardDescriptor shard : shards) {
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
            assertThat(Replicas.leader(cluster, shard)
                            .append(record, WriteConcern.ALL, PATIENCE)
                            .join())
                    .isInstanceOf(Committed.class);
        }
    }

    private List<ShardDescriptor> start(InProcessCluster cluster, Heartbeats heartbeats) {
        List.of("n1", "n2", "n3").forEach(node -> cluster.intercept(node, heartbeats));
        List<ShardDescriptor> shards = new ArrayList<>();
        shards.add(cluster.found(3, "s0", Ledger.NAME));
        for (int i = 1; i < SHARDS; i++) {
            shards.add(
                    cluster.openEverywhere("s" + i, Ledger.NAME, shards.get(0).peers()));
        }
        appendToAll(cluster, shards);
        return shards;
    }

    private InProcessCluster cluster() {
        return new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity());
    }

    @Test
    void quietShardsShareTheirHeartbeats() throws InterruptedException {
        Heartbeats heartbeats = new Heartbeats(false);
        try (InProcessCluster cluster = cluster()) {
            List<ShardDescriptor> shards = start(cluster, heartbeats);
            Awaitility.await("next to none for each shard, and no unary one, because the control streams carry them")
                    .atMost(PATIENCE)
                    .until(() -> {
                        int unary = heartbeats.shared.get();
                        return heartbeats.ownInAWhile() <= SHARDS / 2 && heartbeats.shared.get() == unary;
                    });
            assertThat(heartbeats.shared).hasPositiveValue();
            appendToAll(cluster, shards);

            assertThatASlowLeaderStaysOnlyWhileItsFollowersAreSlowToo(cluster, shards.get(0), heartbeats);
        }
    }

    private static Future<?> makeWait(InProcessCluster cluster, String node, long waitMillis) {
        ThreadOwner threads = cluster.host(node).shards().executors().threads();
        return threads.timer("shortage", ThreadOwner.Stop.INTERRUPT)
                .scheduleAtFixedRate(() -> threads.cpu().record(waitMillis), 0, 20, TimeUnit.MILLISECONDS);
    }

    /** The followers' own shortage would not outlast the silence, so they must have learned of the leader's. */
    private static void assertThatASlowLeaderStaysOnlyWhileItsFollowersAreSlowToo(
            InProcessCluster cluster, ShardDescriptor shard, Heartbeats heartbeats) throws InterruptedException {
        String leader = cluster.awaitLeader(shard);
        long term = cluster.shard(leader, shard).status().epoch();
        List<Future<?>> ofFollowers = Stream.of("n1", "n2", "n3")
                .filter(node -> !node.equals(leader))
                .<Future<?>>map(node -> makeWait(cluster, node, 50))
                .toList();
        makeWait(cluster, leader, 60_000);
        heartbeats.ownInAWhile(); // The followers draw their next timeouts meanwhile.

        heartbeats.drop(true);
        heartbeats.ownInAWhile();
        heartbeats.drop(false);

        appendToAll(cluster, List.of(shard));
        assertThat(cluster.leader(shard).status().epoch()).isEqualTo(term);

        ofFollowers.forEach(shortage -> shortage.cancel(false));
        Awaitility.await("followers with spare CPU replace the leader, although they hear it")
                .atMost(PATIENCE)
                .until(() -> !cluster.awaitLeader(shard).equals(leader));
        appendToAll(cluster, List.of(shard));
    }

    @Test
    void aNodeThatKnowsNoSharedOnesIsSentOneForEachShard() throws InterruptedException {
        Heartbeats heartbeats = new Heartbeats(true);
        try (InProcessCluster cluster = cluster()) {
            List<ShardDescriptor> shards = start(cluster, heartbeats);
            assertThat(heartbeats.ownInAWhile()).isGreaterThan(SHARDS);
            assertThat(heartbeats.shared).hasPositiveValue();
            appendToAll(cluster, shards);
        }
    }
}
