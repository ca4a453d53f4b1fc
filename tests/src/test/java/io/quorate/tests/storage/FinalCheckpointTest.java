package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After an orderly stop or a halt, the next build is given no entry that the last one has applied. */
@Tag("integration")
public class FinalCheckpointTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final CountingBuild counting = new CountingBuild(1, true, false);
    private volatile boolean fixed;

    private InProcessCluster cluster() {
        Supplier<Application> ledger = () -> new Ledger(entry -> {
            if (!fixed && entry.payload().utf8().equals("poison")) {
                throw new IllegalArgumentException("planted");
            }
            applied.add(entry.payload().utf8());
        });
        return new InProcessCluster(directory, List.of(ledger, () -> counting), UnaryOperator.identity());
    }

    private static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    private static Lsn append(InProcessCluster cluster, ShardDescriptor shard, String text) {
        return ((Committed)
                        cluster.onLeader(shard, leader -> leader.append(record(text), WriteConcern.MAJORITY, TIMEOUT)))
                .lsn();
    }

    private static String read(InProcessCluster cluster, ShardDescriptor shard, Bytes query) {
        return cluster.onLeader(shard, leader -> leader.query(query, ReadConsistency.LINEARIZABLE, TIMEOUT))
                .value()
                .utf8();
    }

    @Test
    void noMemberAppliesAnEntryAgainAfterAnOrderlyStop() {
        try (InProcessCluster cluster = cluster()) {
            List<Peer> members = cluster.startAll(3);
            ShardDescriptor keys = cluster.openEverywhere("keys", Ledger.NAME, members);
            ShardDescriptor own = cluster.openEverywhere("own", CountingBuild.NAME, members);
            Lsn order = append(cluster, keys, "order");
            LogVersions versions = new LogVersions(VersionSupport.EMBEDDING, 1);
            await().atMost(TIMEOUT)
                    .until(() -> cluster.onLeader(own, leader -> leader.raiseVersions(versions, TIMEOUT))
                            instanceof Committed);
            append(cluster, own, "one");
            await().atMost(TIMEOUT)
                    .until(() -> applied.size() == 3
                            && counting.calls.stream().filter("apply"::equals).count() == 3);

            List<String> nodes = cluster.runningNodes();
            nodes.forEach(cluster::stopInOrder);
            applied.clear();
            counting.calls.clear();
            nodes.forEach(cluster::start);

            assertThat(read(cluster, keys, Ledger.key(order))).isEqualTo("order");
            assertThat(read(cluster, own, Bytes.EMPTY)).isEqualTo("1");
            assertThat(append(cluster, keys, "later")).isGreaterThan(order);
            Replicas.assertEqualState(cluster, keys);
            assertThat(applied).containsOnly("later");
            assertThat(counting.calls).doesNotContain("apply");
        }
    }

    @Test
    void theFixOfAHaltedEntryIsGivenNoEarlierOneEvenAfterACrash() {
        try (InProcessCluster cluster = cluster()) {
            ShardDescriptor shard = cluster.found(1, "keys", Ledger.NAME);
            Lsn order = append(cluster, shard, "order");
            ManagedShard replica = cluster.leader(shard);
            replica.append(record("poison"), WriteConcern.MAJORITY, Duration.ofSeconds(1));
            await().atMost(TIMEOUT).until(() -> replica.status().health().isPresent());

            cluster.stop("n1");
            applied.clear();
            fixed = true;
            cluster.start("n1");

            assertThat(read(cluster, shard, Ledger.key(order))).isEqualTo("order");
            assertThat(applied).containsExactly("poison");
        }
    }
}
