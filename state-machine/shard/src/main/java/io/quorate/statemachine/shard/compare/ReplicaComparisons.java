package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.apply.OutcomeFile;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.resource.BackgroundRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a node's replicas with their peers, and owns the threads for that. Thread-safe. */
public final class ReplicaComparisons implements PeerTransport.Receiver, AutoCloseable {
    /** The name of the protocol on the node's transport. */
    public static final String PROTOCOL = "compare";

    static final String DISPUTED = "the replicas' states differ";
    static final String FORKED = "its log has forked from that of ";

    private static final Logger log = LoggerFactory.getLogger(ReplicaComparisons.class);
    private static final int MAX_QUEUED = 4096;
    private static final int VERIFY_THREADS = 2;
    private static final int TICKS_PER_ROUND = 2;
    private static final int TICKS_PER_SEARCH = 10;

    /** A background comparison holds its snapshots while the replicas read a range, which takes this long at the coordinator's rate. */
    private static final long RANGE_SECONDS = 16;

    /** Stops a replica durably, and keeps its data. */
    public interface SetAside {
        void run(ShardDescriptor shard, String reason) throws IOException;
    }

    /**
     * What the comparisons need of their node.
     *
     * @param directory holds a few small files for each group
     * @param changed returns the replicas that may have changed since a reader's last call
     */
    public record Host(
            PeerId self,
            Path directory,
            ShardDirectory shards,
            Function<Object, Set<ManagedShard>> changed,
            AddressBook addresses,
            DiskGuard disk,
            Executor background,
            SetAside setAside,
            SetAsideDirectory kept) {}

    /** A comparison that an operator has asked for. */
    public record Verifying(Supplier<String> progress, CompletableFuture<ShardVerification> result) {}

    private final Host host;
    private final Periods periods;
    private final CompareCalls calls;
    private final ThreadOwner threads;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Executor loop;
    private final Executor verifiers;
    private final Semaphore verifyPermits = new Semaphore(VERIFY_THREADS, true);
    private final Executor scheduled;
    private final LogExchange logs;
    private final OutcomeExchange outcomes;
    private final StateScans scans;
    private final Map<UUID, ComparedReplica> replicas = new ConcurrentHashMap<>();
    private final Map<UUID, DigestRecorder> recorders = new ConcurrentHashMap<>();
    private final Map<String, Verifying> verifying = new ConcurrentHashMap<>();
    private CompletableFuture<Void> round = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> search = CompletableFuture.completedFuture(null);
    private long ticks;

    public ReplicaComparisons(Host host, PeerTransport transport, ThreadOwner owner, Periods periods) {
        this.periods = periods;
        this.host = host;
        this.threads = owner.child();
        this.calls = new CompareCalls(host.self(), transport);
        this.loop = pool("compare", 1);
        this.verifiers = threads.virtualThreads(host.self().node() + "-verify", MAX_QUEUED);
        this.scheduled = pool("compare-states", 1);
        this.logs = new LogExchange(calls, loop);
        this.outcomes = new OutcomeExchange(calls, loop);
        this.scans = new StateScans(
                host, replicas, pool("verify-scan", VERIFY_THREADS), pool("compare-scan", 1), threads.cpu());
        transport.serve(this);
    }

    private Executor pool(String name, int size) {
        return threads.pool(host.self().node() + "-" + name, size, MAX_QUEUED, Stop.INTERRUPT);
    }

    static Path disputeFile(Path directory, UUID group) {
        return directory.resolve(group + ".differs");
    }

    static Path bookmarkFile(Path directory, UUID group) {
        return directory.resolve(group + ".compared");
    }

    private static Path markFile(Path directory, UUID group) {
        return directory.resolve(group + ".applied");
    }

    private static Path outcomeFile(Path directory, UUID group) {
        return directory.resolve(group + ".outcomes");
    }

    private static Path digestFile(Path directory, UUID group) {
        return directory.resolve(group + ".digest");
    }

    /** Deletes the files of a replica that is being removed. */
    public static void deleteFiles(Path directory, UUID group) throws IOException {
        Files.deleteIfExists(disputeFile(directory, group));
        Files.deleteIfExists(markFile(directory, group));
        new OutcomeFile(outcomeFile(directory, group)).delete();
        Files.deleteIfExists(bookmarkFile(directory, group));
        Files.deleteIfExists(digestFile(directory, group));
    }

    /** Returns the newest run that a closed replica is known to have applied. */
    public static Optional<LogRun> lastApplied(Path directory, UUID group) {
        return new AppliedMark(markFile(directory, group)).read();
    }

