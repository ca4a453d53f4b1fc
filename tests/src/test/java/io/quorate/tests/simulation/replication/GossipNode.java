package io.quorate.tests.simulation.replication;

import io.quorate.gossip.conflict.WriteRefusedException;
import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.LogState;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ShardMark;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.replication.WriteRefusal;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualDisk;
import io.quorate.tests.simulation.VirtualProcess;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One origin: its disk, which outlives crashes, and a shell with a core thread and an apply thread that lag each other. */
final class GossipNode {
    static final int RESTORE_MILLIS = 400;

    private record Waiting(long sequence, WriteConcern concern) {}

    /** The disk at one moment. */
    record Image(LogState stored, List<WriteBatch> log, ReplicaState checkpoint, VersionVector awaited) {}

    final Origin origin;
    final int host;
    final VirtualProcess process;
    final VirtualDisk<StoredItem> disk;
    LogState stored = LogState.EMPTY;
    ReplicaState checkpoint;
    ReplicaState state;
    GossipReplica core;
    long clockOffsetMillis;
    int maxLagMillis = 2;
    /** The writes that the disk had before it went back to an image. */
    VersionVector forgotten = VersionVector.EMPTY;
    /** The writes that a member had forgotten, and still lacked, when it told this node what to catch up with before joining. */
    VersionVector withheld = VersionVector.EMPTY;
    /** The node does not start earlier, because restoring an image takes longer than a message without a delay. */
    long restoredMillis;
    /** How much longer than usual its messages take, by receiver. */
    final Map<Origin, Integer> delaysMillis = new TreeMap<>();

    private final GossipCluster cluster;
    private final Simulator simulator;
    private final ReplicaSet addedBy;
    private final List<WriteBatch> log = new ArrayList<>();
    private final Deque<Runnable> events = new ArrayDeque<>();
    private final Deque<WriteBatch> toApply = new ArrayDeque<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private long lastPrepared;
    private boolean writing;
    private VersionVector awaited = VersionVector.EMPTY;

    GossipNode(GossipCluster cluster, Origin origin, int host, ReplicaSet addedBy) {
        this.cluster = cluster;
        this.simulator = cluster.simulator;
        this.origin = origin;
        this.host = host;
        this.addedBy = addedBy;
        this.process = new VirtualProcess(simulator);
        this.disk = new VirtualDisk<>(simulator, simulator.oneOf(1, 5, 20), this::store);
        this.checkpoint = new ReplicaState(cluster.policy);
    }

    private void store(StoredItem item) {
        if (item instanceof WriteBatch batch && writing && batch.origin().equals(core.writer())) {
            cluster.written(batch);
        }
        stored = stored.with(item);
        if (item instanceof WriteBatch batch) {
            log.add(batch);

        } else {
            log.removeIf(batch -> stored.floor().covers(batch.lastDot()));
        }
    }

    VersionVector onDisk() {
        return stored.durable().join(checkpoint.applied);
    }

    VersionVector everOnDisk() {
        return onDisk().join(forgotten);
    }

    Image image() {
        return new Image(stored, List.copyOf(log), checkpoint, awaited);
    }

    Image emptyImage() {
        return new Image(LogState.EMPTY, List.of(), new ReplicaState(cluster.policy), VersionVector.EMPTY);
    }

    /** Stops the node, and replaces its disk. */
    void restore(Image image) {
        crash();
        simulator.trace(() -> origin + " goes back to " + image.stored());
        forgotten = forgotten.join(onDisk());
        stored = image.stored();
        checkpoint = image.checkpoint();
        awaited = image.awaited();
        log.clear();
        log.addAll(image.log());
        if (forgotten.get(origin) > onDisk().get(origin)) {
            simulator.count(GossipMilestone.OWN_WRITES_FORGOTTEN);
        }
        cluster.restored();
        restoredMillis = simulator.now() + RESTORE_MILLIS;
        simulator.after(RESTORE_MILLIS, this::start);
    }

    private void apply(WriteBatch batch) {
        state.apply(batch, cluster.forgetful.contains(batch.origin()));
    }

    boolean hasJoined() {
        return origin.joined() == 0
                || stored.marker().filter(StoredItem.Marker::joined).isPresent();
    }

    void start() {
        if (process.isUp() || simulator.now() < restoredMillis) {
            return;
        }
        simulator.trace(() -> origin + " starts with " + stored);
        process.start();
        state = checkpoint.copy();
        log.stream()
                .filter(batch -> !checkpoint.applied.covers(batch.lastDot()))
                .forEach(this::apply);
        core = new GossipReplica(origin, addedBy, stored, checkpoint.applied, cluster.settings, new ShardMark(0));
        core.checkpointed(checkpoint.applied);
        core.admitOnly(this::admits);
        core.awaited().resume(awaited);
        core.awaited().tick(clock());
        lastPrepared = 0;
        writing = false;
        tick();
    }

