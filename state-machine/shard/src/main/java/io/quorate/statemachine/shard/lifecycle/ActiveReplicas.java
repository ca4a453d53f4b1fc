package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.lifecycle.ReplicaState.Event;
import io.quorate.statemachine.shard.lifecycle.ServedReplicas.Served;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.wal.log.LogStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides a node's replicas with a leader into active and idle ones, so that periodic work visits only the former. A replica becomes idle
 * after some seconds without an event if it has an {@link ShardReplica#idleStatus}, and active at its next event.
 *
 * <p>Thread-safe. Events arrive under the replicas' locks, so this class takes none of those under its own.
 */
final class ActiveReplicas {
    private static final Logger log = LoggerFactory.getLogger(ActiveReplicas.class);

    /** Each check visits this many idle replicas in turn, however many there are. */
    private static final int VISITS_PER_CHECK = 200;

    private final BiPredicate<UUID, Event> states;

    // Guarded by this.
    private final Set<Served> active = new LinkedHashSet<>();
    private final Map<Served, LogStatus> idle = new LinkedHashMap<>();

    /** The idle replicas whose engine reports no events. Every check visits them. */
    private final Set<Served> polled = new LinkedHashSet<>();

    /** In how many idle replicas each peer is a member. */
    private final Map<Peer, Integer> idleMembers = new HashMap<>();

    /** For each reader of changes, the replicas that have become idle or were removed since its last call. */
    private final Map<Object, Set<ManagedShard>> unread = new WeakHashMap<>();

    /** @param states applies an event to a group without blocking, and returns false if its state does not allow that */
    ActiveReplicas(BiPredicate<UUID, Event> states) {
        this.states = states;
    }

    synchronized void add(Served replica) {
        replica.shard().activity().onWake(() -> wake(replica));
        wake(replica);
        active.add(replica);
    }

    synchronized void remove(Served replica) {
        wake(replica);
        active.remove(replica);
        noteChange(replica.shard());
    }

    synchronized void noteChange(ManagedShard replica) {
        unread.values().forEach(changes -> changes.add(replica));
    }

    private synchronized void wake(Served replica) {
        LogStatus status = idle.remove(replica);
        if (status != null) {
            states.test(replica.shard().descriptor().groupId(), Event.WAKE);
            status.peers().forEach(peer -> idleMembers.compute(peer, (key, count) -> count == 1 ? null : count - 1));
            polled.remove(replica);
            active.add(replica);
        }
    }

    private synchronized void rest(Served replica, LogStatus status) {
        if (replica.shard().activity().isQuiet()
                && active.contains(replica)
                && states.test(replica.shard().descriptor().groupId(), Event.REST)) {
            active.remove(replica);
            idle.put(replica, status);
            status.peers().forEach(peer -> idleMembers.merge(peer, 1, Integer::sum));
            if (!replica.shard().group().reportsActivity()) {
                polled.add(replica);
            }
            noteChange(replica.shard());
        }
    }

    synchronized List<Served> active() {
        return new ArrayList<>(active);
    }

    synchronized Set<Peer> idleMembers() {
        return new HashSet<>(idleMembers.keySet());
    }

    /** As {@link ServedReplicas#changed}. */
    synchronized Set<ManagedShard> changed(Object reader) {
        Optional<Set<ManagedShard>> since = Optional.ofNullable(unread.put(reader, new HashSet<>()));
        Set<ManagedShard> changed = since.orElseGet(HashSet::new);
        active.forEach(replica -> changed.add(replica.shard()));
        (since.isPresent() ? polled : idle.keySet()).forEach(replica -> changed.add(replica.shard()));
        return changed;
    }

    /** Checks the progress of the active replicas, and returns the idle ones that it has visited. One thread calls this once a second. */
    Set<Served> check(long nowNanos) {
        Map<Served, LogStatus> visited = nextVisits();
        visited.forEach((replica, status) -> {
            if (!idleStatus(replica).equals(Optional.of(status))) {
                replica.shard().activity().note();
            }
        });
        for (Served replica : active()) {
            try {
                replica.shard().watch(nowNanos);
            } catch (RuntimeException e) {
                log.debug("a replica that is being closed cannot be checked", e);
            }
            if (replica.shard().activity().check()) {
                idleStatus(replica).ifPresent(status -> rest(replica, status));
            }
        }
        return visited.keySet();
    }

    /** Also releases the queries' snapshot, which would keep the store open. */
    private static Optional<LogStatus> idleStatus(Served replica) {
        try {
            replica.driver().state().reader().drop();
            return replica.shard().idleStatus();
        } catch (RuntimeException e) {
            log.debug("a replica that is being closed has no status", e);
            return Optional.empty();
        }
    }

    private synchronized Map<Served, LogStatus> nextVisits() {
        Map<Served, LogStatus> next = new HashMap<>();
        idle.keySet().stream()
                .limit(VISITS_PER_CHECK)
                .toList()
                .forEach(replica -> next.put(replica, idle.remove(replica)));
        idle.putAll(next);
        polled.forEach(replica -> next.put(replica, idle.get(replica)));
        return next;
    }
}