    /** Returns the chain of this node's replica, if that is open. */
    public Optional<LogChain> chainOf(UUID group) {
        return logs.ownChain(group);
    }

    /**
     * Completes with the chain of a peer's open replica, and with nothing if there is none or the peer does not answer.
     *
     * @param ifUnsupported the result if the peer's release keeps no chains
     */
    public CompletableFuture<Optional<LogChain>> chainOf(UUID group, Peer peer, Optional<LogChain> ifUnsupported) {
        return logs.askChain(group, peer, ifUnsupported);
    }

    /** Returns the shards that are not compared in the background any more, each with the time for which its digest held writes. */
    public Map<ShardId, Duration> suspended() {
        Map<ShardId, Duration> found = new HashMap<>();
        for (ComparedReplica replica : replicas.values()) {
            if (replica.pins.keepsOwnState()) {
                replica.pins
                        .ownState()
                        .flatMap(own -> own.backoff().suspendedBy())
                        .ifPresent(took -> found.put(replica.name(), took));
            }
        }
        return found;
    }

    /** Counts the replicas in a data directory that were set aside for a difference, or whose state is disputed. */
    public static long differing(Path dataDirectory) {
        String[] disputed =
                dataDirectory.resolve("shards").toFile().list((directory, name) -> name.endsWith(".differs"));
        return (disputed == null ? 0 : disputed.length)
                + new SetAsideDirectory(dataDirectory)
                        .list().stream()
                                .filter(kept -> kept.cause() == SetAsideReplica.Cause.DIFFERENCE)
                                .count();
    }

    private AppliedMark mark(UUID group) {
        return new AppliedMark(markFile(host.directory(), group));
    }

    /** Learns what peers know of the stored shards. Must be called before any of them is opened. */
    public void start(Collection<ShardDescriptor> stored) {
        logs.askBeforeOpening(
                stored.stream()
                        .filter(shard -> !shard.consensus().isMultiMaster() && !shard.isWitness(host.self()))
                        .toList(),
                this::mark);
    }

    /** Takes charge of a replica with a leader, before its state is opened. */
    public synchronized void attach(ManagedShard shard, ReplicaDriver driver, ConsensusGroup group) {
        if (!driver.state().isWitness()) {
            ComparedReplica replica =
                    new ComparedReplica(shard, driver.health(), driver.state().pins(), Optional.empty(), host, periods);
            replica.comparedValues = Inspectable.comparedValues(driver.state().application());
            ComparedLog compared = new ComparedLog(host.self(), replica, group, mark(replica.group), logs);
            driver.state().listen(compared);
            replicas.put(replica.group, replica);
            logs.add(compared);
            compared.installOnlyIf(driver::takesCheckpoints);
            driver.state().recordOutcomesIn(outcomeFile(host.directory(), replica.group));
            if (driver.state().checksLastOutcomes()) {
                replica.checkOutcomesWith(driver.state().outcomes());
                outcomes.add(replica.group, driver, group);
            }
            if (driver.state().keepsOwnState()) {
                Bookmark file = new Bookmark(digestFile(host.directory(), replica.group));
                recorders.put(replica.group, new DigestRecorder(replica, driver.state(), file));
            }
        }
    }

    /** Takes charge of a replica without a leader, whose engine compares the logs itself. */
    public synchronized void attach(MultiMasterReplica shard, StatePins pins) {
        replicas.put(
                shard.descriptor().groupId(),
                new ComparedReplica(shard, shard.health(), pins, Optional.of(shard.group()), host, periods));
    }

    /** Called about once a second. Does not block. */
    public synchronized void tick() {
        if (closed.getCount() == 0) {
            return;
        }
        if (ticks++ % TICKS_PER_ROUND == 0 && round.isDone()) {
            round = CompletableFuture.supplyAsync(this::beginRound, loop)
                    .thenCompose(ended -> ended)
                    .exceptionally(this::failed);
        }
        if (ticks % TICKS_PER_SEARCH == 0 && search.isDone()) {
            search = CompletableFuture.runAsync(this::compareDueStates, scheduled)
                    .exceptionally(this::failed);
        }
    }

    private Void failed(Throwable failure) {
        if (closed.getCount() > 0) {
            log.warn("[{}] a comparison of replicas failed, and will be repeated", host.self(), failure);
        }
        return null;
    }

    private CompletableFuture<Void> beginRound() {
        List<UUID> changed = host.changed().apply(this).stream()
                .map(shard -> shard.descriptor().groupId())
                .toList();
        for (ComparedReplica replica :
                changed.stream().map(replicas::get).filter(Objects::nonNull).toList()) {
            if (replica.health.isClosing() && !replica.isServed()) {
                forget(replica);
            } else {
                replica.setAsideIfStopped();
            }
        }
        scans.expire();
        recorders.values().forEach(recorder -> recorder.recordIfDue(System.nanoTime()));
        return CompletableFuture.allOf(logs.round(changed), outcomes.round(changed));
    }