    private boolean admits(WriteBatch batch) {
        boolean early = state.rules.delayMillis(
                        batch.origin(), batch.writes().get(batch.writes().size() - 1), clock())
                > 0;
        if (early) {
            simulator.count(GossipMilestone.HELD_FOR_ITS_CLOCK);
        }
        return !early;
    }

    void crash() {
        simulator.trace(() -> origin + " crashes");
        process.crash();
        if (disk.crash() > 0) {
            simulator.count(GossipMilestone.UNSYNCED_WRITES_LOST);
        }
        events.clear();
        toApply.clear();
        waiting.clear();
    }

    private void tick() {
        post(() -> {
            core.awaited().tick(clock());
            core.tick(simulator.now());
        });
        if (core.refusal().isEmpty()) {
            repair();
        }
        if (simulator.chance(0.1)) {
            checkpoint = state.copy();
            VersionVector vector = checkpoint.applied;
            post(() -> core.checkpointed(vector));
        }
        process.after(cluster.settings.exchangeMillis(), this::tick);
    }

    private void repair() {
        List<Bytes> repairs = state.rules.repairs(state.store, core.settled());
        if (!repairs.isEmpty()) {
            simulator.count(GossipMilestone.LATE_WRITE_REPAIRED);
            beginWriting();
            cluster.history.repaired(propose(repairs));
        }
    }

    private void beginWriting() {
        if (!writing) {
            writing = true;
            core.beginWriting(() -> simulator.between(0, 1 << 30));
            lastPrepared = core.lastProposed();
            if (!core.writer().equals(origin)) {
                simulator.count(GossipMilestone.TEMPORARY_ORIGIN);
                if (restoredMillis > 0
                        || origin.joined() > 0
                                && cluster.nodes.values().stream().anyMatch(node -> node.restoredMillis > 0)) {
                    cluster.forgetful.add(core.writer());
                }
            }
        }
    }

    private WriteBatch propose(List<Bytes> writes) {
        WriteBatch batch = new WriteBatch(core.writer(), lastPrepared + 1, state.applied, writes);
        lastPrepared = batch.last();
        post(() -> core.propose(batch));
        return batch;
    }

    private long clock() {
        return cluster.epochMillis + simulator.now() + clockOffsetMillis;
    }

    /** Queues an event for the core's thread. */
    void post(Runnable event) {
        if (!process.isUp()) {
            return;
        }
        events.add(event);
        if (events.size() == 1) {
            process.after(simulator.between(0, maxLagMillis), () -> {
                while (!events.isEmpty()) {
                    events.remove().run();
                }
                awaited = core.awaited().deadlines();
                core.takeActions().forEach(this::perform);
                waiting.removeIf(this::answer);
            });
        }
    }

    private boolean answer(Waiting write) {
        boolean met = core.acknowledged(write.concern()) >= write.sequence();
        if (met) {
            cluster.acknowledged(new Dot(core.writer(), write.sequence()), write.concern(), core.replicas());
        }
        return met;
    }

    /** Prepares commands as one batch. Returns false if all are refused. */
    boolean write(WriteConcern concern, MergeCommand... commands) {
        if (!process.isRunning() || core.refusal().isPresent()) {
            if (process.isRunning() && core.refusal().equals(Optional.of(WriteRefusal.OVERLOADED))) {
                simulator.count(GossipMilestone.OVERLOADED);
            }
            return false;
        }
        state.rules.tick(simulator.now());
        beginWriting();
        List<Bytes> writes = new ArrayList<>();
        for (MergeCommand command : commands) {
            Dot dot = new Dot(core.writer(), lastPrepared + writes.size() + 1);
            try {
                writes.add(state.rules.prepare(state.store, command.encode(), dot, state.applied, clock()));
                cluster.history.prepared(dot, state.applied, command);
            } catch (WriteRefusedException e) {
                simulator.trace(() -> origin + " refuses a write: " + e.getMessage());
            }
        }
        if (!writes.isEmpty()) {
            WriteBatch batch = propose(writes);
            simulator.trace(() -> batch + " after " + batch.seen() + ": " + List.of(commands));
            waiting.add(new Waiting(batch.last(), concern));
        }
        return !writes.isEmpty();
    }

    private void perform(Action action) {
        simulator.trace(() -> origin + " " + action);
        if (action instanceof Action.Persist persist) {
            persist(persist.items());
        } else if (action instanceof Action.Send send) {
            send(send);
        } else if (action instanceof Action.Deliver deliver) {
            if (toApply.isEmpty()) {
                process.after(simulator.between(0, maxLagMillis), this::applyNext);
            }
            toApply.addAll(deliver.batches());
        } else if (action instanceof Action.ReadRange read) {
            disk.access(() -> post(() -> core.rangeRead(read, read(read))));
        } else if (action instanceof Action.Stable stable) {
            cluster.checkStable(stable.frontier(), core.replicas());
            if (state.collect(stable.frontier(), clock())) {
                simulator.count(GossipMilestone.TOMBSTONE_COLLECTED);
            }
        } else if (action instanceof Action.FetchSnapshot fetch) {
            fetch(fetch);
        } else if (action instanceof Action.Reconfigured) {
            state.rules.retainClocks(core.replicas().replicas());
        } else if (action instanceof Action.Halt halt) {
            throw new IllegalStateException(halt.reason());
        }
    }

