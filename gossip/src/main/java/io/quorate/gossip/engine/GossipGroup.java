package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.KeyQueries;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.ConsensusEngine.Start;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.Sha256;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** One replica as the node sees it. It runs once it has an origin: at once as an initial member, or when it is added. Thread-safe. */
final class GossipGroup implements MultiMasterGroup {
    private static final long MIN_CATCH_UP_BYTES = 256 << 10;

    private static final Progress WAITING = new Progress(List.of(), 0, 0, 0, Optional.empty());
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    /** After this, a client does better to ask another replica. */
    private static final Duration SESSION_WAIT = Duration.ofSeconds(1);

    private final ShardDescriptor shard;
    private final EngineContext node;
    private final GossipThreads threads;
    private final GroupFiles files;
    private final ConflictPolicy policy;
    private final MergeFailures merges;
    private final KeyQueries queries;
    private volatile GroupParts parts;
    private volatile Optional<ReplicaLoop> running = Optional.empty();
    private boolean closed;

    GossipGroup(ShardDescriptor shard, EngineContext node, GossipThreads threads, GroupFiles files) {
        this.shard = shard;
        this.node = node;
        this.threads = threads;
        this.files = files;
        this.policy = ConflictPolicy.of(shard.consensus().options());
        this.merges = new MergeFailures(shard.shard(), policy);
        this.queries = merges.queries();
    }

    synchronized void open(Start start) throws IOException {
        ReplicaStore store = node.attachMultiMaster(shard, this);
        parts = new GroupParts(shard, policy, store, node.transport(), threads, files);
        try {
            DurableFiles.createDirectories(files.directory());
            store.restore();
            Optional<ReplicaFile> file = ReplicaFile.read(files.replica());
            if (file.isEmpty()
                    && Files.exists(files.log())
                    && !Directory.onDisk(files.log()).names().isEmpty()) {
                throw DiskErrors.damage(files.replica() + " is gone");
            }
            if (file.isEmpty() && start == Start.BOOTSTRAP) {
                file = ReplicaFile.of(node.self(), ReplicaRoster.founding(shard.peers()));
                files.begin(file.orElseThrow());
            }
            if (file.isPresent()) {
                run(file.get());
            }
        } catch (IOException | RuntimeException e) {
            closed = true;
            try (store) {
                throw e;
            }
        }
    }

    private void run(ReplicaFile file) throws IOException {
        if (!Files.isDirectory(files.log())) {
            throw DiskErrors.damage("the log " + files.log() + " is gone");
        }
        LogIdentity identity = new LogIdentity(shard.cluster(), shard.shard(), shard.generation());
        ReplicaLog log = ReplicaLog.open(Directory.onDisk(files.log()), identity, file.self(), ReplicaLog.LIMITS);
        try {
            running = Optional.of(new ReplicaLoop(parts, file, log));
        } catch (IOException | RuntimeException e) {
            try (log) {
                throw e;
            }
        }
        tick(MIN_CATCH_UP_BYTES);
    }

    void tick(long catchUpBytes) {
        running.ifPresent(loop -> loop.tick(Math.max(MIN_CATCH_UP_BYTES, catchUpBytes)));
    }

    void receive(Delivery delivery, int sizeBytes) {
        if (delivery.packet().generation().equals(shard.generation())) {
            running.ifPresent(loop -> loop.receive(delivery, sizeBytes));
        }
    }

    private CompletableFuture<Void> notConfigurable() {
        return CompletableFuture.failedFuture(
                new MembershipException(node.self() + " is not among these replicas, or its replica is closed"));
    }

    private String notRunning() {
        return "shard " + shard.shard() + " is being opened on " + node.self() + ", or waits to be added there";
    }

    @Override
    public Progress progress() {
        return running.map(loop -> loop.published().progress()).orElse(WAITING);
    }

    @Override
    public Optional<ReplicaRoster> roster() {
        return running.map(loop -> loop.published().roster());
    }

    @Override
    public void write(List<Bytes> commands, WriteConcern concern, Duration timeout, Outcomes outcomes) {
        // The answer that names the missing replicas must reach the client before its own deadline.
        long early = Math.min(timeout.toNanos() / 4, TimeUnit.MILLISECONDS.toNanos(250));
        ClientWrites.Request request =
                new ClientWrites.Request(commands, concern, System.nanoTime() + timeout.toNanos() - early, outcomes);
        running.ifPresentOrElse(
                loop -> loop.write(request),
                () -> request.reject(new AppendOutcome.Rejected(RejectReason.UNAVAILABLE, notRunning())));
    }

    @Override
    public boolean awaitsRemoval() {
        return running.filter(ReplicaLoop::isHandedOver).isPresent();
    }

    @Override
    public void reportSuspectKeys(Consumer<String> causes) {
        running.ifPresent(loop -> loop.reportSuspectKeys(causes));
    }

    @Override
    public boolean isIdle() {
        return running.map(ReplicaLoop::waitingBytes).orElse(0L) == 0;
    }

