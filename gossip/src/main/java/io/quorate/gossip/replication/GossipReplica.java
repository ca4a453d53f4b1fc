package io.quorate.gossip.replication;

import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * One replica of a multi-master shard, as a pure state machine for one thread at a time. The caller reports any number of events and then
 * calls {@link #takeActions}, which combines their effects. The safety argument is in docs/internals/gossip-replication.md.
 */
public final class GossipReplica {
    private final Origin self;
    private final ReplicationSettings settings;
    private final CausalLog log;
    private final AntiEntropy antiEntropy;
    private final PeerView own;
    private final OwnOrigin writer;
    private final AwaitedReplicas awaited = new AwaitedReplicas();
    /** The other configured replicas; none once this one is removed. */
    private final Map<Origin, PeerView> peers = new TreeMap<>();

    private final List<Action> actions = new ArrayList<>();
    /** The set whose members the replica listens to. */
    private ReplicaSet replicas;
    /** Differs from {@link #replicas} only while a snapshot is fetched, whose source must not be fenced meanwhile. */
    private ReplicaSet newest;
    /** The version of the set on disk, or -1. Only this one is reported, because a crash must not undo a fence. */
    private long durableVersion;

    private Departure departure;
    private boolean joined;
    private boolean halted;
    private VersionVector floor;
    private VersionVector checkpoint = VersionVector.EMPTY;
    private final StableFrontier stable;
    private VersionVector settled = VersionVector.EMPTY;
    private boolean ticked;
    private long nowMillis;
    private long exchangedMillis;

    /**
     * Starts a replica whose state holds the checkpoint and all of the log.
     *
     * @param configured used unless the log has a newer set
     * @param checkpoint what the state was restored from
     */
    public GossipReplica(
            Origin self,
            ReplicaSet configured,
            LogState stored,
            VersionVector checkpoint,
            ReplicationSettings settings,
            ShardMark mark) {
        this.self = self;
        this.settings = settings;
        this.log = new CausalLog(stored.durable().join(checkpoint), settings.maxPendingBytes());
        this.antiEntropy = new AntiEntropy(log, settings, actions::add);
        this.own = new PeerView(self, 0);
        this.stable = new StableFrontier(settings.stableRounds());
        this.joined = self.joined() == 0
                || stored.marker().filter(StoredItem.Marker::joined).isPresent();
        this.durableVersion = stored.replicas().map(ReplicaSet::version).orElse(-1L);
        // A checkpoint that is ahead of the log is a snapshot whose marker was lost in a crash.
        this.floor = stored.durable().covers(checkpoint)
                ? stored.floor()
                : stored.floor().join(checkpoint);
        this.newest = stored.replicas()
                .filter(set -> set.version() >= configured.version())
                .orElse(configured);
        if (newest.version() < self.joined()) {
            throw new IllegalArgumentException(
                    "replica " + self + " is newer than its set, version " + newest.version());
        }
        this.writer = new OwnOrigin(self, mark, newest.version());
        adoptNewest();
        if (stored.marker().filter(marker()::equals).isEmpty()) {
            log.mark(marker());
        }
    }

    /** Limits which batches of peers are taken. A refused one stays in the peers' logs, and is asked for again later. */
    public void admitOnly(Predicate<WriteBatch> admission) {
        log.admitOnly(admission);
    }

    /** Sets this replica's part of the node's heap for ranges. It sends none that is larger, and asks ahead only while less is pending. */
    public void limitCatchUp(long bytes) {
        antiEntropy.limitTo(bytes);
    }

    /** Tells the time of a monotonic clock. Call it at least once per exchange period. */
    public void tick(long monotonicMillis) {
        nowMillis = monotonicMillis;
        if (!ticked) {
            peers.values().forEach(peer -> peer.heardMillis = nowMillis);
        } else if (nowMillis - exchangedMillis < settings.exchangeMillis()) {
            return;
        }
        ticked = true;
        exchangedMillis = nowMillis;
        if (replicas.contains(self)) {
            peers.values().forEach(peer -> peer.statusDue = true);
            antiEntropy.exchange(peers.values(), nowMillis);
            awaited.arrived(log.durable());
            writer.check(peers.values(), log.applied(), replicas.version());
            advanceFrontier();
        } else if (durableVersion == replicas.version() && log.isIdle()) {
            departure.exchange(replicas, floor, log.durable(), nowMillis);
        }
    }

    /** Takes messages. Of a replica that is not configured, only a newer replica set and awaited writes are taken. */
    public void receive(Origin from, List<Message> messages) {
        for (Message message : messages) {
            PeerView peer = peers.get(from);
            if (peer != null) {
                receive(peer, message);
            } else if (message instanceof Message.Reconfigure change) {
                configure(change.replicas());
            } else {
                receiveFromOutside(from, message);
            }
        }
    }

    private void receiveFromOutside(Origin from, Message message) {
        boolean member = replicas.contains(self) && joined;
        if (message instanceof Message.Status status) {
            if (status.version() < replicas.version()) {
                actions.add(new Action.Send(from, List.of(new Message.Reconfigure(replicas))));
            } else if (member
                    && status.version() == replicas.version()
                    && status.awaited().get(from) > 0) {
                actions.add(new Action.Send(from, List.of(awaited.offered(from, status.durable(), log.durable()))));
            }
        } else if (message instanceof Message.Pull answer) {
            departure.answered(from, answer);
        } else if (message instanceof Message.Range range && member && awaited.contains(from)) {
            antiEntropy.receivedFromRemoved(range.range());
        }
    }

    private void receive(PeerView peer, Message message) {
        switch (message) {
            case Message.Status status -> {
                checkOwnWrites(peer.origin, status.durable().get(writer()));
                if (!halted && status.awaited().get(peer.origin) == 0) {
                    peer.heard(status, self, writer(), nowMillis);
                    log.dropForgotten(peer.origin, status.durable());
                    if (!joined) {
                        awaited.resume(status.awaited().without(self));
                    }
                }
            }
            case Message.Push push ->
                push.batches().stream().filter(log::admits).forEach(this::pushed);
            case Message.Pull pull -> {
                if (!peer.reading) {
                    peer.reading = true;
                    actions.add(new Action.ReadRange(peer.origin, pull.id(), pull.have(), antiEntropy.rangeBytes()));
                }
            }
            case Message.Range range -> {
                antiEntropy.received(peer, range, nowMillis);
                peer.statusDue = true;
            }
            case Message.Reconfigure change -> configure(change.replicas());
        }
    }

    private void pushed(WriteBatch batch) {
        if (!antiEntropy.isFrozen() && log.hasRoomForPeers() && log.isNext(batch)) {
            log.accept(batch);
            antiEntropy.pushAccepted(batch.origin());
        } else {
            log.hold(batch);
        }
    }

    /** The origin was checked after the start, so this takes a machine that went back to an earlier state together with its memory. */
    private void checkOwnWrites(Origin holder, long sequence) {
        if (writer.isChosen() && sequence > lastProposed() && !halted) {
            halted = true;
            actions.clear();
            actions.add(new Action.Halt("replica " + holder + " has " + sequence + " writes of " + writer()
                    + ", but its own log has only " + lastProposed()
                    + ", so sequence numbers may have been used twice. Remove this replica from the shard, which"
                    + " sets its data aside, and add it again"));
        }
    }

    /** Returns whether {@link #beginWriting} would gain nothing by waiting for the peers. */
    public boolean isOriginSettled() {
        writer.check(peers.values(), log.applied(), replicas.version());
        return writer.isChosen() || writer.isConfirmed() || peers.isEmpty();
    }

    /** Fixes the {@link #writer} until the next start. Call it before the first write is prepared. */
    public void beginWriting(LongSupplier random) {
        if (!writer.isChosen()) {
            writer.check(peers.values(), log.applied(), replicas.version());
            writer.choose(random.getAsLong());
        }
    }

    /** Returns the origin of the replica's writes. */
    public Origin writer() {
        return writer.get();
    }

    /** Returns why the caller should prepare no further write. Batches that are already prepared may still be proposed. */
    public Optional<WriteRefusal> refusal() {
        if (!newest.contains(self)) {
            return Optional.of(WriteRefusal.REMOVED);
        }
        if (!joined) {
            return Optional.of(WriteRefusal.JOINING);
        }
        if (antiEntropy.isFrozen()) {
            return Optional.of(WriteRefusal.HANDING_OVER);
        }
        return log.isFull() ? Optional.of(WriteRefusal.OVERLOADED) : Optional.empty();
    }

    /** Returns the sequence number of the replica's last write, or 0. */
    public long lastProposed() {
        return log.accepted().get(writer());
    }

    /** Takes the replica's next batch. It must have seen all writes of other origins that were reported as {@link #applied}. */
    public void propose(WriteBatch batch) {
        if (!joined) {
            throw new IllegalStateException(self + " proposes " + batch + " before it has joined");
        }
        if (!batch.origin().equals(writer()) || !log.isNext(batch)) {
            throw new IllegalStateException(
                    self + " proposes " + batch + " after " + batch.seen() + ", but has " + log.accepted());
        }
        if (!batch.seen().with(batch.lastDot()).covers(log.applied())) {
            throw new IllegalStateException(
                    batch + " has seen " + batch.seen() + ", but " + log.applied() + " was reported as applied");
        }
        log.accept(batch);
    }

    /** Reports that the outstanding {@link Action.Persist} is on disk. */
    public void persisted() {
        List<WriteBatch> batches = new ArrayList<>();
        for (StoredItem item : log.written()) {
            if (item instanceof WriteBatch batch) {
                batches.add(batch);
                for (PeerView peer : peers.values()) {
                    peer.statusDue |= peer.origin.peer().equals(batch.origin().peer());
                }
            } else if (item instanceof StoredItem.Marker marker
                    && marker.replicas().version() > durableVersion) {
                durableVersion = marker.replicas().version();
                actions.add(new Action.Reconfigured(marker.replicas()));
            }
        }
        if (!batches.isEmpty()) {
            push(batches);
            actions.add(new Action.Deliver(List.copyOf(batches)));
        }
    }

    private void push(List<WriteBatch> batches) {
        List<WriteBatch> written = batches.stream()
                .filter(batch -> writer.isChosen() && batch.origin().equals(writer()))
                .toList();
        peers.values().forEach(peer -> peer.push(written, settings, actions::add));
    }

    /** Reports what the state holds. Every batch that was prepared on an older state must have been proposed before. */
    public void applied(VersionVector state) {
        log.applied(state);
    }

    /** Answers an {@link Action.ReadRange}. */
    public void rangeRead(Action.ReadRange request, LogRange range) {
        PeerView peer = peers.get(request.to());
        if (peer != null) {
            peer.reading = false;
            actions.add(new Action.Send(peer.origin, List.of(new Message.Range(request.id(), range))));
        } else {
            departure.rangeRead(request, range);
        }
    }

    /** Reports the oldest checkpoint that a restart may use. The log is collected up to it, as far as all replicas have it. */
    public void checkpointed(VersionVector oldestKept) {
        checkpoint = oldestKept;
    }

    /** Reports that a fetched snapshot is the state and the only checkpoint that a restart may use. */
    public void snapshotInstalled(VersionVector snapshot) {
        log.skipTo(snapshot);
        floor = floor.join(snapshot);
        log.mark(marker());
        endFetch(nowMillis);
    }

    /** Reports that no snapshot was installed. The replica takes writes for a while before it tries again. */
    public void snapshotFailed() {
        endFetch(nowMillis + settings.timeoutMillis());
    }

    private void endFetch(long notBeforeMillis) {
        if (!antiEntropy.isFetching()) {
            throw new IllegalStateException(self + " has not asked for a snapshot");
        }
        antiEntropy.snapshotEnded(notBeforeMillis);
        configure(newest);
    }

    /** Takes a replica set, unless a newer one is known. The replicas that it lacks are {@linkplain #awaited awaited}. */
    public void configure(ReplicaSet offered) {
        if (offered.version() > newest.version()) {
            writer.check(peers.values(), log.applied(), replicas.version());
            newest = offered;
        }
        if (newest.version() > replicas.version() && !antiEntropy.isFetching()) {
            peers.keySet().stream().filter(peer -> !newest.contains(peer)).forEach(awaited::begin);
            newest.replicas().forEach(awaited::end);
            adoptNewest();
            log.mark(marker());
        }
    }

    private void adoptNewest() {
        replicas = newest;
        departure = new Departure(self, replicas, settings, actions::add);
        List<Origin> others = replicas.contains(self) ? replicas.replicas() : List.of();
        peers.keySet().retainAll(others);
        others.stream()
                .filter(other -> !other.equals(self))
                .forEach(other -> peers.putIfAbsent(other, new PeerView(other, nowMillis)));
        log.dropHeld();
        antiEntropy.retain(replicas);
    }

    private void advanceFrontier() {
        own.heard(status(), self, writer(), nowMillis);
        VersionVector frontier = own.settled(log.applied(), replicas.version());
        for (PeerView peer : peers.values()) {
            frontier = frontier.meet(peer.settled(log.applied(), replicas.version()));
        }
        settled = frontier;
        stable.advance(settled, own, peers.values(), actions::add);
        // The log does not wait for the frontier, which stands still while a full disk keeps the peers' writes out.
        VersionVector collectable = checkpoint.meet(log.durable());
        for (PeerView peer : peers.values()) {
            collectable = collectable.meet(peer.version == replicas.version() ? peer.durable : VersionVector.EMPTY);
        }
        if (!floor.covers(collectable)) {
            floor = floor.join(collectable);
            log.mark(marker());
        }
    }

    /** Returns what the events since the last call ask for. */
    public List<Action> takeActions() {
        if (halted) {
            actions.removeIf(action -> !(action instanceof Action.Halt));
        } else {
            if (!antiEntropy.isFrozen()) {
                log.release();
            }
            joinIfCaughtUp();
            antiEntropy.advance(nowMillis);
            log.nextWrite().ifPresent(write -> actions.add(0, write));
            sendStatuses();
        }
        List<Action> taken = List.copyOf(actions);
        actions.clear();
        return taken;
    }

    /** Tombstones may have been collected before this replica was added, so its writes must follow all that a member then had. */
    private void joinIfCaughtUp() {
        if (!joined
                && peers.values().stream()
                        .anyMatch(peer ->
                                peer.joinTarget.filter(log.applied()::covers).isPresent())) {
            joined = true;
            log.mark(marker());
        }
    }

    private void sendStatuses() {
        for (PeerView peer : peers.values()) {
            if (peer.statusDue) {
                peer.statusDue = false;
                // A silent peer may have gone back to a set from before this replica was added.
                boolean mayLackTheSet =
                        peer.version < replicas.version() || nowMillis - peer.heardMillis > settings.timeoutMillis();
                actions.add(new Action.Send(
                        peer.origin,
                        mayLackTheSet ? List.of(new Message.Reconfigure(replicas), status()) : List.of(status())));
            }
        }
    }

    private Message.Status status() {
        return new Message.Status(
                durableVersion,
                joined,
                floor,
                log.applied().meet(log.durable()),
                log.durable(),
                log.acceptedOrHeld(),
                awaited.deadlines());
    }

    private StoredItem.Marker marker() {
        return new StoredItem.Marker(replicas, joined, floor);
    }

    /** Returns the highest own sequence number that enough of the configured replicas have on disk, or 0. */
    public long acknowledged(WriteConcern concern) {
        int required = replicas.count(concern);
        long[] sequences = new long[peers.size() + 1];
        int count = 0;
        for (PeerView peer : peers.values()) {
            sequences[count++] = peer.durable.get(writer());
        }
        sequences[count++] = log.durable().get(writer());
        Arrays.sort(sequences);
        return required > count || !replicas.contains(self) ? 0 : sequences[count - required];
    }

    /** Returns the configured replicas that are known to have an own write on disk. */
    public Set<Origin> holders(long sequence) {
        Set<Origin> holders = new TreeSet<>();
        if (log.durable().get(writer()) >= sequence && replicas.contains(self)) {
            holders.add(self);
        }
        peers.values().stream()
                .filter(peer -> peer.durable.get(writer()) >= sequence)
                .forEach(peer -> holders.add(peer.origin));
        return holders;
    }

    /** Returns the replica set in force. */
    public ReplicaSet replicas() {
        return replicas;
    }

    /** Returns the writes on this replica's disk. */
    public VersionVector durable() {
        return log.durable();
    }

    /** Returns the last {@link Action.Stable} frontier. It is empty after a restart. */
    public VersionVector stable() {
        return stable.get();
    }

    /** Returns the frontier of the last exchange, whether or not a removed replica is awaited. It can go back. */
    public VersionVector settled() {
        return settled;
    }

    /** Returns the removed replicas whose writes this one takes. The caller stores them, and tells them the time. */
    public AwaitedReplicas awaited() {
        return awaited;
    }

    /** Returns how far this replica has passed its writes on after its removal. */
    public Departure.Stage departure() {
        return departure.stage();
    }

    /** Returns a peer with which neither log nor snapshot can be exchanged, because each side lacks writes below the other's floor. */
    public Optional<Origin> unmergeable() {
        return peers.values().stream()
                .filter(peer -> !log.accepted().covers(peer.floor) && !peer.durable.covers(floor))
                .map(peer -> peer.origin)
                .findFirst();
    }

    /** Returns what is known of the other configured replicas, in their order. */
    public List<PeerProgress> peers() {
        return peers.values().stream()
                .map(peer -> new PeerProgress(
                        peer.origin, peer.durable, peer.version, peer.joined, nowMillis - peer.heardMillis))
                .toList();
    }
}
