package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.outbox.KeyHold.Failures;
import io.quorate.tables.outbox.KeyHold.Position;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests.Claim;
import io.quorate.tables.wire.OutboxRequests.Claimed;
import io.quorate.tables.wire.OutboxRequests.Extend;
import io.quorate.tables.wire.OutboxRequests.Settle;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Applies one command of a consumer.
 *
 * <p>Invariant: a routing key has at most one lease, which begins at its first pending event. A claim is granted only if the key's hold has run out
 * and that event still exists. New events only come after the pending ones, so it is then still the first. A lease ends when its own consumer has
 * settled all its events, or when a later claim takes the key.
 */
final class Leases {
    private static final String EXPIRED = "the lease has expired";

    private final StoredOutbox outbox;
    private final LogEntry entry;
    private final StateTransaction transaction;
    private final OutboxLoad load;
    private final RandomGenerator random;
    private final long nowMillis;

    Leases(StoredOutbox outbox, LogEntry entry, StateTransaction transaction) {
        this.outbox = outbox;
        this.entry = entry;
        this.transaction = transaction;
        this.load = OutboxLoad.of(outbox, transaction);
        this.random = entry.random();
        this.nowMillis = entry.timestampMillis();
    }

    private static Map<String, List<EventKey>> byKey(List<EventKey> events) {
        Map<String, List<EventKey>> keys = new LinkedHashMap<>();
        events.forEach(event ->
                keys.computeIfAbsent(event.key(), _ -> new ArrayList<>()).add(event));
        return keys;
    }

    Claimed claim(Claim claim) {
        long lease = transaction.revisionOf(entry);
        Map<String, Integer> granted = new HashMap<>();
        byKey(claim.events()).forEach((key, events) -> granted.put(key, claimKey(claim, lease, events)));
        load.store(transaction, nowMillis);
        List<Integer> attempts = new ArrayList<>();
        for (EventKey event : claim.events()) {
            int attempt = granted.get(event.key());
            attempts.add(attempt);
            granted.put(event.key(), Math.min(attempt, 1)); // Only the first event of a key has failed before.
        }
        return new Claimed(lease, attempts);
    }

    /** Returns the number of the first event's attempt, or 0 if the key was not leased. */
    private int claimKey(Claim claim, long lease, List<EventKey> events) {
        EventKey first = events.getFirst();
        Optional<KeyHold> hold = KeyHold.of(outbox, first.key(), transaction);
        if (hold.isPresent() && hold.get().freeAtMillis() > nowMillis) {
            return 0;
        } else if (!outbox.isOwned(transaction, first.key())
                || transaction.get(outbox.eventKey(first)).isEmpty()) {
            return 0;
        }
        Position position = Position.of(first);
        int failures = hold.map(it -> it.failuresAfterExpiry(position)).orElse(0);
        if (hold.isPresent() && hold.get().open().contains(position) && isLast(first, failures, hold.get())) {
            setAside(first, failures, EXPIRED);
            return 0;
        }
        put(
                first.key(),
                new KeyHold(
                        endOfLease(claim.leaseMillis(), failures),
                        lease,
                        claim.maxAttempts(),
                        events.stream().map(Position::of).toList(),
                        failures(position, failures)));
        return failures + 1;
    }

    private long endOfLease(long leaseMillis, int earlierFailures) {
        return nowMillis + leaseMillis + KeyHold.pauseMillis(earlierFailures + 1, random);
    }

    private static Optional<Failures> failures(Position event, int count) {
        return count == 0 ? Optional.empty() : Optional.of(new Failures(event, count));
    }

    /** A reset is never set aside, because the consumer's copy is wrong until it has handled that. */
    private boolean isLast(EventKey event, int failures, KeyHold hold) {
        return failures >= hold.maxAttempts() && !outbox.isReset(event.key());
    }

