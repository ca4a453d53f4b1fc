package io.quorate.tests.solo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.contract.ReplicatedLogContract;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicatedLog;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An engine that only orders bytes gets the log contract, slots and checkpoints from the node. */
class SoloEngineTest extends ReplicatedLogContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Consensus SOLO = Consensus.of("solo");

    @TempDir
    static Path directory;

    private static InProcessCluster cluster;
    private static ShardDescriptor shared;
    private static int shards;

    @BeforeAll
    static void start() throws IOException {
        cluster = new InProcessCluster(directory, List.of(Ledger::new), SoloEngineTest::keepingLittleLog);
        cluster.startAll(1);
        shared = bootstrap();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static NodeConfig keepingLittleLog(NodeConfig config) {
        RatisSettings lan = config.raft();
        return config.withRaft(new RatisSettings(
                        lan.electionTimeoutMin(),
                        lan.electionTimeoutMax(),
                        lan.segmentBytes(),
                        lan.writeBufferBytes(),
                        lan.appenderBytes(),
                        lan.cachedSegmentBytes(),
                        2,
                        lan.keptBytes(),
                        lan.batches(),
                        lan.sendDelay()))
                .withCheckpoints(Duration.ofHours(1), 1 << 30);
    }

    private static ShardDescriptor descriptor(Consensus engine, List<Peer> peers) {
        return new ShardDescriptor(cluster.id(), new ShardId("s" + ++shards), Generation.FIRST, Ledger.NAME, peers)
                .withConsensus(engine);
    }

    private static ShardDescriptor bootstrap() throws IOException {
        ShardDescriptor shard = descriptor(SOLO, List.of(cluster.peer("n1")));
        cluster.host("n1").found(shard);
        return shard;
    }

    @Override
    protected boolean hasOtherMembers() {
        return false;
    }

    @Override
    protected List<ReplicatedLog> replicas() {
        return List.of(leader());
    }

    @Override
    protected ReplicatedLog leader() {
        return cluster.leader(shared);
    }

    @Override
    protected ManagedShard closeable() {
        try {
            return cluster.leader(bootstrap());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected ManagedShard reopened(ReplicatedLog log) {
        cluster.stop("n1");
        cluster.start("n1");
        return cluster.leader(log.descriptor());
    }

    @Override
    protected Peer newcomer(ReplicatedLog closeable) {
        throw new UnsupportedOperationException("it has no other members");
    }

    @Override
    protected ReplicatedLog leaderOfNobody() {
        throw new UnsupportedOperationException("it has no other members");
    }

    @Override
    protected int tooLarge() {
        return 4 << 20;
    }

    private static Map<Lsn, String> append(ManagedShard shard, int entries) {
        Map<Lsn, String> acknowledged = new TreeMap<>();
        for (int i = 0; i < entries; i++) {
            String text = "entry " + UUID.randomUUID();
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
            acknowledged.put(
                    ((Committed) shard.append(record, WriteConcern.MAJORITY, TIMEOUT)
                                    .join())
                            .lsn(),
                    text);
        }
        return acknowledged;
    }

    @Test
    void aRestartBeginsAtTheCheckpointAfterTheLogWasCompacted() {
        ManagedShard shard = closeable();
        Map<Lsn, String> acknowledged = append(shard, 10);
        assertThat(shard.checkpoint(TIMEOUT).join()).isEqualTo(new Lsn(10));
        acknowledged.putAll(append(shard, 3));
        assertThat(directory(shard.descriptor(), "engines/solo").resolve("1")).doesNotExist();

        ManagedShard again = reopened(shard);

        Replicas.assertExactlyOnce(again, acknowledged);
        assertThatThrownBy(() ->
                        again.tail(new Lsn(1), SliceLimits.DEFAULT, TIMEOUT).join())
                .hasCauseInstanceOf(LogTruncatedException.class);
    }

    @Test
    void aSlotKeepsWhatTheEngineHasCompacted() {
        ManagedShard shard = closeable();
        assertThat(shard.raiseVersions(shard.surveyVersions().join().newest(), TIMEOUT)
                        .join())
                .isInstanceOf(Committed.class);
        assertThat(shard.changeSlot(new SlotCommand(SlotCommand.Operation.CREATE, "reader", Lsn.ZERO, 0), TIMEOUT)
                        .join())
                .isInstanceOf(Committed.class);
        Map<Lsn, String> acknowledged = append(shard, 10);
        shard.checkpoint(TIMEOUT).join();
        assertThat(directory(shard.descriptor(), "engines/solo").resolve("5")).doesNotExist();

        ManagedShard again = reopened(shard);

        Lsn first = acknowledged.keySet().iterator().next();
        assertThat(again.slots()).hasSize(1);
        assertThat(again.tail(first, SliceLimits.DEFAULT, TIMEOUT).join().entries())
                .extracting(entry -> entry.payload().utf8())
                .containsExactlyElementsOf(acknowledged.values());
    }

    @Test
    void removalDeletesTheLogAndTheCheckpoints() throws IOException {
        ManagedShard shard = closeable();
        append(shard, 1);
        shard.checkpoint(TIMEOUT).join();
        List<Path> files =
                List.of(directory(shard.descriptor(), "engines/solo"), directory(shard.descriptor(), "checkpoints"));
        assertThat(files).allMatch(Files::isDirectory);

        cluster.host("n1").remove(shard.descriptor());

        assertThat(files).noneMatch(Files::exists);
    }

    @Test
    void anUnknownEngineAndUnfitMembersAreRefusedBeforeAnythingIsCreated() {
        ShardDescriptor unknown = descriptor(Consensus.of("zab"), List.of(cluster.peer("n1")));
        ShardDescriptor two = descriptor(SOLO, List.of(cluster.peer("n1"), cluster.define("n2")));

        assertThatThrownBy(() -> cluster.host("n1").found(unknown))
                .hasMessageContainingAll("no consensus engine 'zab'", "raft", "solo");
        assertThatThrownBy(() -> cluster.host("n1").found(two)).hasMessageContaining("exactly one member");

        assertThat(List.of(unknown, two))
                .noneMatch(
                        shard -> Files.exists(cluster.directory("n1").resolve("shards/" + shard.shard() + ".shard")));
    }

    private static Path directory(ShardDescriptor shard, String parent) {
        return cluster.directory("n1").resolve(parent).resolve(shard.groupId().toString());
    }
}
