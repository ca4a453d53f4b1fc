package io.quorate.statemachine.shard.multimaster;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.host.AppendListener;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.shard.ServingGate;
import io.quorate.statemachine.shard.read.QueryRunner;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.apply.StoreUpkeep;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.RecentFailures;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.store.hosted.VersionSurvey;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.ReplicaProblem;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObjects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A replica of a shard without a leader, as the node serves it. It refuses what needs a total order. Thread-safe. */
public final class MultiMasterReplica implements ManagedShard {
    private final ShardDescriptor descriptor;
    private final MultiMasterGroup group;
    private final CheckpointedStore store;
    private final NodeContext node;
    private final CheckpointSchedule schedule;
    private final ShardMetrics metrics;
    private final QueryRunner queries;
    private final Executor checkpoints;
    private final Executor digests;
    private final ServingGate gate;
    private volatile boolean closed;

    /** The engine opens and closes the group and the store. */
    public MultiMasterReplica(
            ShardDescriptor descriptor,
            MultiMasterGroup group,
            CheckpointedStore store,
            NodeContext node,
            CheckpointSchedule schedule) {
        this.descriptor = descriptor;
        this.group = group;
        this.store = store;
        this.node = node;
        this.schedule = schedule;
        this.metrics = new ShardMetrics(descriptor.shard());
        store.upkeep().reportTo(metrics);
        group.gauges().forEach((name, gauge) -> metrics.gauge(name, gauge::getAsLong));
        this.queries = new QueryRunner(
                descriptor.shard(), query -> new QueryResult(applied(), group.query(query)), node.executors());
        this.checkpoints = node.executors().backgroundLane("a checkpoint", descriptor.shard());
        this.digests = node.executors().backgroundLane("a digest", descriptor.shard());
        this.gate = node.gates().apply(this);
    }

    public MultiMasterGroup group() {
        return group;
    }

    public CheckpointSchedule schedule() {
        return schedule;
    }

    public StoreUpkeep upkeep() {
        return store.upkeep();
    }

    public ReplicaHealth health() {
        return store.health();
    }

    /** Called every few milliseconds. Returns true if the caller must write a checkpoint and report it to the {@link #schedule}. */
    public boolean tick(long nowNanos) {
        queries.expire(nowNanos);
        return !closed && schedule.isDue(store.bytesSinceCheckpoint(), nowNanos);
    }

    /** Copies the current state in the form of an ordered shard's state at LSN 1, so that the same restore can load it. */
    public void copyState(long id, int partBytes, StateCopy.Receiver receiver) {
        ShippedState.Copy copy = new ShippedState.Copy(id, LogHistory.of(descriptor.groupId()), new Lsn(1), 0, 0);
        try (PinnedState state = new PinnedState(store.pins().at(Long.MIN_VALUE))) {
            StateCopy.cut(state, copy, partBytes, receiver);
        }
    }

    public long bytesSinceCheckpoint() {
        return store.bytesSinceCheckpoint();
    }

    private Lsn applied() {
        return new Lsn(group.progress().applied());
    }

    @Override
    public ShardDescriptor descriptor() {
        return descriptor;
    }

    @Override
    public Ordering ordering() {
        return Ordering.PER_ORIGIN;
    }

    @Override
    public void appendAll(List<LogRecord> records, WriteConcern concern, Duration timeout, AppendListener listener) {
        if (gate.rejects(records, listener)) {
            return;
        }
        List<Bytes> commands = new ArrayList<>(records.size());
        int[] positions = new int[records.size()];
        int bytes = 0;
        MultiMasterGroup.Outcomes counted = (position, outcome) -> {
            if (outcome instanceof Rejected rejected) {
                metrics.rejected(rejected.reason());
            }
            listener.completed(position, outcome);
        };
        for (int i = 0; i < records.size(); i++) {
            Optional<Rejected> refusal = refusal(records.get(i));
            if (refusal.isPresent()) {
                counted.completed(i, refusal.get());
            } else {
                positions[commands.size()] = i;
                commands.add(records.get(i).payload());
                bytes += records.get(i).length();
            }
        }
        if (!commands.isEmpty()) {
            long began = System.nanoTime();
            int last = commands.size() - 1;
            metrics.submitted(commands.size(), bytes);
            group.write(commands, concern, timeout, (i, outcome) -> {
                if (i == last && !(outcome instanceof Rejected)) {
                    metrics.answered(System.nanoTime() - began);
                }
                counted.completed(positions[i], outcome);
            });
        }
    }