    /** A lease that has expired can still be extended, as long as no other consumer has claimed its key. */
    boolean extend(Extend extend) {
        boolean all = true;
        for (String key : byKey(extend.events()).keySet()) {
            Optional<KeyHold> own = KeyHold.of(outbox, key, transaction).filter(hold -> hold.isOf(extend.lease()));
            all &= own.isPresent();
            own.ifPresent(hold -> put(
                    key,
                    new KeyHold(
                            endOfLease(
                                    extend.leaseMillis(),
                                    hold.earlierFailures(hold.open().getFirst())),
                            hold.lease(),
                            hold.maxAttempts(),
                            hold.open(),
                            hold.failures())));
        }
        load.store(transaction, nowMillis);
        return all;
    }

    void settle(Settle settle) {
        byKey(settle.events()).forEach((key, events) -> {
            Optional<KeyHold> hold = KeyHold.of(outbox, key, transaction);
            if (settle.verdict() == Verdict.DONE) {
                events.forEach(this::delete);
                hold.ifPresent(it -> noteDone(key, it, settle.lease(), events));
            } else {
                hold.filter(it -> it.isOf(settle.lease())).ifPresent(it -> endLease(settle, it, events));
            }
        });
        load.storeUnlessEmpty(transaction, nowMillis);
    }

    /** Another consumer's lease stays, since that consumer is still at work on the same events. */
    private void noteDone(String key, KeyHold hold, long lease, List<EventKey> events) {
        Set<Position> done = new HashSet<>();
        events.forEach(event -> done.add(Position.of(event)));
        Optional<Failures> failures = hold.failures().filter(it -> !done.contains(it.event()));
        List<Position> open = hold.isOf(lease) || hold.freeAtMillis() <= nowMillis
                ? hold.open().stream().filter(event -> !done.contains(event)).toList()
                : hold.open();
        if (!open.isEmpty()) {
            put(key, new KeyHold(hold.freeAtMillis(), hold.lease(), hold.maxAttempts(), open, failures));
        } else if (failures.isEmpty()) {
            transaction.delete(outbox.holdKey(key));
        }
    }

    private void endLease(Settle settle, KeyHold hold, List<EventKey> events) {
        EventKey first = Collections.min(events);
        if (settle.verdict() == Verdict.RELEASED
                || transaction.get(outbox.eventKey(first)).isEmpty()) {
            pause(first.key(), nowMillis, hold.failures());
            return;
        }
        int failures = hold.earlierFailures(Position.of(first)) + 1;
        if (isLast(first, settle.verdict() == Verdict.HOPELESS ? Integer.MAX_VALUE : failures, hold)) {
            setAside(first, failures, settle.reason());
        } else {
            pause(
                    first.key(),
                    nowMillis + KeyHold.pauseMillis(failures, random),
                    failures(Position.of(first), failures));
        }
    }

    private void pause(String key, long untilMillis, Optional<Failures> failures) {
        if (failures.isEmpty()) {
            transaction.delete(outbox.holdKey(key));
        } else {
            put(key, new KeyHold(untilMillis, 0, 0, List.of(), failures));
        }
    }

    private void put(String key, KeyHold hold) {
        transaction.put(outbox.holdKey(key), KeyHold.CODEC.encode(hold));
    }

    private Optional<Bytes> delete(EventKey event) {
        Bytes key = outbox.eventKey(event);
        Optional<Bytes> stored = transaction.get(key);
        if (stored.isPresent()) {
            transaction.delete(key);
            load.removed(event.revision(), key, stored.get());
        }
        return stored;
    }

    /** The key's later events are then ready. */
    private void setAside(EventKey event, int attempts, String reason) {
        Bytes key = outbox.setAsideKey(event);
        Bytes row = SetAsideEvents.rowOf(
                transaction.wallClockMillis(entry),
                attempts,
                reason,
                delete(event).orElseThrow());
        transaction.put(key, row);
        load.countSetAside(1, key, row);
        transaction.delete(outbox.holdKey(event.key()));
    }
}
