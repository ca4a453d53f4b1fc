package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the slots of mirrors and other readers in which a write has waited for long. That is only a notice, because a reader may be a job
 * that runs from time to time. It never waits for the log, so a finding may come only with the next call. Thread-safe.
 */
public final class UnreadSlots {
    private static final Duration TOLERANCE = Duration.ofMinutes(10);

    /** The least time between two reads of the log for one slot. */
    private static final Duration PAUSE = Duration.ofMinutes(1);

    /** How long a read may pass over entries that are no writes. */
    private static final Duration SEARCH = Duration.ofMillis(20);

    private record Key(UUID group, String slot) {}

    private record Probe(CompletableFuture<Optional<Write>> first, long startedMillis) {}

    /** @param millis by this node's clock */
    private record Write(Lsn lsn, long millis) {}

    /** A running mirror does not confirm what it has no use for, so what was read counts too. */
    private final Map<Key, Lsn> read = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private final Map<Key, Probe> probes = new HashMap<>();

    /** Notes that a slot's reader has been given the entries up to one. */
    public void noteRead(ManagedShard shard, String slot, Lsn last) {
        read.put(new Key(shard.descriptor().groupId(), slot), last);
    }

    /** Returns the findings for the primaries that these replicas lead. */
    public synchronized List<ClusterFinding> findings(Collection<ManagedShard> replicas, long nowMillis) {
        List<ClusterFinding> findings = new ArrayList<>();
        Set<Key> present = new HashSet<>();
        for (ManagedShard shard : replicas) {
            for (Slot slot : readersOf(shard)) {
                Key key = new Key(shard.descriptor().groupId(), slot.name());
                present.add(key);
                Lsn position = new Lsn(Math.max(
                        slot.confirmed().value(),
                        read.getOrDefault(key, Lsn.ZERO).value()));
                firstAfter(shard, key, position, nowMillis)
                        .filter(write -> nowMillis - write.millis() >= TOLERANCE.toMillis())
                        .ifPresent(
                                write -> findings.add(finding(shard.descriptor().shard(), slot, write)));
            }
        }
        probes.keySet().retainAll(present);
        read.keySet().retainAll(present);
        return findings;
    }

    private static List<Slot> readersOf(ManagedShard shard) {
        if (shard.ordering() != Ordering.TOTAL || shard.shipping().standing().standby()) {
            return List.of();
        }
        return shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> slot.target().isEmpty()
                        && slot.condition() == Slot.Condition.ACTIVE
                        && shard.status().leads())
                .toList();
    }

    private Optional<Write> firstAfter(ManagedShard shard, Key key, Lsn position, long nowMillis) {
        Probe probe = probes.get(key);
        Optional<Write> known = Optional.ofNullable(probe)
                .flatMap(it -> it.first().getNow(Optional.empty()))
                .filter(write -> write.lsn().compareTo(position) > 0);
        if (known.isEmpty() && (probe == null || Math.abs(nowMillis - probe.startedMillis()) >= PAUSE.toMillis())) {
            long offsetMillis = shard.shipping().clockBehindMillis();
            CompletableFuture<Optional<Write>> first = shard.tail(position.next(), SliceLimits.DEFAULT, SEARCH)
                    .thenApply(slice -> slice.entries().stream()
                            .findFirst()
                            .map(entry -> new Write(entry.lsn(), entry.timestampMillis() + offsetMillis)))
                    .exceptionally(readAgainAfterThePause -> Optional.empty());
            probes.put(key, new Probe(first, nowMillis));
        }
        return known;
    }

    private static ClusterFinding finding(ShardId shard, Slot slot, Write write) {
        String message = "shard " + shard + ": the reader of slot '" + slot.name() + "' has not confirmed entry "
                + write.lsn() + ", which is more than " + TOLERANCE.toMinutes() + " minutes old";
        return new ClusterFinding(ClusterFinding.Code.SLOT_UNREAD, "", shard.value(), message)
                .with("{slot}", slot.name());
    }
}