    private Optional<Rejected> refusal(LogRecord record) {
        if (closed) {
            return Optional.of(
                    new Rejected(RejectReason.UNAVAILABLE, "shard " + descriptor.shard() + " is closing on this node"));
        }
        if (record.isConditional()) {
            String what = record.keyDigest().isPresent() ? "idempotency keys" : "fenced appends";
            return Optional.of(new Rejected(RejectReason.INVALID, lacks(what, "use a Raft or Paxos shard")));
        }
        if (record.kind() != EntryKind.USER || record.writer() != 0) {
            return Optional.of(new Rejected(RejectReason.INVALID, lacks("writer sessions", "use a newer client")));
        }
        int limit = node.limits().maxRecordBytes();
        return record.length() <= limit
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.TOO_LARGE, "a record of " + record.length() + " bytes; the limit is " + limit));
    }

    private String lacks(String feature, String instead) {
        return "shard " + descriptor.shard() + " is a gossip shard without a leader or a total order, so it has no "
                + feature + "; " + instead;
    }

    private <T> CompletableFuture<T> refuseRead(String feature, String instead) {
        return CompletableFuture.failedFuture(
                new ReadUnavailableException(RejectReason.INVALID, lacks(feature, instead)));
    }

    private CompletableFuture<AppendOutcome> refuseChange(String feature) {
        return CompletableFuture.completedFuture(
                new Rejected(RejectReason.INVALID, lacks(feature, "use a Raft or Paxos shard")));
    }

    @Override
    public CompletableFuture<Lsn> readBarrier(ReadConsistency consistency, Duration timeout) {
        return isLocal(consistency) ? CompletableFuture.completedFuture(applied()) : refuseConsistency();
    }

    private static boolean isLocal(ReadConsistency consistency) {
        return consistency instanceof ReadConsistency.Eventual
                || consistency instanceof ReadConsistency.Session session
                        && session.atLeast().equals(Lsn.ZERO);
    }

    private <T> CompletableFuture<T> refuseConsistency() {
        return refuseRead(
                "linearizable reads, bounded staleness or reads at an LSN",
                "read with eventual consistency, and pass a session token to see your own writes");
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadConsistency consistency, Duration timeout) {
        if (!isLocal(consistency)) {
            return refuseConsistency();
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        CompletableFuture<QueryResult> answer = new CompletableFuture<>();
        gate.read(() -> group.awaitSession(query, timeout)).whenComplete((covered, failure) -> {
            if (failure == null) {
                queries.ask(query, deadline, answer);
            } else {
                answer.completeExceptionally(Completions.cause(failure));
            }
        });
        return node.executors().forCaller(answer);
    }

    @Override
    public CompletableFuture<LogSlice> tail(Lsn from, SliceLimits limits, Duration wait) {
        return refuseRead("log that can be read by LSN", "scan or export its keys");
    }

    @Override
    public CompletableFuture<StateDigest> digest() {
        return CompletableFuture.supplyAsync(group::digest, digests)
                .thenApply(found -> new StateDigest(
                        new Position(new Lsn(found.applied()), 0, found.applied(), 0), found.sha256(), found.keys()));
    }

    @Override
    public CompletableFuture<Lsn> checkpoint(Duration timeout) {
        return CompletableFuture.supplyAsync(this::checkpointNow, checkpoints);
    }

    private Lsn checkpointNow() {
        long began = System.nanoTime();
        Lsn covered = applied();
        try {
            group.checkpoint();
        } catch (IOException e) {
            throw failed(new UncheckedIOException("checkpoint of shard " + descriptor.shard() + " failed", e));
        } catch (RuntimeException e) {
            throw failed(e);
        }
        metrics.checkpointed(System.nanoTime() - began);
        return covered;
    }

    /** A full disk is reported by itself, and only while it lasts. */
    private RuntimeException failed(RuntimeException failure) {
        if (!node.disk().isFull()) {
            metrics.failures().checkpointFailed(failure);
        }
        return failure;
    }

    @Override
    public LogStatus status() {
        MultiMasterGroup.Progress now = group.progress();
        Optional<ReplicaProblem> problem = now.problem()
                .map(text -> group.awaitsRemoval()
                        ? new ReplicaProblem(ReplicaProblem.Kind.LEAVING, text)
                        : ReplicaProblem.failed(text))
                .or(health()::failure)
                .or(() -> store.diskFull().map(ReplicaProblem::diskFull))
                .or(health()::noticed);
        // It needs no target beyond a transfer: the only replica with some of the known writes may be down.
        boolean fetches = now.known() > now.applied()
                && node.transfers().progressOf(descriptor().groupId()).isPresent();
        return new LogStatus(
                node.self(),
                Optional.empty(),
                0,
                new Lsn(now.applied()),
                now.applied(),
                now.known(),
                now.receivedBytes(),
                node.addresses().locate(now.peers()),
                LogVersions.FIRST,
                problem.map(ReplicaProblem::text),
                problem.map(ReplicaProblem::kind),
                fetches ? now.known() : 0);
    }

    @Override
    public CompletableFuture<VersionSurvey> surveyVersions() {
        return refuseRead("log versions", "it needs no upgrade");
    }

    @Override
    public CompletableFuture<AppendOutcome> raiseVersions(LogVersions wanted, Duration timeout) {
        return refuseChange("log versions");
    }

    @Override
    public ShardShipping shipping() {
        throw new UnsupportedOperationException(lacks("standbys or archives", "add a replica, or export it"));
    }

    @Override
    public Membership membership() {
        throw new UnsupportedOperationException(lacks("members of its own to change", "use ClusterAdmin"));
    }

    @Override
    public List<SlotStatus> slots() {
        return List.of();
    }

    @Override
    public CompletableFuture<AppendOutcome> changeSlot(SlotCommand command, Duration timeout) {
        return refuseChange("replication slots");
    }

    @Override
    public StripedObjects.Listing objects() {
        return StripedObjects.Listing.EMPTY;
    }

    @Override
    public CompletableFuture<AppendOutcome> changeObject(StripeCommand command, Duration timeout) {
        return refuseChange("striped objects");
    }

    @Override
    public boolean isIdle() {
        return group.isIdle();
    }

    @Override
    public RecentFailures recentFailures() {
        metrics.failures().mergeChecked(group.mergeProblem());
        return metrics.failures();
    }

    @Override
    public MetricRegistry metrics() {
        return metrics.registry();
    }

    /** Stops taking appends and queries; the host closes the group. */
    @Override
    public void close() {
        closed = true;
        queries.close();
        health().close();
    }
}