    private void persist(List<StoredItem> items) {
        for (int i = 0; i < items.size(); i++) {
            if (!disk.append(items.get(i), i + 1 < items.size() ? () -> {} : () -> post(core::persisted))) {
                simulator.count(GossipMilestone.DISK_FULL);
                process.after(50, () -> persist(items));
                return;
            }
        }
    }

    private void send(Action.Send send) {
        for (Message message : send.messages()) {
            if (message instanceof Message.Push push) {
                push.batches()
                        .forEach(batch -> RuleViolation.check(
                                onDisk().covers(batch.lastDot()),
                                GossipRule.ONLY_SYNCED_IS_SENT,
                                () -> origin + " sends " + batch));
            }
        }
        GossipNode to = cluster.nodes.get(send.to());
        long sent = clock();
        VersionVector lost = forgotten.join(withheld);
        Runnable transmit = () -> cluster.network.send(
                host,
                to.host,
                () -> to.post(() -> {
                    to.state.rules.tick(simulator.now());
                    if (to.core.replicas().contains(origin)) {
                        to.state.rules.observeClock(origin, sent);
                    }
                    send.messages().forEach(message -> to.noteWithheld(message, lost));
                    to.core.receive(origin, send.messages());
                }));
        if (delaysMillis.containsKey(to.origin)) {
            simulator.after(delaysMillis.get(to.origin), transmit);
        } else {
            transmit.run();
        }
    }

    private void noteWithheld(Message message, VersionVector lostBySender) {
        if (core.refusal().equals(Optional.of(WriteRefusal.JOINING))
                && message instanceof Message.Status status
                && status.joined()
                && !status.durable().covers(lostBySender)) {
            withheld = withheld.join(lostBySender);
        }
    }

    private LogRange read(Action.ReadRange request) {
        if (!request.have().covers(stored.floor())) {
            return LogRange.EMPTY;
        }
        List<WriteBatch> batches = new ArrayList<>();
        int bytes = 0;
        for (WriteBatch batch : log) {
            if (!request.have().covers(batch.lastDot())) {
                bytes += batch.sizeBytes();
                if (!batches.isEmpty() && bytes > request.maxBytes()) {
                    return new LogRange(batches, true);
                }
                batches.add(batch);
                if (request.id() == Message.Pull.OFFER_ACCEPTED) {
                    simulator.count(GossipMilestone.WRITE_OF_A_REMOVED_REPLICA_PASSED_ON);
                } else if (!batch.origin().peer().equals(origin.peer())) {
                    simulator.count(GossipMilestone.RELAYED);
                }
            }
        }
        return new LogRange(batches, false);
    }

    private void applyNext() {
        for (int most = simulator.between(1, 8); most > 0 && !toApply.isEmpty(); most--) {
            apply(toApply.remove());
        }
        VersionVector applied = state.applied;
        post(() -> core.applied(applied));
        if (!toApply.isEmpty()) {
            process.after(simulator.between(0, maxLagMillis), this::applyNext);
        }
    }

    private void fetch(Action.FetchSnapshot request) {
        GossipNode source = cluster.nodes.get(request.from());
        List<ReplicaState> arrived = new ArrayList<>();
        cluster.network.send(
                host,
                source.host,
                () -> source.process.run(() -> {
                    ReplicaState snapshot = source.state.copy();
                    cluster.network.send(source.host, host, () -> arrived.add(snapshot));
                }));
        process.after(simulator.between(20, 120), () -> {
            Optional<ReplicaState> usable = arrived.stream()
                    .filter(snapshot -> snapshot.applied.covers(request.atLeast())
                            && snapshot.applied.get(core.writer()) >= lastPrepared)
                    .findFirst();
            usable.ifPresentOrElse(this::install, () -> post(core::snapshotFailed));
        });
    }

    private void install(ReplicaState snapshot) {
        simulator.trace(() -> origin + " installs " + snapshot.applied);
        simulator.count(
                lastPrepared > 0
                        ? GossipMilestone.SNAPSHOT_AFTER_A_HANDOVER
                        : GossipMilestone.SNAPSHOT_FOR_A_NEW_REPLICA);
        checkpoint = snapshot;
        state = snapshot.copy();
        post(() -> core.snapshotInstalled(snapshot.applied));
    }
}
