package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.store.hosted.LogFork;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One {@link SlotSender} for each slot that has a target, of each shard that this node leads. Thread-safe; {@link #look} is called now and
 * then.
 */
public final class StandbyShippers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StandbyShippers.class);
    static final Backoff BACKOFF = Backoff.inNanos(Duration.ofMillis(100), Duration.ofSeconds(10));

    /** Of one shard's life. */
    private record Key(UUID group, String slot, Slot.Condition condition) {}

    private final Function<String, StandbyLink> connect;
    private final ShippingConfig config;
    private final RandomGenerator random;
    private final ThreadOwner threads;
    private final Map<Key, SlotSender> running = new HashMap<>();
    private final RunningArchives archives = new RunningArchives(this::archiverOf);
    private boolean closed;
    private volatile Introductions introductions = (primary, slot, target, ask) -> () -> false;

    /** Tells a standby who its primary is, on each new connection and before any entry. */
    public interface Introductions {
        /**
         * Returns a check of whether this must be repeated, as after the drop of a second slot to the same standby.
         *
         * @param ask sends the text of a {@link NoteLink}
         */
        BooleanSupplier introduce(
                ManagedShard primary, String slot, ShipTarget target, Function<String, NoteLink.Reply> ask);

        /** Returns why a standby belongs to another primary, so that it must not even be greeted. Blocking. */
        default Optional<String> objectionTo(
                ManagedShard primary, ShipTarget target, Function<String, NoteLink.Reply> ask) {
            return Optional.empty();
        }

        /** Returns why a connection leads to another cluster than that of the slot's standby, whose answers must not count. Blocking. */
        default Optional<String> objectionToReceiver(
                ManagedShard primary, String slot, ShipTarget target, Function<String, NoteLink.Reply> ask) {
            return Optional.empty();
        }

        /** Returns true if a sealed shard may still send its data to this half. Blocking. */
        default boolean mayRefill(ShardId sealed, ShardId half) {
            return true;
        }

        /**
         * Returns true if a receiver that was promoted may be an independent copy, which must not fence the primary. Its history alone does
         * not tell. Blocking.
         */
        default boolean mayBeCopy(
                ManagedShard primary, LogHistory receiver, Lsn slotPosition, Function<String, NoteLink.Reply> ask) {
            return false;
        }
    }

    /**
     * @param tls for connections to standbys, which take the certificates of this cluster
     * @param config for everything else outside of it
     */
    public StandbyShippers(Optional<TlsFiles> tls, ShippingConfig config, RandomGenerator random, ThreadOwner threads) {
        this.threads = threads;
        this.config = config;
        Function<String, StandbyLink> http = config.http()
                .map(HttpStandbyLink::connector)
                .orElse(address -> {
                    throw new StandbyLostException(
                            "to reach a standby over HTTP, the node's configuration needs a 'shippingKey'");
                });
        this.connect = address ->
                ShipTarget.isHttp(address) ? http.apply(address) : new GrpcStandbyLink(address, tls, Optional.empty());
        this.random = random;
    }

    /** Applies to the senders that start from now on. */
    public void introduceWith(Introductions next) {
        introductions = next;
    }

    /** Returns the archives that this node writes. */
    public RunningArchives archives() {
        return archives;
    }

    /** An archive may end before the next {@link #look} has begun it. */
    private synchronized Optional<Archiver> archiverOf(SlotSource source) {
        Key key = new Key(source.shard().descriptor().groupId(), source.slot(), Slot.Condition.ACTIVE);
        if (closed) {
            return Optional.empty();
        }
        if (running.containsKey(key) && !running.get(key).serves(source)) {
            running.remove(key).dismiss();
        }
        return Optional.of((Archiver) running.computeIfAbsent(key, absent -> begin(source, key.condition())));
    }

    /** Returns a link for notes, which connects at its first use. */
    public NoteLink noteLink(String address) {
        return new NoteLink(() -> connect.apply(address));
    }

    /** Begins and ends what the slots of these shards ask for. */
    public synchronized void look(Collection<ManagedShard> shards) {
        Map<Key, SlotSource> wanted = new HashMap<>();
        Set<UUID> led = new HashSet<>();
        for (ManagedShard shard : shards) {
            // A shard without slots matters only if a sender may have to be dismissed.
            if ((!running.isEmpty() || !shard.slots().isEmpty())
                    && shard.status().leads()) {
                led.add(shard.descriptor().groupId());
                for (SlotStatus status : shard.slots()) {
                    source(shard, status.slot())
                            .ifPresent(source -> wanted.put(
                                    new Key(
                                            shard.descriptor().groupId(),
                                            source.slot(),
                                            status.slot().condition()),
                                    source));
                }
            }
        }
        running.entrySet().removeIf(entry -> {
            boolean over = !entry.getValue().serves(wanted.get(entry.getKey()));
            if (over && led.contains(entry.getKey().group())) {
                entry.getValue().dismiss();
            } else if (over) {
                entry.getValue().resign();
            }
            return over;
        });
        if (!closed) {
            wanted.forEach((key, source) -> running.computeIfAbsent(key, absent -> begin(source, key.condition())));
        }
        archives.expire();
        pushBack(shards.stream()
                .filter(shard -> shard.ordering() == Ordering.TOTAL)
                .toList());
    }

    /**
     * Finds where the log of a former primary left that of its successor. Blocking.
     *
     * @param promotion the last entry that the successor had when it was promoted
     * @param successor where it is, if that is known apart from the slots
     * @throws ReadUnavailableException if this node cannot read the shard's log as its leader now
     */
    public LogFork findFork(ManagedShard shard, Lsn promotion, Optional<ShipTarget> successor) {
        try {
            return new ForkFinder(shard, promotion, connect).find(successor);
        } catch (StandbyLostException e) {
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, e.getMessage());
        }
    }

    /**
     * Returns why no successor of a former primary is proven to hold its log up to an entry now, or nothing if one is. Blocking.
     *
     * @param successor where it is, if that is known apart from the slots
     */
    public Optional<String> checkSuccessor(ManagedShard shard, Lsn last, Optional<ShipTarget> successor) {
        return new SuccessorCheck(shard, last, connect).objection(successor, threads);
    }

    /**
     * Returns whether the reader of a slot has ever confirmed an entry. Blocking.
     *
     * @throws ReadUnavailableException if this node cannot tell now
     */
    public static boolean wasConfirmed(ManagedShard shard, String slot) {
        try {
            return new SlotSource(shard, slot, "").wasConfirmed();
        } catch (StandbyLostException e) {
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, e.getMessage());
        }
    }

    private void pushBack(Collection<ManagedShard> shards) {
        Map<UUID, Rejected> refusals = new HashMap<>();
        running.forEach((key, sender) -> sender.backPressure().ifPresent(why -> refusals.put(key.group(), why)));
        for (ManagedShard shard : shards) {
            archives.pushBack(
                    shard,
                    refusals.isEmpty()
                            ? Optional.empty()
                            : Optional.ofNullable(
                                    refusals.get(shard.descriptor().groupId())));
        }
    }

    private static Optional<SlotSource> source(ManagedShard shard, Slot slot) {
        if (slot.target().isEmpty()
                || slot.condition() != Slot.Condition.ACTIVE && ArchiveTarget.isOne(slot.target())) {
            return Optional.empty();
        }
        SlotSource source = new SlotSource(shard, slot.name(), slot.target());
        try {
            check(slot.target());
            return Optional.of(source);
        } catch (IllegalArgumentException e) { // checked where the slot was made, perhaps by a newer build
            log.warn("[{}] {}", source.name(), e.getMessage());
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if it is no target of a slot; says why */
    public static void check(String target) {
        if (ArchiveTarget.isOne(target)) {
            ArchiveTarget.checkNew(target);
        } else {
            ShipTarget.parse(target);
        }
    }

    /** @throws PlaceRefusedException if the target of a slot is an archive at a place that this node must not use */
    public void checkPlace(String target) {
        if (ArchiveTarget.isOne(target)) {
            config.checkArchivePlace(ArchiveTarget.parse(target).place());
        }
    }

    private SlotSender begin(SlotSource source, Slot.Condition condition) {
        SlotSender sender;
        if (ArchiveTarget.isOne(source.target())) {
            Archiver archiver = new Archiver(source, config, BACKOFF, random.nextLong(), threads, archives);
            archives.add(archiver);
            sender = archiver;
        } else if (condition == Slot.Condition.ACTIVE) {
            sender = new StandbyShipper(source, connect, introductions, BACKOFF, random.nextLong(), threads);
        } else {
            sender = new PromotionWatch(source, connect, introductions, threads);
        }
        sender.start();
        return sender;
    }

    /** Begins no more senders, and waits some seconds for the archives to get what their shards have applied. */
    public void drainArchives() {
        synchronized (this) {
            closed = true;
        }
        archives.drain();
    }

    @Override
    public synchronized void close() {
        closed = true;
        running.values().forEach(SlotSender::close);
        running.clear();
        archives.close();
    }
}
