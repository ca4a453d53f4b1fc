package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.apply.StateReader;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The snapshots that exports read on this node. Each has a thread that keeps it open, and that ends it if its caller falls silent, if the disk
 * fills up, or if the replica is to be closed. It has committed state, so it outlasts a change of the leader. Blocking; thread-safe.
 */
final class ExportSnapshots {
    private static final int MAX_PER_CALLER_AND_SHARD = 8;
    private static final int MAX_PER_NODE = 1024;
    private static final Duration LEASE = Duration.ofMinutes(2);
    private static final Duration MAX_AGE = Duration.ofHours(24);
    private static final long POLL_MILLIS = 200;

    private static final StateView NO_ROWS = new StateView() {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.empty();
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {}
    };

    private record Owner(ShardId shard, String caller) {}

    private static final class Held {
        final Owner owner;
        final BiFunction<Bytes, StateView, Bytes> queries;
        final CompletableFuture<Void> taken = new CompletableFuture<>();
        final CountDownLatch ended = new CountDownLatch(1);
        volatile long usedNanos = System.nanoTime();

        /** Guarded by this, so that the store's snapshot is not closed during a query. */
        private Optional<StateView> rows = Optional.empty();

        Held(Owner owner, BiFunction<Bytes, StateView, Bytes> queries) {
            this.owner = owner;
            this.queries = queries;
        }

        synchronized void show(Optional<StateView> view) {
            rows = view;
        }

        synchronized Optional<Bytes> query(Bytes query) {
            return rows.map(view -> queries.apply(query, view));
        }
    }

    private final Supplier<ShardHost> hosts;
    private final SecureRandom random = new SecureRandom();
    private final Map<Long, Held> all = new ConcurrentHashMap<>();

    ExportSnapshots(Supplier<ShardHost> hosts) {
        this.hosts = hosts;
    }

    /** Returns the id of a snapshot with all that the replica has applied. */
    long begin(ManagedShard shard, Caller caller, BiFunction<Bytes, StateView, Bytes> queries) {
        ShardHost host = hosts.get();
        Held held = new Held(new Owner(shard.descriptor().shard(), caller.name()), queries);
        long id = admit(held);
        try {
            host.executors()
                    .threads()
                    .tasks("export-" + held.owner.shard(), ThreadOwner.Stop.FINISH)
                    .newThread(() -> run(host, shard, id, held))
                    .start();
            held.taken.join();
            return id;
        } catch (CompletionException | RejectedExecutionException e) {
            all.remove(id);
            Throwable cause = e instanceof CompletionException ? e.getCause() : e;
            throw new AdminException(
                    cause instanceof ReadUnavailableException ? AdminError.BEHIND : AdminError.FAILED,
                    "shard " + held.owner.shard() + " gives no snapshot: " + cause.getMessage(),
                    e);
        }
    }

    private synchronized long admit(Held held) {
        long own =
                all.values().stream().filter(it -> it.owner.equals(held.owner)).count();
        if (own >= MAX_PER_CALLER_AND_SHARD || all.size() >= MAX_PER_NODE) {
            throw new AdminException(
                    AdminError.BUSY,
                    "the leader of shard " + held.owner.shard() + " already keeps "
                            + (own >= MAX_PER_CALLER_AND_SHARD
                                    ? own + " snapshots of it for your exports"
                                    : MAX_PER_NODE + " snapshots for exports")
                            + "; wait for one to end. That of a killed command ends after " + LEASE.toSeconds() + " s");
        }
        long id = random.nextLong(1, Long.MAX_VALUE);
        all.put(id, held);
        return id;
    }

    private void run(ShardHost host, ManagedShard shard, long id, Held held) {
        try {
            if (shard.status().applied().equals(Lsn.ZERO)) {
                keep(host, shard, held, NO_ROWS);
            } else {
                Predicate<StateSnapshot> keepUncopied = state -> {
                    keep(host, shard, held, StateReader.rowsOf(state));
                    return false;
                };
                shard.shipping().copyState(id, 1, StateCopy.receiver(keepUncopied, _ -> false));
            }
        } catch (RuntimeException e) {
            held.taken.completeExceptionally(e);
        } finally {
            all.remove(id);
            held.taken.completeExceptionally(new IllegalStateException("its thread has failed"));
        }
    }

    private void keep(ShardHost host, ManagedShard shard, Held held, StateView rows) {
        long beganNanos = System.nanoTime();
        // A disk that is full already takes no writes, so the snapshot keeps no space from it.
        boolean hadRoom = false;
        held.show(Optional.of(rows));
        held.taken.complete(null);
        try {
            while (!held.ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                boolean full = host.space().isFull();
                if (full && hadRoom
                        || host.executors().threads().isStopped()
                        || shard.shipping().awaitsEndOfCopies()
                        || System.nanoTime() - held.usedNanos > LEASE.toNanos()
                        || System.nanoTime() - beganNanos > MAX_AGE.toNanos()) {
                    return;
                }
                hadRoom = !full;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            held.show(Optional.empty());
        }
    }

    Bytes query(ExportOps.Lease named, Caller caller, Bytes query) {
        renew(named, caller);
        return find(named, caller)
                .flatMap(held -> held.query(query))
                .orElseThrow(() -> new AdminException(
                        AdminError.FAILED,
                        "its node has no such snapshot. One ends when the node restarts, closes the replica or runs out of disk space, "
                                + LEASE.toSeconds() + " s after its last renewal, and after " + MAX_AGE.toHours()
                                + " hours"));
    }

    void renew(ExportOps.Lease named, Caller caller) {
        find(named, caller).ifPresent(held -> held.usedNanos = System.nanoTime());
    }

    /** May be repeated. */
    void end(ExportOps.Lease named, Caller caller) {
        find(named, caller).ifPresent(held -> {
            held.ended.countDown();
            all.remove(named.id());
        });
    }

    private Optional<Held> find(ExportOps.Lease named, Caller caller) {
        return Optional.ofNullable(all.get(named.id()))
                .filter(held -> held.owner.equals(new Owner(named.shard(), caller.name())));
    }
}
