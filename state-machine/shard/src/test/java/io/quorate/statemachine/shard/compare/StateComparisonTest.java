package io.quorate.statemachine.shard.compare;

import static io.quorate.statemachine.host.ShardVerification.Result.DIFFERENT;
import static io.quorate.statemachine.host.ShardVerification.Result.DISPUTED;
import static io.quorate.statemachine.host.ShardVerification.Result.EQUAL;
import static io.quorate.statemachine.host.ShardVerification.Result.NOT_COMPARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.compare.CompareCalls.Kind;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares real stores through a transport that calls the other replicas directly. */
class StateComparisonTest {
    /** Three rows with a key and a value of two bytes, and 64 bytes for each row. */
    private static final long RANGE_BYTES = 3 * (2 + 2 + 64);

    @TempDir
    private Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.lan());
    private final List<Member> members = new ArrayList<>();
    private ShardDescriptor shard;
    private long index;

    private final class Member implements PeerTransport, ShardDirectory {
        private final PeerId id;
        private final Path files;
        private final StateStore store;
        private final CompareCalls calls;
        private ComparedReplica replica;
        private StateScans scans;
        private Function<Kind, Status> fault = kind -> Status.OK;

        /** The scan begins only with the call that brings this to zero. */
        private int callsUntilScan = 1;

        private Runnable scan = () -> {};

        Member(PeerId id) throws IOException {
            this.id = id;
            this.files = Files.createDirectory(directory.resolve(id.node().value()));
            this.store = stores.open(files.resolve("live"), Optional.empty());
            this.calls = new CompareCalls(id, this);
            restart();
        }

        void restart() {
            LogStatus status = new LogStatus(
                    id,
                    Optional.empty(),
                    1,
                    Lsn.ZERO,
                    0,
                    0,
                    0,
                    shard.peers(),
                    LogVersions.FIRST,
                    Optional.empty(),
                    Optional.empty(),
                    0);
            ManagedShard hosted = (ManagedShard) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {ManagedShard.class},
                    (proxy, method, arguments) ->
                            Map.of("status", status, "descriptor", shard).get(method.getName()));
            ReplicaComparisons.Host host = new ReplicaComparisons.Host(
                    id,
                    files,
                    this,
                    reader -> Set.of(),
                    new AddressBook(),
                    new DiskGuard(files, 0),
                    Runnable::run,
                    (stopped, reason) -> {},
                    new SetAsideDirectory(files));
            StatePins pins = new StatePins();
            pins.opened(store);
            replica = new ComparedReplica(hosted, new ReplicaHealth(), pins, Optional.empty(), host, Periods.REAL);
            scans = new StateScans(
                    host, Map.of(shard.groupId(), replica), this::execute, this::execute, new CpuShortage());
        }

        private void execute(Runnable work) {
            scan = work;
            runScanIfDue();
        }

        private void runScanIfDue() {
            if (--callsUntilScan <= 0) {
                Runnable due = scan;
                scan = () -> {};
                due.run();
            }
        }

        void put(String key, String value) {
            StateBatch batch = new StateBatch();
            batch.put(Keyspace.USER, Bytes.utf8(key), Bytes.utf8(value));
            store.write(batch, new Position(new Lsn(index), 1, index, 0));
        }

        @Override
        public CompletableFuture<Bytes> call(String address, Bytes bytes, Duration timeout) {
            Member other = members.get(address.charAt(1) - '0');
            CompareCalls.Request request = other.calls.read(bytes);
            if (request.kind() == Kind.POLL) {
                other.runScanIfDue();
            }
            Status status = other.fault.apply(request.kind());
            return status.isOk()
                    ? CompletableFuture.completedFuture(other.scans.answer(request))
                    : CompletableFuture.failedFuture(status.asRuntimeException());
        }

        @Override
        public void serve(Receiver receiver) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean send(String address, Bytes message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<ManagedShard> find(ShardId name) {
            return Optional.of(replica.shard);
        }

        @Override
        public Collection<ManagedShard> all() {
            return List.of(replica.shard);
        }
    }

    /** Starts replicas with the keys k0 to k7, which make three ranges. */
    private void start(int count) throws IOException {
        List<Peer> peers = IntStream.range(0, count)
                .mapToObj(
                        n -> new Peer(new PeerId(new NodeId("n" + n), new Incarnation(1)), "n" + n + ":1", Role.VOTER))
                .toList();
        shard = new ShardDescriptor(new ClusterId(new UUID(0, 1)), new ShardId("s"), Generation.FIRST, "kv", peers);
        for (Peer peer : peers) {
            members.add(new Member(peer.id()));
        }
        IntStream.range(0, 8).forEach(key -> put("k" + key, "ok"));
    }

    @AfterEach
    void close() {
        members.forEach(member -> member.store.close());
        stores.close();
    }

    private void put(String key, String value) {
        index++;
        members.forEach(member -> member.put(key, value));
    }

    private List<Replica> range(int coordinator) throws InterruptedException {
        Member member = members.get(coordinator);
        return StateComparison.ofNextRange(member.calls, member.replica, RANGE_BYTES, new CountDownLatch(1))
                .run()
                .replicas();
    }

    private List<Replica> verify() throws InterruptedException {
        Member member = members.get(0);
        return StateComparison.ofWholeState(member.calls, member.replica, new CountDownLatch(1))
                .run()
                .replicas();
    }

    private void assertEqual(List<Replica> found, long keys) {
        assertThat(found).hasSameSizeAs(members).allMatch(one -> one.result() == EQUAL && one.keys() == keys);
    }

    private void assertBookmarks(String key) {
        assertThat(members)
                .allSatisfy(member ->
                        assertThat(member.replica.bookmark.read().utf8()).isEqualTo(key));
    }

    @Test
    void rangesCoverAChangingStateUnderAnyCoordinatorAndBeginAgain() throws Exception {
        start(3);
        assertEqual(range(0), 3);
        put("k1", "no");
        put("k8", "ok");
        assertEqual(verify(), 9);
        assertBookmarks("k2\0");

        assertEqual(range(1), 3);
        assertEqual(range(2), 3);
        assertBookmarks("k8\0");
        assertEqual(range(0), 0);
        assertBookmarks("");
    }

    @Test
    void aRestartContinuesAtTheBookmarkAndFindsADivergedRowBeyondIt() throws Exception {
        start(3);
        members.get(2).put("k4", "a much longer value".repeat(10));
        assertEqual(range(0), 3);
        members.forEach(Member::restart);

        assertThat(range(1)).extracting(Replica::result).containsExactly(EQUAL, EQUAL, DIFFERENT);
        assertThat(members).extracting(member -> member.replica.isStopped()).containsExactly(false, false, true);
        assertThat(members.get(1).replica.bookmark.read().utf8()).isEqualTo("k4\0");
    }

    @Test
    void aSurplusRowBetweenTwoRangesIsFound() throws Exception {
        start(3);
        members.get(0).put("k2\0", "");

        assertEqual(range(0), 3);
        assertThat(range(1)).extracting(Replica::result).containsExactly(DIFFERENT, EQUAL, EQUAL);
    }

    @Test
    void aDamagedBookmarkOnlyMakesThePassBeginAgain() throws Exception {
        start(2);
        range(0);
        range(0);
        Files.writeString(members.get(0).replica.bookmark.file(), "damaged");

        assertEqual(range(0), 3);
        assertBookmarks("k2\0");
    }

    @Test
    void aDisputeEndsOnlyAfterEveryRangeHasAgreed() throws Exception {
        start(2);
        members.get(1).put("k4", "no");
        for (int pass = 0; pass < 2; pass++) {
            assertEqual(range(0), 3);
            assertThat(range(0)).extracting(Replica::result).containsOnly(DISPUTED);
            assertEqual(range(0), 2);
            assertThat(members).allMatch(member -> member.replica.isDisputed());
        }
        put("k4", "ok");
        range(0);
        range(1);
        assertThat(members).allMatch(member -> member.replica.isDisputed());
        range(0);
        assertThat(members).noneMatch(member -> member.replica.isDisputed());
    }

    @Test
    void rangesThatAgreedBeforeADisputeDoNotHelpToEndIt() throws Exception {
        start(2);
        range(0);
        range(0);
        members.get(1).put("k0", "no");
        assertThat(verify()).extracting(Replica::result).containsOnly(DISPUTED);

        assertEqual(range(0), 2);
        assertThat(members).allMatch(member -> member.replica.isDisputed());
    }

    @Test
    void aReplicaThatFailsIsLeftOutOfTheRangeAndNoRangeIsSkippedWithoutAComparison() throws Exception {
        start(3);
        members.get(2).fault = kind -> kind == Kind.SCAN_RANGE ? Status.UNAVAILABLE : Status.OK;
        assertThat(range(0)).extracting(Replica::keys).containsExactly(3L, 3L, 0L);

        members.get(1).fault = members.get(2).fault;
        assertThat(range(0)).extracting(Replica::result).containsOnly(NOT_COMPARED);
        assertThat(members.get(0).replica.bookmark.read().utf8()).isEqualTo("k2\0");
    }

    @Test
    void verifyOutwaitsAReplicaThatStallsWhileItReads() throws Exception {
        start(2);
        Member slow = members.get(1);
        slow.callsUntilScan = 6;
        slow.fault = kind -> kind == Kind.POLL && slow.callsUntilScan > 0 ? Status.DEADLINE_EXCEEDED : Status.OK;

        assertEqual(verify(), 8);
    }
}
