package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.shard.lifecycle.PreloadTable;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.MadeUpLog;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that make a state by themselves, and found a shard on it. */
@Tag("integration")
class PreloadTest {
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    private final AtomicLong reserve = new AtomicLong();
    private InProcessCluster cluster;

    @BeforeEach
    void open() {
        cluster =
                new InProcessCluster(directory, List.of(Ledger::new), config -> config.withDiskReserve(reserve.get()));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ShardDescriptor startAll(String... nodes) {
        List<Peer> members = Stream.of(nodes).map(cluster::define).toList();
        Stream.of(nodes).forEach(cluster::start);
        return new ShardDescriptor(cluster.id(), SHARD, Generation.FIRST, Ledger.NAME, 1, true, members, Consensus.RAFT)
                .withConsensus(Partition.engine());
    }

    private Optional<ShipAnswer> send(String node, LogRecord record) {
        return cluster.host(node).shards().preloads().take(new ShipRequest(SHARD, 0, Lsn.ZERO, record));
    }

    private Optional<String> seal(String node, ShardDescriptor shard, LogRecord... records) throws IOException {
        cluster.host(node).preload(shard);
        for (LogRecord record : records) {
            assertThat(send(node, record).orElseThrow().refusal()).isEmpty();
        }
        return Optional.of(cluster.host(node).shards().preloads().seal(shard));
    }

    private RatisShardHost restart(String node) {
        cluster.stop(node);
        return cluster.start(node);
    }

    @Test
    void whoHasSealedAnotherStateFoundsNothingAndIsSentTheLeaders() throws IOException {
        ShardDescriptor shard = startAll("n1", "n2", "n3");
        Optional<String> chosen = seal("n1", shard, MadeUpLog.shipped(1, 20));
        assertThat(seal("n2", shard, MadeUpLog.shipped(1, 7))).isNotEqualTo(chosen);
        assertThat(seal("n2", shard, MadeUpLog.shipped(5, 20)))
                .as("however it came")
                .isEqualTo(chosen);
        RatisShardHost odd = cluster.host("n3");
        assertThatThrownBy(() -> odd.found(shard, chosen)).hasMessageEndingWith("has none");
        Optional<String> further = seal("n3", shard, MadeUpLog.shipped(1, 21));
        assertThatThrownBy(() -> odd.found(shard, chosen)).hasMessageEndingWith("has " + further.orElseThrow());
        assertThatThrownBy(() -> odd.found(shard)).hasMessageContaining("the state that is empty");

        cluster.host("n1").found(shard, chosen);
        restart("n1"); // before any leader has written who the members are
        restart("n2").found(shard, chosen);
        cluster.awaitLeader(shard);
        odd.join(shard, chosen);

        assertThat(Replicas.assertEqualState(cluster, shard)).isEqualTo(new Lsn(20));
        Replicas.assertExactlyOnce(cluster.shard("n3", shard), MadeUpLog.upTo(20));
        assertThat(cluster.directory("n3").resolve("preloaded")).isEmptyDirectory();
        assertThatThrownBy(() -> odd.preload(shard)).hasMessageContaining("has begun here already");
    }

    @Test
    void aRestoreFromOtherDataWaitsUntilTheFirstHasStoppedSending() throws IOException {
        ShardDescriptor shard = startAll("n1");
        cluster.host("n1").preload(shard);
        PreloadTable preloads = cluster.host("n1").shards().preloads();
        long minuteNanos = Duration.ofMinutes(1).toNanos();
        long beforeSendingNanos = System.nanoTime();
        assertThat(preloads.claim(shard, "first", beforeSendingNanos - minuteNanos))
                .isTrue();
        send("n1", MadeUpLog.shipped(1, 7));

        assertThat(preloads.claim(shard, "second", beforeSendingNanos)).isFalse();
        assertThat(preloads.claim(shard, "first", beforeSendingNanos)).isTrue();
        assertThat(preloads.claim(shard, "second", beforeSendingNanos + minuteNanos))
                .isTrue();
    }

    @Test
    void whoComesLateWithTheSameStateKeepsIt() throws IOException {
        ShardDescriptor shard = startAll("n1", "n2", "n3");
        Optional<String> chosen = Optional.empty();
        for (String node : cluster.runningNodes()) {
            chosen = seal(node, shard, MadeUpLog.shipped(1, 20));
        }

        cluster.host("n3").join(shard, chosen);
        Replicas.assertExactlyOnce(cluster.shard("n3", shard), MadeUpLog.upTo(20));

        cluster.host("n1").found(shard, chosen);
        cluster.host("n2").found(shard, chosen);
        cluster.leader(shard).shipping().promote(true, Duration.ofSeconds(60)).join();
        assertThat(Replicas.assertEqualState(cluster, shard)).isEqualTo(new Lsn(21));
    }

    /** The checkpoint is in its place, and Ratis has not made anything of the group yet. */
    @Test
    @RaftOnly("blocks Ratis' group directory")
    void aFounderThatEndedBehindTheRenameGoesOnWithItsState() throws IOException {
        ShardDescriptor shard = startAll("n1");
        Optional<String> chosen = seal("n1", shard, MadeUpLog.shipped(1, 20));
        Path group = cluster.directory("n1").resolve("raft/" + shard.groupId());
        Path obstacle = Files.createFile(group);
        assertThatThrownBy(() -> cluster.host("n1").found(shard, chosen)).isInstanceOf(IOException.class);
        cluster.stop("n1");
        Files.delete(obstacle);
        Files.move(cluster.directory("n1").resolve("preloaded/" + shard.groupId()), group);

        cluster.start("n1").found(shard, chosen);

        Replicas.assertExactlyOnce(cluster.leader(shard), MadeUpLog.upTo(20));
    }

    @Test
    void gapsOtherRecordsAndAFullDiskAreRefusedAndARemovalLeavesNothing() throws IOException {
        ShardDescriptor shard = startAll("n1");
        assertThat(send("n1", MadeUpLog.shipped(1, 5))).isEmpty();
        Optional<String> five = seal("n1", shard, MadeUpLog.shipped(1, 5));
        assertThat(send("n1", MadeUpLog.shipped(7, 9)).orElseThrow().refusal()).contains(RejectReason.GAP);
        assertThat(send("n1", LogRecord.sessionless(EntryKind.DEMOTE, Bytes.EMPTY))
                        .orElseThrow()
                        .refusal())
                .contains(RejectReason.INVALID);
        ShipRequest ofAPrimary = new ShipRequest(SHARD, 3, 0, Lsn.ZERO, MadeUpLog.shipped(6, 9), false);
        assertThat(cluster.host("n1").shards().preloads().take(ofAPrimary)).isEmpty();
        assertThat(seal("n1", shard)).isEqualTo(five);

        reserve.set(Long.MAX_VALUE / 2);
        RatisShardHost host = restart("n1");
        host.preload(shard);
        assertThat(send("n1", MadeUpLog.shipped(1, 5)).orElseThrow().refusal()).contains(RejectReason.DISK_FULL);

        host.remove(shard);
        assertThat(send("n1", MadeUpLog.shipped(1, 5))).isEmpty();
        assertThat(cluster.directory("n1").resolve("preloaded")).isEmptyDirectory();
        assertThat(cluster.directory("n1").resolve("live")).isEmptyDirectory();
        assertThatThrownBy(() -> host.preload(shard)).hasMessageContaining("was removed");
    }
}