    @Override
    public CompletableFuture<Void> awaitSession(Bytes query, Duration timeout) {
        VersionVector token;
        try {
            token = MergeRead.decode(query).after();
        } catch (CorruptFormatException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(e.getMessage(), e));
        }
        Duration wait = timeout.compareTo(SESSION_WAIT) < 0 ? timeout : SESSION_WAIT;
        return running.map(loop -> loop.awaitApplied(token, wait))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new ReadUnavailableException(RejectReason.UNAVAILABLE, notRunning())));
    }

    @Override
    public Bytes query(Bytes query) {
        try (ReplicaStore.Snapshot snapshot = parts.store().snapshot()) {
            VersionVector applied = StoredKeys.vectorOf(snapshot.position());
            return queries.query(
                            StoredKeys.keysOf(snapshot),
                            applied,
                            MergeRead.decode(query).query())
                    .encode();
        }
    }

    @Override
    public Optional<String> mergeProblem() {
        return merges.problem(key -> {
            try (ReplicaStore.Snapshot snapshot = parts.store().snapshot()) {
                return KeyQueries.hasSiblings(StoredKeys.keysOf(snapshot), key);
            } catch (RuntimeException e) {
                return true; // The status must not fail with a store that is closed or damaged.
            }
        });
    }

    @Override
    public Fingerprint digest() {
        try (ReplicaStore.Snapshot snapshot = parts.store().snapshot()) {
            return fingerprint(snapshot, Bytes.EMPTY, (key, value) -> true);
        }
    }

    @Override
    public Fingerprint digest(ReplicaStore.View snapshot) {
        return digest(snapshot, Bytes.EMPTY, (key, value) -> true);
    }

    @Override
    public Fingerprint digest(ReplicaStore.View snapshot, Bytes from, BiPredicate<Bytes, Bytes> continues) {
        if (KeyQueries.awaitsRepair(StoredKeys.keysOf(snapshot))) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE, "it waits for the repair of late writes, which needs all replicas");
        }
        return fingerprint(snapshot, from, continues);
    }

    private static Fingerprint fingerprint(
            ReplicaStore.View snapshot, Bytes from, BiPredicate<Bytes, Bytes> continues) {
        MessageDigest digest = Sha256.newDigest();
        long[] keys = {0};
        KeyQueries.visitLive(StoredKeys.keysOf(snapshot), from, (key, value) -> {
            digest.update(new Encoder().bytes(key).bytes(value).toBytes().buffer());
            keys[0]++;
            return continues.test(key, value);
        });
        long applied = StoredKeys.vectorOf(snapshot.position()).count();
        return new Fingerprint(applied, HexFormat.of().formatHex(digest.digest()), keys[0]);
    }

    @Override
    public void checkpoint() throws IOException {
        ReplicaLoop loop = running.orElse(null);
        if (loop != null) {
            VersionVector covered = loop.published().applied();
            parts.store().checkpoint();
            loop.checkpointed(covered);
        }
    }

    StateCheckpoint newestCheckpoint() throws IOException {
        return parts.store().newestCheckpoint().orElseThrow(() -> new IOException("the replica has no checkpoint yet"));
    }

    @Override
    public synchronized CompletableFuture<Void> configure(ReplicaRoster roster) {
        Optional<ReplicaFile> offered = ReplicaFile.of(node.self(), roster);
        if (offered.isEmpty()) {
            return notConfigurable();
        }
        if (closed) { // A replica that was removed earlier is being deleted, and the caller can then open a new one.
            return CompletableFuture.failedFuture(new MembershipException(
                    MembershipException.Fate.PASSING, "the replica on " + node.self() + " is closed"));
        }
        try {
            if (running.isEmpty()) {
                files.begin(offered.get());
                run(offered.get());
            }
            return running.orElseThrow().configure(offered.get());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public synchronized CompletableFuture<Void> handOver(ReplicaRoster roster, Duration timeout) {
        Optional<ReplicaFile> offered = ReplicaFile.of(node.self(), roster);
        if (offered.isEmpty() || closed) {
            return notConfigurable();
        }
        // A replica that has no origin yet, or one that was fenced earlier, passes its writes on when it retires.
        return joinedVersion() < offered.get().self().joined()
                ? CompletableFuture.completedFuture(null)
                : running.orElseThrow().handOver(offered.get(), timeout);
    }

    @Override
    public synchronized CompletableFuture<Void> retire(ReplicaRoster current, Duration timeout) {
        if (closed || current.joined().isEmpty()) {
            return CompletableFuture.failedFuture(new MembershipException(
                    MembershipException.Fate.PASSING,
                    "the replica on " + node.self() + " is closed, or knows no member"));
        }
        return running.map(loop -> loop.retire(ReplicaFile.seenBy(loop.self(), current), timeout))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    @Override
    public synchronized long joinedVersion() {
        return running.map(loop -> loop.self().joined()).orElse(-1L);
    }

    @Override
    public Map<String, LongSupplier> gauges() {
        return Map.of(
                "gossip.log.bytes",
                gauge(ReplicaLoop::logBytes),
                "gossip.awaited.replicas",
                gauge(loop -> loop.published().awaited()),
                "gossip.unshipped.entries",
                gauge(loop -> loop.published().unshipped()),
                "gossip.unstable.entries",
                gauge(loop -> loop.published().unstable()),
                "gossip.silence.seconds",
                gauge(loop -> TimeUnit.MILLISECONDS.toSeconds(loop.published().silentMillis())));
    }

    private LongSupplier gauge(Function<ReplicaLoop, Long> value) {
        return () -> running.map(value).orElse(0L);
    }

    synchronized void close() throws IOException {
        closed = true;
        try {
            if (running.isPresent()) {
                running.get().stop().get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("shard " + shard.shard() + " did not close in time, because its disk hangs", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while shard " + shard.shard() + " was closed");
        }
        try {
            if (running.isPresent()) {
                running.get().closeLog();
            }
        } finally {
            parts.store().close();
        }
    }
}
