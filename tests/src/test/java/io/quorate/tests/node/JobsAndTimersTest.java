package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.subscribe.KvFilter;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.statemachine.subscribe.KvSource;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.SlotCommand;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners, fences, timers and idempotency keys on whole nodes. */
@Tag("integration")
class JobsAndTimersTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes LASTING = Bytes.utf8("lasting");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final IdempotencyKey ONCE = new IdempotencyKey("once");

    @TempDir
    Path directory;

    /** Records what it hears, and throws at each gain. */
    private static final class Heard implements ShardListener.OfEntries {
        private final List<String> events = new CopyOnWriteArrayList<>();
        private volatile Optional<FencingToken> token = Optional.empty();

        @Override
        public void leadershipGained(FencingToken gained) {
            events.add("gained");
            token = Optional.of(gained);
            throw new IllegalStateException("a bug in a listener");
        }

        @Override
        public void leadershipLost(FencingToken lost) {
            token = Optional.empty();
        }

        @Override
        public void applied(LogEntry entry, ApplyResult result) {
            events.add(entry.record().timer().isPresent() ? "timer" : "entry");
        }

        @Override
        public void gap(Lsn resumesAfter) {
            events.add("gap");
        }

        FencingToken awaitToken() {
            return await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> token, Optional::isPresent)
                    .orElseThrow();
        }
    }

    /** Keeps its own state: a command starts a timer, and the state counts the timers that fired. */
    private static final class Alarms implements StatefulApplication, MemoryState {
        private int fired;

        @Override
        public String name() {
            return "alarms";
        }

        @Override
        public OwnState open(ShardId shard, Path saved) {
            return new Alarms();
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            if (entry.payload().isEmpty()) {
                fired++;
            } else {
                for (int id = 0; id < 3000; id++) {
                    context.timers().schedule(Bytes.utf8("t" + id), entry.timestampMillis() + 2000, Bytes.EMPTY);
                }
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Integer.toString(fired));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeInt(fired);
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            fired = in.readInt();
        }
    }

    /** The command "k" starts two timers that are due together, and each cancels the other. */
    private static final class Rivals implements Application {
        @Override
        public String name() {
            return "rivals";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            for (Bytes id : List.of(Bytes.utf8("a"), Bytes.utf8("b"))) {
                if (entry.payload().equals(KEY)) {
                    state.timers().schedule(id, entry.timestampMillis(), id);
                } else {
                    state.timers().cancel(id);
                }
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    private static Heard listen(LocalCluster nodes, String node) {
        Heard heard = new Heard();
        nodes.node(node).listen(SHARD, heard);
        return heard;
    }

    private static ManagedShard replica(LocalCluster nodes, ShardId shard) {
        return nodes.shard("n1", shard);
    }

    private static Object pending(ManagedShard replica) {
        return replica.metrics()
                .getGauges((name, metric) -> name.contains("timers"))
                .values()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    void aFormerLeadersJobChangesNothingAndTimersFireOnceAcrossItsFailure() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Alarms())) {
            Map<String, Heard> heard = new TreeMap<>();
            for (String node : List.of("n1", "n2", "n3")) {
                nodes.start(node);
                heard.put(node, listen(nodes, node));
            }
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(3);
                admin.typed().createShard(SHARD, "alarms", List.of(), 3, SuiteEngine.consensus());
                admin.typed().transferLeadership(SHARD, new NodeId("n1"));
                ShardClient shard = client.shard(SHARD);
                ShardClient job = shard.fenced(heard.get("n1").awaitToken());
                AppendOutcome first = job.idempotent(ONCE).appendAndWait(KEY);
                assertThat(first).isInstanceOf(Committed.class);
                replica(nodes, SHARD).checkpoint(LocalCluster.TIMEOUT).join();
                nodes.stop("n1");
                assertThat(heard.get("n1").token).isEmpty();
                assertThat(job.appendAndWait(KEY, WriteConcern.ONE, LocalCluster.TIMEOUT))
                        .isInstanceOfSatisfying(
                                Rejected.class,
                                stale -> assertThat(stale.reason()).isEqualTo(RejectReason.STALE_EPOCH));

                nodes.start("n1");
                Heard restarted = listen(nodes, "n1");
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> !shard.queryAndWait(KEY).value().utf8().equals("0"));
                admin.typed().transferLeadership(SHARD, new NodeId("n1"));
                FencingToken again = restarted.awaitToken();
                assertThat(shard.idempotent(ONCE).appendAndWait(KEY)).isEqualTo(first);
                await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
                    assertThat(pending(replica(nodes, SHARD))).isEqualTo(0L);
                    assertThat(Collections.frequency(heard.get("n2").events, "timer"))
                            .isEqualTo(3000);
                    assertThat(heard.values()).allMatch(other -> other.token.isEmpty());
                });
                assertThat(shard.queryAndWait(KEY).value().utf8()).isEqualTo("3000");
                assertThat(restarted.events).startsWith("gap");
                assertThat(shard.fenced(again).appendAndWait(Bytes.EMPTY)).isInstanceOf(Committed.class);
            }
        }
    }

    @Test
    void readersGetABlankEntryForATimerThatWasCancelledAfterItWasLogged() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Rivals())) {
            nodes.start("n1");
            Heard heard = listen(nodes, "n1");
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(1);
                admin.typed().createShard(SHARD, "rivals", List.of(), 1, SuiteEngine.consensus());
                Committed first = (Committed) client.shard(SHARD).appendAndWait(KEY);
                await().atMost(LocalCluster.TIMEOUT).until(() -> heard.events.contains("timer"));
                Committed last = (Committed) client.shard(SHARD).appendAndWait(LASTING);

                List<LogEntry> entries = replica(nodes, SHARD)
                        .shipping()
                        .tail(first.lsn(), SliceLimits.DEFAULT, LocalCluster.TIMEOUT)
                        .join()
                        .entries();
                assertThat(entries)
                        .map(entry -> entry.kind() + " " + entry.payload().utf8())
                        .containsSequence("USER a", "SESSION_TOUCH ")
                        .doesNotContain("USER b");
                assertThat(entries)
                        .filteredOn(entry -> entry.payload().equals(LASTING))
                        .map(LogEntry::lsn)
                        .containsExactly(last.lsn());
            }
        }
    }

    @Test
    void expiriesReachMirrorsAndGossipRefusesThem() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Alarms())) {
            nodes.start("n1");
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(1);
                ShardId copy = new ShardId("copy");
                admin.typed().createShard(SHARD, "kv", List.of(), 1, SuiteEngine.consensus());
                admin.typed().createShard(copy, "kv", List.of(), 1, SuiteEngine.consensus());
                admin.typed().changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, "m"));
                KvClient kv = KvClient.of(client.shard(SHARD));
                KvClient.of(client.shard(SHARD).idempotent(ONCE)).put(LASTING, KEY, HOUR);
                kv.put(KEY, KEY, Duration.ofMillis(1));
                await().atMost(LocalCluster.TIMEOUT).until(() -> kv.get(KEY).isEmpty());

                KvClient mirrored = KvClient.of(client.shard(copy));
                KvFilter all = new KvFilter(KvCommand.Write.class, Bytes.EMPTY);
                KvMirror mirror = new KvMirror(new KvSource(admin, admin.find(SHARD), kv), mirrored, "m", all);
                Subscription subscription = new Subscription(admin, SHARD, "m", all, mirror);
                await().atMost(LocalCluster.TIMEOUT).until(() -> !subscription.deliver());
                assertThat(mirrored.get(LASTING)).isPresent();
                assertThat(mirrored.get(KEY)).isEmpty();

                assertGossipRefuses(nodes, admin, client);
            }
        }
    }

    private static void assertGossipRefuses(LocalCluster nodes, ClusterAdmin admin, QuorateClient client) {
        ShardId gossip = new ShardId("gossip");
        admin.typed().createShard(gossip, "kv", List.of(), 1, Consensus.GOSSIP);
        ShardClient fenced = client.shard(gossip).fenced(listen(nodes, "n1").awaitToken());
        assertThatThrownBy(() -> KvClient.of(fenced).put(KEY, KEY)).hasMessageContaining("no fenced appends");
        assertThatThrownBy(() -> KvClient.of(client.shard(gossip)).put(KEY, KEY, HOUR))
                .hasMessageContaining("needs timers");
        assertThatThrownBy(() -> nodes.node("n1").listen(gossip, new Heard()))
                .hasMessageContaining("needs Raft or Paxos");
    }

    /** The archive's cluster time is decades behind the wall clock, from which the standby's own clock starts. */
    @Test
    void timersOfARestoredShardKeepTheirRemainingTimeOnItsPromotedStandby() throws IOException {
        try (LocalCluster first = LocalCluster.embedded(directory.resolve("a"), name -> new Alarms());
                LocalCluster second = LocalCluster.embedded(directory.resolve("b"), name -> new Alarms())) {
            first.start("n1");
            String address = second.start("n1").address();
            Heard heard = listen(second, "n1");
            try (ClusterAdmin primary = first.admin();
                    ClusterAdmin standby = second.admin();
                    QuorateClient client = second.client()) {
                primary.init(1);
                standby.init(1);
                LogRecord put = LogRecord.sessionless(
                                EntryKind.USER,
                                KvCommand.put(LASTING, KEY, HOUR).encode())
                        .keyedBy(ONCE);
                restore(primary, VersionSupport.EMBEDDING, put);
                FencingToken old = listen(first, "n1").awaitToken();
                standby.typed().createStandby(SHARD, "kv", List.of(), 1, SuiteEngine.consensus());
                primary.typed()
                        .changeSlot(
                                SHARD,
                                new SlotCommand(SlotCommand.Operation.CREATE, "dr", Lsn.ZERO, 0, address, false));
                await().atMost(LocalCluster.TIMEOUT).until(() -> heard.events.contains("gap"));
                assertThat(heard.events).doesNotContain("gained");

                standby.typed().promoteStandby(SHARD);
                assertThat(heard.awaitToken().timeline()).isGreaterThan(old.timeline());
                assertThat(heard.awaitToken().epoch()).isGreaterThan(old.epoch());
                assertThatThrownBy(() ->
                                KvClient.of(client.shard(SHARD).fenced(old)).delete(LASTING))
                        .hasMessageContaining("STALE_EPOCH");
                KvClient kv = KvClient.of(client.shard(SHARD));
                kv.put(KEY, KEY, Duration.ofMillis(1));
                await().atMost(LocalCluster.TIMEOUT).until(() -> kv.get(KEY).isEmpty());
                assertThat(kv.get(LASTING)).isPresent();
                assertThat(KvClient.of(client.shard(SHARD).idempotent(ONCE))
                                .put(LASTING, KEY, HOUR)
                                .lsn())
                        .contains(new Lsn(2));
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> pending(replica(second, SHARD)).equals(1L));
            }
        }
    }

    @Test
    void noIdempotencyKeyReachesALogThatAnOlderReplicaMayRead() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Alarms())) {
            nodes.start("n1");
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(1);
                restore(admin, VersionSupport.FAILOVER, LogRecord.sessionless(EntryKind.USER, KEY));
                assertThatThrownBy(() -> KvClient.of(client.shard(SHARD).idempotent(ONCE))
                                .put(KEY, KEY))
                        .hasMessageContaining("feature level 8, and idempotency keys need 9");
            }
        }
    }

    private void restore(ClusterAdmin admin, int featureLevel, LogRecord put) throws IOException {
        Path place = directory.resolve("archive");
        LogHistory history = LogHistory.of(new UUID(1, 2));
        LogRecord level = LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(featureLevel, 1).encode());
        List<LogEntry> entries = List.of(new LogEntry(new Lsn(1), 1, 1, level), new LogEntry(new Lsn(2), 1, 2, put));
        Archive archive = Archive.open(new DirectoryArchiveStore(place), SHARD, "kv");
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.LOG, "from-1");
        piece.put(LogRecord.sessionless(
                        EntryKind.SHIPPED, new ShippedEntries(history, 0, entries).encode(Compression.LZ4))
                .encoded());
        piece.finish(new Archive.Content(new Lsn(1), new Lsn(2), 1, 2, history));
        ShardRestore restore = new ShardRestore(
                admin, archive, place.toString(), new Until(new Lsn(2), Long.MAX_VALUE), (lsn, bytes) -> {});
        ShardRecord reserved = restore.reserve(SHARD, List.of(), 1, SuiteEngine.consensus());
        restore.load(reserved);
        if (featureLevel < VersionSupport.EMBEDDING) { // A restore would raise the level, and a promotion does not.
            await().atMost(LocalCluster.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> admin.typed().promoteStandby(SHARD) != null);
        } else {
            restore.open(reserved);
            assertThat(admin.typed().surveyVersions(SHARD).versions().featureLevel())
                    .isEqualTo(VersionSupport.OWNERSHIP);
        }
    }
}