    private synchronized void forget(ComparedReplica replica) {
        if (replicas.remove(replica.group, replica)) {
            logs.remove(replica.group);
            outcomes.remove(replica.group);
            recorders.remove(replica.group);
        }
    }

    /**
     * The shards take turns by ranges, so a large one delays no other for long. All shards are due after a restart, so a node that is short
     * of CPU compares only one range in each search.
     */
    private void compareDueStates() {
        boolean more = true;
        while (more && closed.getCount() > 0) {
            more = false;
            for (ComparedReplica replica : ComparisonSchedule.inTurn(replicas.values(), each -> each.schedule)) {
                LogStatus status = replica.shard.status();
                if (coordinates(replica, status)
                        && replica.schedule.isDue(System.nanoTime(), status.appliedIndex(), replica.isDisputed())) {
                    more |= compareRange(replica, status);
                    if (threads.cpu().isShort()) {
                        return;
                    }
                }
            }
        }
    }

    /** Returns true if another range of the shard is due. */
    private boolean compareRange(ComparedReplica replica, LogStatus status) {
        long rangeBytes = RANGE_SECONDS
                * BackgroundRead.COMPARISON.bytesPerSecond(threads.cpu().isBusy());
        StateComparison comparison = StateComparison.ofNextRange(calls, replica, rangeBytes, closed);
        ShardVerification found = run(comparison);
        replica.schedule.finished(
                System.nanoTime(),
                status.appliedIndex(),
                found.result() == ShardVerification.Result.EQUAL,
                comparison.beganAtFirstKey(),
                comparison.hasNextRange());
        log.debug("[{}] {}", host.self(), found);
        return comparison.hasNextRange();
    }

    /**
     * Compares a group's next range of keys as the background does, but now and with this budget. Blocks.
     *
     * @return empty if this node has no replica with data
     */
    public Optional<ShardVerification> compareNextRange(UUID group, long rangeBytes) {
        return Optional.ofNullable(replicas.get(group))
                .map(replica -> run(StateComparison.ofNextRange(calls, replica, rangeBytes, closed)));
    }

    /** The leader coordinates, or else the member with the lowest name. */
    private boolean coordinates(ComparedReplica replica, LogStatus status) {
        boolean first = replica.multiMaster.isPresent()
                && status.peers().stream()
                        .map(Peer::id)
                        .min(Comparator.comparing(PeerId::toString))
                        .equals(Optional.of(host.self()));
        return (status.leads() || first) && (status.peers().size() > 1 || replica.isDisputed());
    }

    private static ShardVerification run(StateComparison comparison) {
        try {
            return comparison.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the node is stopping");
        }
    }

    /**
     * Begins to compare a shard's states at full speed, or finds the comparison that was begun under this id.
     *
     * @return empty if this node has no working replica with data
     */
    public synchronized Optional<Verifying> verify(UUID group, String id) {
        ComparedReplica replica = replicas.get(group);
        if (!verifying.containsKey(id) && replica != null && replica.isServed() && !replica.isStopped()) {
            StateComparison comparison = StateComparison.ofWholeState(calls, replica, closed);
            Verifying begun = new Verifying(comparison::progress, new CompletableFuture<>());
            verifiers.execute(() -> coordinate(id, comparison, begun.result));
            verifying.put(id, begun);
        }
        return Optional.ofNullable(verifying.get(id));
    }

    /** It only waits for the replicas, which read on other threads. The result stays for a minute, so that the operator can fetch it. */
    private void coordinate(String id, StateComparison comparison, CompletableFuture<ShardVerification> result) {
        try {
            verifyPermits.acquire();
            result.completeAsync(() -> run(comparison), Runnable::run);
            verifyPermits.release();
            closed.await(1, TimeUnit.MINUTES);
        } catch (InterruptedException stopped) {
            result.completeExceptionally(stopped);
        }
        verifying.remove(id);
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes bytes) {
        CompareCalls.Request request = calls.read(bytes);
        return CompletableFuture.supplyAsync(
                () -> switch (request.kind()) {
                    case LOGS -> logs.answer(request);
                    case OUTCOMES -> outcomes.answer(request);
                    default -> scans.answer(request);
                },
                loop);
    }

    @Override
    public void receive(Bytes message) {
        throw new IllegalArgumentException("comparisons use only calls");
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        threads.stop();
    }
}
