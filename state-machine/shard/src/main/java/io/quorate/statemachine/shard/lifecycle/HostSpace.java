package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.StoreUpkeep;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the space of a node's replicas, and starts the checkpoints that release it. Thread-safe. */
public final class HostSpace {

    private static final Logger log = LoggerFactory.getLogger(HostSpace.class);

    private final PeerId self;
    private final HostDirectory directory;
    private final DiskGuard disk;
    private final ServedReplicas served;
    private final NodeExecutors executors;
    private final ChurnRelease churn;
    /** The checkpoints that wait for a compaction, each with the condition that ends its wait early. */
    private final Map<CompletableFuture<Void>, BooleanSupplier> postponed = new ConcurrentHashMap<>();

    /** The results of the last {@link #copySizes}, by group. */
    private volatile Map<UUID, Measured> measured = Map.of();

    private record Measured(long checkpointIndex, long sizeBytes) {}

    /** Only the thread that calls {@link #release} uses it. */
    private CompletableFuture<Lsn> early = CompletableFuture.completedFuture(Lsn.ZERO);

    /** The same thread uses this. */
    private CompletableFuture<Void> releasing = CompletableFuture.completedFuture(null);

    HostSpace(PeerId self, HostDirectory directory, DiskGuard disk, ServedReplicas served, NodeExecutors executors) {
        this.executors = executors;
        this.self = self;
        this.directory = directory;
        this.disk = disk;
        this.served = served;
        this.churn = new ChurnRelease(directory, disk, served, executors.background(), this::checkpoint);
    }

    /** Returns the space that a copy can get. The log that is kept for absent members counts as free, because it gives way. */
    public DiskSpace measure() {
        DiskSpace now = disk.measure();
        long heldBytes = served.all().stream()
                .mapToLong(hosted -> hosted.keeper().onDisk().logBytes())
                .sum();
        return new DiskSpace(now.freeBytes() + heldBytes, now.reserveBytes());
    }

    public DiskGuard disk() {
        return disk;
    }

    /** As {@link DiskGuard#spareBytes}. */
    public long spareBytes() {
        return disk.spareBytes();
    }

    /** As {@link DiskGuard#receivableBytes}. */
    public long receivableBytes() {
        return disk.receivableBytes();
    }

    /** Returns what a new member would receive from this replica: its newest checkpoint and the entries after it. */
    public long copyBytes(ShardId shard) {
        ManagedShard hosted = served.replica(shard).orElse(null);
        if (hosted instanceof MultiMasterReplica replica) {
            Path checkpoints = directory.checkpoints(replica.descriptor().groupId());
            return new CheckpointStorage(checkpoints).newestBytes() + replica.bytesSinceCheckpoint();
        }
        return Optional.ofNullable(hosted)
                .flatMap(replica -> served.find(replica.descriptor().groupId()))
                .map(replica -> replica.driver().state())
                .map(state -> state.checkpoints().newestBytes() + state.bytesSinceCheckpoint())
                .orElse(0L);
    }

    /** Returns the {@link #copyBytes} of all replicas but witnesses. Every status asks, so a log's checkpoint is measured only once. */
    public Map<ShardId, Long> copySizes() {
        Map<ShardId, Long> sizes = new HashMap<>();
        Map<UUID, Measured> current = new HashMap<>();
        for (ServedReplicas.Served hosted : served.all()) {
            AppliedState state = hosted.driver().state();
            if (!state.isWitness()) {
                ShardDescriptor shard = hosted.shard().descriptor();
                long index = state.checkpointIndex();
                Measured checkpoint = Optional.ofNullable(measured.get(shard.groupId()))
                        .filter(known -> known.checkpointIndex() == index)
                        .orElseGet(() -> new Measured(index, state.checkpoints().newestBytes()));
                current.put(shard.groupId(), checkpoint);
                sizes.put(shard.shard(), checkpoint.sizeBytes() + state.bytesSinceCheckpoint());
            }
        }
        measured = current;
        for (MultiMasterReplica replica : served.multiMaster()) {
            ShardId shard = replica.descriptor().shard();
            sizes.put(shard, copyBytes(shard));
        }
        return sizes;
    }

    /** Returns how large each journal of messages on this node may be, as {@link JournalBudget} decides. */
    public long journalLimitBytes(DiskSpace space) {
        List<ShardId> senders = served.all().stream()
                .filter(hosted -> hosted.driver().state().application() instanceof MessageSender)
                .map(hosted -> hosted.shard().descriptor().shard())
                .toList();
        Map<ShardId, Long> sizes = senders.isEmpty() ? Map.of() : copySizes();
        return JournalBudget.limitBytes(
                senders.stream().map(shard -> sizes.getOrDefault(shard, 0L)).toList(), space.spareBytes());
    }

