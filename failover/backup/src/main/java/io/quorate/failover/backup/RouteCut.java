package io.quorate.failover.backup;

import io.quorate.failover.backup.CutCalls.Lease;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * States of the shards of a {@link RouteGroup} whose messages add up.
 *
 * <ol>
 *   <li>Hold the incoming messages of all shards. Clients keep writing.
 *   <li>Let each leader fix its state, and read the ledger of that state.
 *   <li>Release the shards. A hold that is not released ends by itself.
 *   <li>Audit the ledgers, and begin again unless they add up. Safety rests on this step alone, so a hold may fail or end early.
 * </ol>
 *
 * <p>The leaders keep the states until they are downloaded or this is closed. One thread owns it.
 */
final class RouteCut implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RouteCut.class);
    private static final int PARALLEL_CALLS = 16;
    /** Bounds the pause if the runner or a leader fails during the first attempt. */
    private static final long MIN_HOLD_MILLIS = 1500;

    private static final long MAX_HOLD_MILLIS = 60_000;
    /** A node drops a state after two minutes without a renewal. */
    private static final long RENEWAL_SECONDS = 20;
    /** Lets the nodes mend the messages of a shard that has gone back. */
    private static final Duration REST = Duration.ofSeconds(1);

    /**
     * Names a cut in the receipts of its copies.
     *
     * @param shards how many its group has
     * @param proven whether they have messages, and those add up
     * @param doubt why their messages may not add up
     */
    record Mark(UUID id, int shards, boolean proven, Optional<String> doubt) {
        /** Returns the cut if these are the marks of all its copies, and of no other. */
        static Optional<Mark> sharedBy(List<Optional<Mark>> marks) {
            return marks.get(0).filter(first -> marks.equals(Collections.nCopies(first.shards, Optional.of(first))));
        }
    }

    private final ClusterCalls calls;
    private final CutCalls leaders;
    private final RouteGroup group;
    private final UUID id = UUID.randomUUID();
    private final ThreadOwner threads;
    private final ExecutorService pool;
    private final Map<ShardId, Lease> leases = new ConcurrentHashMap<>();
    private Map<ShardId, MessageLedger> ledgers = Map.of();
    private Optional<String> holdFailure = Optional.empty();
    private Optional<Mark> mark = Optional.empty();
    private long holdMillis = MIN_HOLD_MILLIS;

    RouteCut(ClusterCalls calls, RouteGroup group) {
        this(calls, new CutCalls.OfBackup(calls), group);
    }

    RouteCut(ClusterCalls calls, CutCalls leaders, RouteGroup group) {
        this.leaders = leaders;
        this.calls = calls;
        this.group = group;
        this.threads = calls.threads().child();
        this.pool = threads.pool("backup-cut", PARALLEL_CALLS, Stop.FINISH);
    }

    /**
     * Tries until the admin's timeout.
     *
     * @param ofStandbys whether a shard follows a primary elsewhere, so that it cannot be held and the cut may stay unproven
     * @param checkGroup throws if the shards have changed, as after a split, so that no attempt can succeed
     * @throws IOException if the messages do not add up in any attempt
     */
    void take(boolean ofStandbys, Runnable checkGroup) throws IOException {
        take(ofStandbys, ofStandbys ? 1 : Integer.MAX_VALUE, checkGroup);
    }

    /** @param maxAttempts after so many attempts an unproven cut is kept; the timeout allows at least two */
    void take(boolean ofStandbys, int maxAttempts, Runnable checkGroup) throws IOException {
        long deadline = calls.deadline();
        try {
            for (int attempt = 1; ; attempt++) {
                ledgers = calls.eventually(calls.deadline(), "a cut of " + group, this::fixAll);
                // A shard agrees with itself. The audit would take one half of a split for both.
                Optional<String> doubt = group.shards().size() == 1 ? Optional.empty() : RouteGroup.doubt(ledgers);
                if (doubt.isEmpty() || attempt >= maxAttempts || !RouteGroup.isCounted(ledgers)) {
                    accept(doubt.map(
                            why -> ofStandbys ? "its standbys follow their primaries independently; " + why : why));
                    return;
                }
                checkGroup.run();
                if (attempt > 1 && ClusterCalls.remaining(deadline).isZero()) {
                    throw new IOException("the messages of " + group + " did not add up in " + attempt + " attempts: "
                            + doubt.get() + holdFailure.orElse("")
                            + "; mend what 'quorate status' reports, and repeat the command");
                }
                Attempts.rest(REST, "the messages of " + group);
            }
        } catch (RejectedExecutionException e) {
            throw new AdminException(AdminError.INTERRUPTED, "the admin client or its node was closed", e);
        }
    }

    private void accept(Optional<String> doubt) {
        if (doubt.isPresent() || !ledgers.isEmpty()) {
            boolean proven = doubt.isEmpty() && ledgers.values().stream().anyMatch(MessageLedger::inUse);
            mark = Optional.of(new Mark(id, group.shards().size(), proven, doubt));
            threads.timer("backup-lease", Stop.INTERRUPT)
                    .scheduleWithFixedDelay(
                            () -> onLeases(leaders::renew), RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private Map<ShardId, MessageLedger> fixAll() {
        dropStates();
        Map<ShardId, String> addresses = new HashMap<>();
        group.shards()
                .forEach(shard -> addresses.put(
                        shard, calls.awaitReadyLeader(shard, calls.deadline()).address()));
        Set<ShardId> senders = addresses.keySet();
        long began = System.nanoTime();
        try {
            Map<ShardId, BackupOps.Held> held = onEach(senders, shard -> hold(shard, addresses.get(shard), holdMillis));
            senders.removeIf(shard -> !held.get(shard).hasMessages());
            holdFailure = senders.stream()
                    .flatMap(shard ->
                            held.get(shard).failure().map(why -> "; shard " + shard + " was not held: " + why).stream())
                    .findFirst();
            return onEach(senders, shard -> fix(shard, addresses.get(shard)));
        } finally {
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
            ignoringFailure(() -> onEach(senders, shard -> hold(shard, addresses.get(shard), 0)));
            log.debug(
                    "the messages of {} were held for {} ms",
                    group,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
            holdMillis = Math.max(MIN_HOLD_MILLIS, Math.min(MAX_HOLD_MILLIS, 3 * tookMillis));
        }
    }

    /** A shard that takes no writes must leave time to fix the states. */
    private BackupOps.Held hold(ShardId shard, String address, long millis) {
        return leaders.hold(shard, address, id, millis, holdMillis / 2);
    }

    private MessageLedger fix(ShardId shard, String address) {
        BackupOps.Fixed fixed = leaders.fix(shard, address, holdMillis);
        fixed.copy().ifPresent(copy -> leases.put(shard, new Lease(shard, address, copy)));
        return fixed.answer().map(MessageLedger::decode).orElseGet(() -> MessageLedger.ofRows(new TreeMap<>()));
    }

    /** Makes calls side by side, and throws a failure only after all have ended. */
    <K, R> Map<K, R> onEach(Collection<K> keys, Function<K, R> call) {
        Map<K, R> answers = new ConcurrentHashMap<>();
        try {
            CompletableFuture.allOf(keys.stream()
                            .map(key -> CompletableFuture.runAsync(() -> answers.put(key, call.apply(key)), pool))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof AdminException failure ? failure : e;
        }
        return answers;
    }

    private void onLeases(Consumer<Lease> call) {
        ignoringFailure(() -> onEach(leases.values(), lease -> {
            call.accept(lease);
            return lease;
        }));
    }

    /** Holds and leases end by themselves, and a state that a node has dropped fails its download. */
    private void ignoringFailure(Runnable step) {
        try {
            step.run();
        } catch (AdminException | RejectedExecutionException e) {
            log.debug("a leader of {} did not take a call", group, e);
        }
    }

    private void dropStates() {
        onLeases(leaders::end);
        leases.clear();
    }

    /** Returns nothing if no shard has messages, so that each can be copied alone. */
    Optional<Mark> mark() {
        return mark;
    }

    Map<ShardId, MessageLedger> ledgers() {
        return ledgers;
    }

    /** Returns a fixed state, which stays with the cut. */
    Lease leaseOf(ShardId shard) {
        return leases.get(shard);
    }

    boolean hasFixed(ShardId shard) {
        return ledgers.containsKey(shard);
    }

    /** Hands a fixed state to the caller, once. Returns nothing if the shard had no entry. */
    Optional<StateDownload> download(ShardId shard) {
        return Optional.ofNullable(leases.remove(shard))
                .map(lease -> new StateDownload(calls, shard, lease.address(), lease.id()));
    }

    @Override
    public void close() {
        dropStates();
        threads.stop();
    }
}
