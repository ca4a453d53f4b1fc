package io.quorate.tests.contract;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReplicatedLog;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Logs of one engine on real nodes, for the contract suite: one shared shard on three nodes, and others on some of them. */
final class RaftLogs implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final InProcessCluster cluster;
    private final ShardDescriptor shared;
    private int others;

    RaftLogs(Path directory, Consensus engine) {
        cluster = new InProcessCluster(directory, List.of(Ledger::new), RaftLogs::slowToGiveUp).using(engine);
        shared = bootstrap("s1", cluster.startAll(3));
    }

    /** A leader goes on leading for seconds when it hears of nobody: longer than it takes to remove the others. */
    private static NodeConfig slowToGiveUp(NodeConfig config) {
        return config.withRaft(config.raft().withElectionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(5)));
    }

    private ShardDescriptor bootstrap(String name, List<Peer> members) {
        return cluster.openEverywhere(name, Ledger.NAME, members);
    }

    List<ReplicatedLog> replicas() {
        return cluster.runningNodes().stream()
                .map(node -> (ReplicatedLog) cluster.shard(node, shared))
                .toList();
    }

    ReplicatedLog leader() {
        return cluster.leader(shared);
    }

    ReplicatedLog alone() {
        return cluster.leader(bootstrap("alone-" + ++others, List.of(cluster.peer("n1"))));
    }

    ReplicatedLog reopened(ReplicatedLog alone) {
        try {
            cluster.host("n1").reopen(alone.descriptor().shard());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cluster.leader(alone.descriptor());
    }

    Peer newcomer(ReplicatedLog alone) {
        cluster.open("n2", alone.descriptor());
        return cluster.peer("n2");
    }

    ReplicatedLog leaderOfNobody() {
        ShardDescriptor shard = bootstrap("lost-" + ++others, shared.peers());
        ReplicatedLog leader = cluster.leader(shard);
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("before they went"));
        if (!(new LeaderEpoch(leader).join(leader.append(record, WriteConcern.ALL, PATIENCE)) instanceof Committed)) {
            throw new IllegalStateException("the shard does not serve");
        }
        String self = leader.status().self().node().value();
        for (String node : cluster.runningNodes()) {
            if (!node.equals(self)) {
                try {
                    cluster.host(node).remove(shard.shard());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return leader;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