    /** Returns the size of each replica's newest checkpoint, by the name of its shard. */
    public Map<String, Long> checkpointSizes() {
        Map<String, Long> sizes = new HashMap<>();
        for (ServedReplicas.Served hosted : served.all()) {
            CheckpointStorage checkpoints = hosted.driver().state().checkpoints();
            sizes.put(hosted.shard().descriptor().shard().value(), checkpoints.newestBytes());
        }
        for (MultiMasterReplica replica : served.multiMaster()) {
            Path checkpoints = directory.checkpoints(replica.descriptor().groupId());
            sizes.put(replica.descriptor().shard().value(), new CheckpointStorage(checkpoints).newestBytes());
        }
        return sizes;
    }

    /** Returns true if the disk is below its reserve, or a replica has run out of space and still waits for room. */
    public boolean isFull() {
        return disk.isFull()
                || served.all().stream().anyMatch(hosted -> hosted.shard().ranOutOfSpace())
                || served.multiMaster().stream()
                        .anyMatch(replica -> replica.health().ranOutOfSpace());
    }

    /** Measures what holds the space of the disk. It reads the directories of all replicas. */
    public HeldSpace usage() {
        return HeldSpace.of(directory, served, disk);
    }

    /** Returns why a shard that this node leads takes no writes because of the log that it retains. */
    public Optional<String> retentionProblem(UUID group) {
        return served.find(group).flatMap(hosted -> hosted.shard().retention().problem());
    }

    /** Starts an early checkpoint where space is short, one at a time and only if it fits. */
    void release() {
        postponed.forEach((wait, urgent) -> {
            if (urgent.getAsBoolean()) {
                wait.complete(null);
            }
        });
        for (ServedReplicas.Served hosted : served.activity().active()) {
            AppliedState state = hosted.driver().state();
            long pending = state.bytesSinceCheckpoint();
            if (pending > 0 && !state.keepsOwnState() && hosted.shard().isShortOfSpace()) {
                long neededBytes = state.isWitness() ? 0 : state.upkeep().checkpointCostBytes(pending);
                release(hosted.shard(), hosted.checkpoints(), neededBytes);
            }
        }
        for (MultiMasterReplica replica : served.multiMaster()) {
            if (replica.bytesSinceCheckpoint() > 0 && disk.isFull()) {
                long neededBytes = replica.upkeep().checkpointCostBytes(replica.bytesSinceCheckpoint());
                release(replica, replica.schedule(), neededBytes);
            }
        }
        churn.check();
        if (releasing.isDone()) {
            releasing = CompletableFuture.runAsync(this::releaseSparedCheckpoints, executors.background());
        }
    }

    private void releaseSparedCheckpoints() {
        served.all().forEach(hosted -> hosted.driver().state().upkeep().releaseSparedCheckpoints());
        served.multiMaster().forEach(replica -> replica.upkeep().releaseSparedCheckpoints());
    }

    private void release(ManagedShard replica, CheckpointSchedule schedule, long neededBytes) {
        if (early.isDone() && disk.fitsCheckpoint(neededBytes) && schedule.beginsEarly(System.nanoTime())) {
            early = checkpoint(replica, schedule);
        }
    }

    /** Makes a checkpoint that is due. After many deletions, it waits for a compaction unless its log is long or space is short. */
    void compactAndCheckpoint(
            ManagedShard replica, CheckpointSchedule schedule, StoreUpkeep store, LongSupplier pendingBytes) {
        CompletableFuture<Void> wait = store.compactAfterDeletions(
                executors.background(), executors.compactions(), () -> disk.receivableBytes() / 2);
        postponed.put(
                wait, () -> disk.isFull() || store.isReleaseWanted() || schedule.isUrgent(pendingBytes.getAsLong()));
        report(replica, schedule, wait.thenCompose(ended -> {
            postponed.remove(wait);
            return replica.checkpoint(ShardCheckpoints.PATIENCE);
        }));
    }

    CompletableFuture<Lsn> checkpoint(ManagedShard replica, CheckpointSchedule schedule) {
        return report(replica, schedule, replica.checkpoint(ShardCheckpoints.PATIENCE));
    }

    private CompletableFuture<Lsn> report(
            ManagedShard replica, CheckpointSchedule schedule, CompletableFuture<Lsn> checkpoint) {
        return checkpoint.whenComplete((lsn, failure) -> {
            ShardId shard = replica.descriptor().shard();
            if (failure != null && served.replica(shard).equals(Optional.of(replica)) && !isClosed(replica)) {
                log.warn("[{}/{}] checkpoint failed; tried again later", self, shard, failure);
            }
            schedule.finished(failure == null);
        });
    }

    private static boolean isClosed(ManagedShard replica) {
        return replica.status().problemKind().equals(Optional.of(ReplicaProblem.Kind.CLOSED));
    }

    /** Describes the copies of a shard's data that this node keeps outside of the replica, each with the step that removes it. */
    public List<String> strayCopies(ManagedShard replica) {
        return new StrayCopies(directory, replica.descriptor()).find();
    }

    /** Returns the directory for saved messages, which may not exist yet. */
    public Path undelivered() {
        return directory.undelivered();
    }
}
