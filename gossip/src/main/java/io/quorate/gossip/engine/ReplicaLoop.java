package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.SuspectKeys;
import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.gossip.replication.WriteRefusal;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.wal.engine.EventLoop;
import io.quorate.wal.engine.FairPool;
import io.quorate.wal.engine.Work;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link GossipReplica} and its state on one event loop. All events that are queued share one {@link #settle}, and all writes that
 * arrive during an fsync share the next one. The methods that are not private are thread-safe.
 */
final class ReplicaLoop {
    private static final Logger log = LoggerFactory.getLogger(ReplicaLoop.class);
    private static final long MAX_INBOUND_BYTES = 64 << 20;
    private static final Duration CONFIGURE_TIMEOUT = Duration.ofSeconds(4);

    private final GroupParts parts;
    private final Origin self;
    private final String name;
    private final ReplicaLog replicaLog;
    private final GossipReplica core;
    private final EventLoop loop;
    private final ClientWrites writes;
    private final LogWorker disk;
    private final SpaceLimits space;
    private final ReplicaLinks links;
    private final PushBuffer pushes;
    private final Handover handover;
    private final SnapshotFetch fetch;
    private final AwaitedFile awaited;
    private final LoopConditions conditions = new LoopConditions();
    private final AtomicLong inboundBytes = new AtomicLong();
    private final AtomicBoolean tickQueued = new AtomicBoolean();

    private StoredKeys keys;
    private ClockGuard clock;
    private boolean halted;
    private boolean settleQueued;
    private boolean collecting;
    private long durableVersion;
    private Optional<String> snapshotProblem = Optional.empty();
    private volatile Optional<String> stopped = Optional.empty();
    private volatile Published published;
    private volatile boolean handedOver;
    private volatile List<SuspectKeys.Suspect> suspects = List.of();

    /** Replays the log onto the restored store. The caller closes the log if this fails. */
    ReplicaLoop(GroupParts parts, ReplicaFile file, ReplicaLog replicaLog) throws IOException {
        this.parts = parts;
        this.self = file.self();
        this.name = self.peer() + "/" + parts.shard().shard();
        this.replicaLog = replicaLog;
        this.keys = new StoredKeys(parts.store(), parts.policy());
        VersionVector checkpoint = keys.applied();
        replicaLog.replay(checkpoint, keys::apply);
        keys.flush();
        this.core = new GossipReplica(
                self, file.replicas(), replicaLog.state(), checkpoint, ReplicationSettings.DEFAULT, parts.mark());
        core.checkpointed(checkpoint);
        this.clock = new ClockGuard(keys.state());
        this.space = new SpaceLimits(parts.store(), core, replicaLog, checkpoint);
        core.admitOnly(batch -> space.admits(batch) && clock.admits(batch));
        this.durableVersion =
                replicaLog.state().replicas().map(ReplicaSet::version).orElse(-1L);
        this.loop = new EventLoop(FairPool.lane(
                parts.threads().loops(), Work.of("the event loop", parts.shard().shard(), Work.Pace.PROMPT), 1));
        this.writes = new ClientWrites(self, core, space, parts.mark());
        this.disk = new LogWorker(replicaLog, core, parts.threads(), this::post);
        this.links = new ReplicaLinks(parts, file, name);
        this.pushes = new PushBuffer(links::send, this::settleAfter, System.nanoTime());
        this.handover = new Handover(self, core, parts.files());
        this.fetch = new SnapshotFetch(parts);
        this.awaited = new AwaitedFile(parts.files().awaited(), core.awaited());
        publish();
    }

    boolean isHandedOver() {
        return handedOver;
    }

    Published published() {
        return published;
    }

    Origin self() {
        return self;
    }

    long logBytes() {
        return replicaLog.sizeBytes();
    }

    long waitingBytes() {
        return writes.bytes();
    }

    private void post(Runnable event) {
        post(event, () -> {});
    }

    private void post(Runnable event, Runnable ifStopped) {
        loop.post(() -> {
            if (stopped.isPresent() || !guarded(event)) {
                ifStopped.run();
            } else if (!settleQueued) {
                settleQueued = true;
                loop.post(() -> {
                    settleQueued = false;
                    if (stopped.isEmpty()) {
                        guarded(this::settle);
                    }
                });
            }
        });
    }

    private void settleAfter(long nanos) {
        parts.threads().timer().schedule(() -> post(() -> {}), nanos, TimeUnit.NANOSECONDS);
    }

    private boolean guarded(Runnable task) {
        try {
            keys.runWith(parts.threads().largeKeys(), task);
            return true;
        } catch (RuntimeException | Error e) {
            log.error("[{}] the replica stops", name, e);
            stop("the replica has stopped: " + e);
            parts.store().failed(e);
            return false;
        }
    }

    private void stop(String why) {
        if (stopped.isEmpty()) {
            stopped = Optional.of(why);
            fetch.cancel();
            writes.abandon(published.applied().get(core.writer()), why);
            rejectQueued();
            conditions.failAll(unavailable());
            handover.failAll(unavailable());
            publish();
        }
    }

    private void rejectQueued() {
        writes.rejectQueued(new Rejected(RejectReason.UNAVAILABLE, name + ": " + stopped.orElseThrow()));
    }

    private ReadUnavailableException unavailable() {
        return new ReadUnavailableException(RejectReason.UNAVAILABLE, name + ": " + stopped.orElseThrow());
    }

    void write(ClientWrites.Request request) {
        writes.offer(request);
        post(() -> {}, this::rejectQueued);
    }

    /** Drops the packet if too many wait; anti-entropy repairs that. */
    void receive(Delivery delivery, int sizeBytes) {
        ReplicationPacket packet = delivery.packet();
        if (!packet.to().equals(self) || inboundBytes.get() > MAX_INBOUND_BYTES) {
            return;
        }
        inboundBytes.addAndGet(sizeBytes);
        post(() -> {
            inboundBytes.addAndGet(-sizeBytes);
            links.learn(delivery);
            if (core.replicas().contains(packet.from())) {
                clock.heard(packet.from(), packet.clockMillis());
            }
            core.receive(packet.from(), packet.messages());
        });
    }

    void tick(long catchUpBytes) {
        if (stopped.isEmpty() && tickQueued.compareAndSet(false, true)) {
            post(() -> {
                tickQueued.set(false);
                long now = System.nanoTime();
                core.awaited().tick(System.currentTimeMillis());
                core.limitCatchUp(catchUpBytes);
                core.tick(TimeUnit.NANOSECONDS.toMillis(now));
                handover.check(TimeUnit.NANOSECONDS.toMillis(now), durableVersion);
                writes.expire(keys.applied().get(core.writer()), now);
                collecting = collecting && keys.collect(core.stable());
                space.tick();
                if (refusal().isEmpty()
                        && parts.store().diskFull().or(space::crowded).isEmpty()) {
                    writes.repair(keys);
                }
                if (suspects.isEmpty()) {
                    suspects = keys.suspectsAfter(List.of());
                }
                disk.tick(now);
            });
        }
    }

    /** Keys can be secret, so only the log names them. If the caller's recording fails, they are offered again. */
    void reportSuspectKeys(Consumer<String> causes) {
        List<SuspectKeys.Suspect> found = suspects;
        if (!found.isEmpty() && stopped.isEmpty()) {
            found.stream().map(suspect -> suspect.cause().text).distinct().forEach(causes);
            found.forEach(suspect -> log.warn("[{}] suspect key {}", name, suspect));
            post(() -> suspects = keys.suspectsAfter(found));
        }
    }

    void checkpointed(VersionVector covered) {
        post(() -> {
            core.checkpointed(covered);
            space.checkpointed(covered);
        });
    }

    private CompletableFuture<Void> await(
            Runnable first, BooleanSupplier holds, Duration timeout, Supplier<RuntimeException> late) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        post(
                () -> {
                    first.run();
                    conditions.add(holds, timeout, late, done);
                },
                () -> done.completeExceptionally(unavailable()));
        return done;
    }

    CompletableFuture<Void> awaitApplied(VersionVector token, Duration timeout) {
        Published now = published;
        if (now.applied().covers(token) && isMember(now) && stopped.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (isMember(now) && parts.mark().isForeign(token, now.applied())) {
            return CompletableFuture.failedFuture(new ReadUnavailableException(
                    RejectReason.OTHER_HISTORY,
                    "the session token is of another shard, or of an earlier one of this name; read without it"));
        }
        return await(
                () -> {},
                () -> keys.applied().covers(token) && isMember(published),
                timeout,
                () -> new ReadUnavailableException(
                        RejectReason.UNAVAILABLE,
                        isMember(published)
                                ? name + " has applied " + keys.applied() + ", but the session token needs " + token
                                : name + " is joining the shard, or was removed from it"));
    }

    private boolean isMember(Published state) {
        return state.replicas().contains(self)
                && state.progress().peers().stream().anyMatch(peer -> peer.id().equals(self.peer()));
    }

    CompletableFuture<Void> configure(ReplicaFile offered) {
        if (offered.self().joined() > self.joined()) {
            return CompletableFuture.failedFuture(new MembershipException(
                    MembershipException.Fate.MEMBERS_CHANGED,
                    "replica " + self + " was removed, and its node added again"));
        }
        return await(
                () -> adopt(offered),
                () -> durableVersion >= offered.replicas().version(),
                CONFIGURE_TIMEOUT,
                () -> new MembershipException(
                        MembershipException.Fate.INDETERMINATE, name + " has not stored the new replica set yet"));
    }

    private void adopt(ReplicaFile offered) {
        links.learn(offered.addresses());
        core.configure(offered.replicas());
    }

    CompletableFuture<Void> handOver(ReplicaFile offered, Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        post(
                () -> {
                    adopt(offered);
                    handover.begin(offered.replicas().version(), timeout, done);
                },
                () -> {
                    if (halted) {
                        done.complete(null); // Its log is not to be trusted, so it has nothing to hand over.
                    } else {
                        done.completeExceptionally(
                                new MembershipException(
                                        unavailable().getMessage()
                                                + "; restart the node to keep the writes that only it has, or stop it to give them up"));
                    }
                });
        return done;
    }

    CompletableFuture<Void> retire(ReplicaFile offered, Duration timeout) {
        Retirement retirement = new Retirement(self, offered.replicas(), core, handover);
        CompletableFuture<Void> done = new CompletableFuture<>();
        BooleanSupplier complete = () -> {
            retirement.obstacle().ifPresent(done::completeExceptionally);
            return retirement.isComplete();
        };
        post(
                () -> {
                    adopt(offered);
                    conditions.add(complete, timeout, retirement::timedOut, done);
                },
                () -> done.completeExceptionally(
                        new MembershipException(unavailable().getMessage())));
        return done;
    }

    private void settle() {
        awaited.storeIfChanged();
        VersionVector before = keys.applied();
        takeWrites();
        perform();
        keys.applyBacklog(core.writer());
        if (keys.applied() != before) {
            keys.flush();
            core.applied(keys.applied());
            takeWrites();
            perform();
        }
        publish();
        writes.answer(keys.applied().get(core.writer()));
        conditions.check(System.nanoTime());
        if (keys.hasBacklog()
                || writes.hasPostponed()
                        && !disk.isPersisting()
                        && core.refusal().isEmpty()) {
            post(() -> {});
        }
    }

    /** Writes that arrive during an fsync cannot be synced sooner, so they wait and form one batch. */
    private void takeWrites() {
        Optional<Rejected> refusal = refusal();
        if (refusal.isPresent()) {
            writes.rejectQueued(refusal.get());
        } else if (!disk.isPersisting() && writes.hasQueued()) {
            clock.tick();
            writes.propose(keys);
        }
    }

    /** An overloaded core only delays writes. */
    private Optional<Rejected> refusal() {
        return core.refusal()
                .filter(refusal -> refusal != WriteRefusal.OVERLOADED)
                .map(WriteRefusal::explanation)
                .or(() -> stopped)
                .or(handover::refusal)
                .or(() -> disk.stall(System.nanoTime()))
                .map(why -> new Rejected(RejectReason.UNAVAILABLE, name + ": " + why))
                .or(() -> disk.diskFull().map(why -> new Rejected(RejectReason.DISK_FULL, why)));
    }

    private void perform() {
        for (Action action : stopped.isEmpty() ? core.takeActions() : List.<Action>of()) {
            switch (action) {
                case Action.Persist persist -> disk.persist(persist);
                case Action.Send send -> pushes.send(send);
                case Action.Deliver deliver -> keys.enqueue(deliver.batches());
                case Action.ReadRange request -> disk.read(request);
                case Action.Stable _ -> collecting = true;
                case Action.FetchSnapshot request -> fetch(request);
                case Action.Reconfigured change -> {
                    durableVersion = change.replicas().version();
                    keys.state().retainClocks(core.replicas().replicas());
                    log.info(
                            "[{}] replicas={} version={}",
                            name,
                            change.replicas().replicas(),
                            durableVersion);
                }
                case Action.Halt halt -> {
                    log.error("[{}] {}", name, halt.reason());
                    halted = true;
                    stop(halt.reason());
                }
            }
        }
        pushes.release(writes.needsPeers(), System.nanoTime());
    }

    private void fetch(Action.FetchSnapshot request) {
        log.info("[{}] fetching a checkpoint from {}", name, request.from());
        fetch.start(links.addressOf(request.from())).whenComplete((fetched, failure) -> {
            if (failure == null) {
                post(() -> install(request, fetched), () -> fetch.giveBack(fetched));
            } else {
                post(() -> fetchFailed(request, failure.getMessage()));
            }
        });
    }

    private void fetchFailed(Action.FetchSnapshot request, String why) {
        snapshotProblem = Optional.of("cannot fetch a checkpoint from " + request.from() + ", and tries again: " + why);
        log.info("[{}] {}", name, snapshotProblem.get());
        core.snapshotFailed();
    }

    private void install(Action.FetchSnapshot request, SnapshotFetch.Fetched fetched) {
        VersionVector vector = fetched.vector();
        if (!vector.covers(request.atLeast().join(core.durable())) || vector.get(core.writer()) < core.lastProposed()) {
            fetch.giveBack(fetched);
            fetchFailed(request, "it lacks writes that this replica has");
            return;
        }
        try {
            parts.store().install(fetched.directory());
        } catch (IOException e) {
            SnapshotFetch.discard(fetched.directory());
            throw new UncheckedIOException(e.getMessage(), e);
        }
        keys = new StoredKeys(parts.store(), parts.policy());
        clock = new ClockGuard(keys.state());
        snapshotProblem = Optional.empty();
        fetch.installed();
        core.snapshotInstalled(vector);
        core.checkpointed(vector);
        log.info("[{}] installed a checkpoint at {}", name, vector);
    }

    private void publish() {
        VersionVector applied = stopped.isPresent() ? published.applied() : keys.applied();
        if (snapshotProblem.isPresent() && applied.covers(Published.known(core))) {
            snapshotProblem = Optional.empty();
        }
        Optional<String> problem = stopped.or(disk::diskFull)
                .or(() -> disk.stall(System.nanoTime()))
                .or(handover::refusal)
                .or(clock::problem)
                .or(space::crowded)
                .or(() -> core.unmergeable()
                        .map(peer -> "this replica and " + peer
                                + " each have writes that only a checkpoint holds; if that lasts, stop one of the nodes,"
                                + " run 'quorate peers remove' for it, start it again and see 'quorate salvage'"));
        handedOver = stopped.isEmpty() && handover.isComplete();
        published = Published.of(core, links.file(), applied, fetch.receivedBytes(), problem.or(() -> snapshotProblem));
    }

    /** Stops the replica, and completes when neither the loop nor the disk thread works for it. */
    CompletableFuture<Void> stop() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        loop.post(() -> {
            guarded(pushes::flush);
            stop("the shard is closed on this node");
            disk.idle().whenComplete((nothing, failure) -> idle.complete(null));
        });
        return idle;
    }

    void closeLog() throws IOException {
        replicaLog.close();
    }
}
