package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamage;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DamageReports;
import io.quorate.wal.archive.ReadAllowance;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.Slot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The archives that a node writes: what they share, how they end, and what is wrong with them. Thread-safe. */
public final class RunningArchives {
    private static final Logger log = LoggerFactory.getLogger(RunningArchives.class);

    /** How long an archiver may write after it has lost its slot or its leadership, or when the node stops. */
    private static final Duration LAST_WRITE = Duration.ofSeconds(10);

    /** How long a shard refuses writes after its archives were completed. If its removal fails, it takes them again by itself. */
    private static final Duration HOLD = Duration.ofSeconds(10);

    private static final Rejected ENDING = new Rejected(
            RejectReason.ARCHIVE_BEHIND, "the shard's archive is being completed, because the shard or its node ends");

    /** An archive that is written, but cannot restore all that it should. */
    public record Damaged(ShardId shard, String slot, String place, Standing standing, ArchiveDamage damage) {}

    final ReadAllowance allowance = new ReadAllowance();

    private final Function<SlotSource, Optional<Archiver>> starter;
    /** Also those that are making their last write. */
    private final List<Archiver> archivers = new CopyOnWriteArrayList<>();
    /** The end of each hold, as {@link System#nanoTime}, by group. */
    private final Map<UUID, Long> holds = new ConcurrentHashMap<>();

    private volatile BiPredicate<ManagedShard, LogHistory> isSeparate = (shard, history) -> false;
    private volatile Function<ManagedShard, Optional<Bytes>> origins = shard -> Optional.empty();

    private volatile Optional<BiFunction<ManagedShard, String, DamageReports>> reports = Optional.empty();

    /** @param starter returns the archiver of an active slot, and starts it if it is not running yet */
    RunningArchives(Function<SlotSource, Optional<Archiver>> starter) {
        this.starter = starter;
    }

    /** Sets what tells whether a shard is an independent copy of a log, and so not its successor. */
    public void recognizeCopiesWith(BiPredicate<ManagedShard, LogHistory> test) {
        isSeparate = test;
    }

    /** Sets what tells a restore in another cluster where a shard runs. It must be quick. */
    public void describeOriginsWith(Function<ManagedShard, Optional<Bytes>> describe) {
        origins = describe;
    }

    /** Sets where the lasting damage of a shard's archive at a place is reported. It applies to the archivers that start later. */
    public void reportDamageTo(BiFunction<ManagedShard, String, DamageReports> receiver) {
        reports = Optional.of(receiver);
    }

    Optional<DamageReports> reportsOf(ManagedShard shard, String place) {
        return reports.map(receiver -> receiver.apply(shard, place));
    }

    Optional<Bytes> originOf(ManagedShard shard) {
        return origins.apply(shard);
    }

    ArchiveOwner ownerOf(ManagedShard shard) {
        return ArchiveOwner.of(shard, isSeparate);
    }

    /** Returns why a shard must not write to a place. Blocking. */
    public Optional<String> objection(ManagedShard shard, ArchiveStore store, String place) throws IOException {
        return Archive.find(store).flatMap(archive -> ownerOf(shard).objectionTo(archive.manifest(), place));
    }

    void add(Archiver archiver) {
        archivers.add(archiver);
    }

    /** Interrupts the archivers whose last write takes too long, and forgets what has ended. */
    void expire() {
        archivers.removeIf(archiver -> archiver.expire(LAST_WRITE));
        holds.values().removeIf(end -> System.nanoTime() - end >= 0);
    }

    /** Passes a sender's refusal of appends on, unless the shard is held anyway. */
    synchronized void pushBack(ManagedShard shard, Optional<Rejected> refusal) {
        boolean held = !holds.isEmpty() && holds.containsKey(shard.descriptor().groupId());
        shard.shipping().pushBack(held ? Optional.of(ENDING) : refusal);
    }

    /** Returns what the checks of the archives have found. */
    public List<Damaged> damaged() {
        return archivers.stream()
                .flatMap(archiver -> archiver.damage().stream()
                        .map(damage -> new Damaged(
                                archiver.source.shard().descriptor().shard(),
                                archiver.source.slot(),
                                ArchiveTarget.parse(archiver.source.target()).place(),
                                archiver.source.shard().shipping().standing(),
                                damage)))
                .toList();
    }

    /** Returns the way to end a slot's archive, if it has one. The shard must be led here. */
    public Optional<ArchiveEnding> ending(ManagedShard shard, String slotName, Duration wait) {
        return archiveSlots(shard).stream()
                .filter(slot -> slot.name().equals(slotName))
                .findAny()
                .map(slot -> ending(shard, slot, wait));
    }

    private ArchiveEnding ending(ManagedShard shard, Slot slot, Duration wait) {
        SlotSource source = new SlotSource(shard, slot.name(), slot.target());
        Optional<Archiver> archiver =
                slot.condition() == Slot.Condition.ACTIVE ? starter.apply(source) : Optional.empty();
        return new ArchiveEnding(source, slot, archiver, wait);
    }

    private static List<Slot> archiveSlots(ManagedShard shard) {
        return shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> ArchiveTarget.isOne(slot.target()))
                .toList();
    }

    /** Completes the archives of a shard that was demoted or is about to be removed, and returns what they lack. It takes up to twice the wait. */
    public List<String> complete(ManagedShard shard, Duration wait) {
        List<Slot> slots = archiveSlots(shard);
        List<ArchiveEnding> endings = slots.stream()
                .map(slot -> ending(shard, slot, wait.dividedBy(slots.size())))
                .toList();
        endings.forEach(ArchiveEnding::flush);
        UUID group = shard.descriptor().groupId();
        List<String> shortfalls = endings.stream()
                .flatMap(ending -> ending.finish(() -> hold(shard, wait.plus(HOLD))).stream())
                .toList();
        holds.computeIfPresent(group, (same, end) -> System.nanoTime() + HOLD.toNanos());
        shortfalls.forEach(shortfall -> log.warn("[{}] {}", shard.descriptor().shard(), shortfall));
        return shortfalls;
    }

    private synchronized void hold(ManagedShard shard, Duration duration) {
        holds.put(shard.descriptor().groupId(), System.nanoTime() + duration.toNanos());
        shard.shipping().pushBack(Optional.of(ENDING));
    }

    /** Lets all archivers write what their shards have applied, because no other node may be left to do so. */
    void drain() {
        long deadline = System.nanoTime() + LAST_WRITE.toNanos();
        archivers.forEach(archiver -> hold(archiver.source.shard(), LAST_WRITE.plus(HOLD)));
        archivers.forEach(Archiver::leave);
        for (Archiver archiver : archivers) {
            archiver.awaitLastWrite(deadline)
                    .ifPresent(why -> log.warn(
                            "[{}] the archive may lack the entries after {} until a leader continues it: {}",
                            archiver.source.name(),
                            archiver.archived(),
                            why));
        }
    }

    void close() {
        archivers.forEach(archiver -> archiver.expire(Duration.ZERO));
        archivers.clear();
    }
}
