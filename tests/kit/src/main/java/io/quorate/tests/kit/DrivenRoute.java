package io.quorate.tests.kit;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reaches the shards that came from a {@link ShardDriver}, as a router does. Each call has taken effect when it returns. */
record DrivenRoute(ShardDriver root, Optional<String> caller) implements ShardSet {
    private static final int MAX_ROUNDS = 10_000;
    private static final int MAX_STEPS = 100_000;

    DrivenRoute {
        if (caller.equals(Optional.of(""))) {
            throw new IllegalArgumentException("the name of a caller is empty; use route() for an anonymous one");
        }
    }

    DrivenRoute(ShardDriver root) {
        this(root, Optional.empty());
    }

    /** The shard of the first key gets the request, and rejects it if the application names keys that it lacks. */
    @Override
    public ShardClient atAll(Collection<Bytes> keys) {
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("a route needs at least one key to find a shard");
        }
        Bytes first = List.copyOf(keys).get(0);
        return new Handle(() -> ownerOf(first), Optional.empty(), caller);
    }

    /** If no shard owns the key, as after a trim, the first one refuses it. */
    private ShardDriver ownerOf(Bytes key) {
        return root.serving()
                .filter(shard -> shard.leader().replica().machine().ownedKeys().owns(key))
                .findFirst()
                .or(() -> root.serving().findFirst())
                .orElseThrow();
    }

    @Override
    public <T> CompletableFuture<Map<ShardId, T>> readAll(Function<ShardClient, CompletableFuture<T>> read) {
        Map<ShardId, CompletableFuture<T>> answers = new LinkedHashMap<>();
        root.serving()
                .forEach(shard ->
                        answers.put(shard.shard(), read.apply(new Handle(() -> shard, Optional.empty(), caller))));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    Map<ShardId, T> values = new LinkedHashMap<>();
                    answers.forEach((shard, answer) -> values.put(shard, answer.join()));
                    return values;
                });
    }

    /** Runs each shard's courier in turn, until a whole round has left all the queues as they were. */
    List<String> deliverMessages() {
        Map<ShardId, ShardDriver> drivers = new LinkedHashMap<>();
        Map<ShardId, Bytes> keys = new LinkedHashMap<>();
        root.serving().forEach(driver -> {
            drivers.put(driver.shard(), driver);
            keys.put(
                    driver.shard(),
                    driver.leader().replica().machine().ownedKeys().encode());
        });
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<String> obstacles = new ArrayList<>();
            long delivered = 0;
            for (ShardDriver driver : drivers.values()) {
                DrivenReplica replica = driver.leader().replica();
                if (!driver.isHalted() && replica.application() instanceof MessageSender sender) {
                    MessageSender.Courier courier = new DrivenCourier(
                                    replica,
                                    keys,
                                    (shard, command) -> append(drivers.get(shard), command),
                                    (shard, query) -> query(drivers.get(shard), query))
                            .run(sender, MAX_STEPS)
                            .orElseThrow(DrivenRoute::endless);
                    delivered += courier.delivered();
                    obstacles.addAll(courier.obstacles());
                }
            }
            if (delivered == 0) {
                return List.copyOf(obstacles);
            }
        }
        throw endless();
    }

    private static IllegalStateException endless() {
        return new IllegalStateException("the handlers of messages keep sending further messages");
    }

    private static Bytes query(ShardDriver shard, Bytes query) {
        if (shard.isHalted()) {
            throw new IllegalStateException("it is halted");
        }
        return shard.leader().replica().query(query);
    }

    private static AppendOutcome append(ShardDriver receiver, Bytes command) {
        return receiver.isHalted()
                ? new AppendOutcome.Rejected(RejectReason.UNAVAILABLE, "it is halted")
                : receiver.append(command);
    }

    private record Handle(Supplier<ShardDriver> shard, Optional<IdempotencyKey> key, Optional<String> caller)
            implements ShardClient {
        private Optional<String> callerAt(ShardDriver driver) {
            return caller.filter(
                    any -> Inspectable.knowsCallers(driver.leader().replica().application()));
        }

        @Override
        public ShardId id() {
            return shard.get().shard();
        }

        @Override
        public Duration defaultTimeout() {
            return Duration.ZERO;
        }

        @Override
        public ShardClient forUser(User user) {
            return new Handle(shard, key, Optional.of(CallerNames.encode(user)));
        }

        @Override
        public ShardClient idempotent(IdempotencyKey other) {
            return new Handle(shard, Optional.of(other), caller);
        }

        @Override
        public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
            ShardDriver driver = shard.get();
            if (driver.serving().noneMatch(driver::equals)) {
                return CompletableFuture.completedFuture(
                        new AppendOutcome.Rejected(RejectReason.STANDBY, "shard " + id() + " was split"));
            }
            LogRecord record = LogRecord.sessionless(EntryKind.USER, command);
            return CompletableFuture.completedFuture(
                    driver.append(key.map(record::keyedBy).orElse(record).calledBy(callerAt(driver))));
        }

        @Override
        public CompletableFuture<QueryResult> query(
                Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
            try {
                Bytes named = CallerQuery.as(callerAt(shard.get()), query);
                if (WaitQuery.isOne(named)) {
                    return await(WaitQuery.decode(named));
                }
                Bytes value = shard.get().query(named);
                ReplicaStateMachine machine = shard.get().leader().replica().machine();
                Lsn applied = machine.position().lsn();
                return CompletableFuture.completedFuture(
                        new QueryResult(applied, value, machine.numbering().revisionOf(applied)));
            } catch (ReadUnavailableException | IllegalArgumentException refused) {
                return CompletableFuture.failedFuture(refused);
            }
        }

        /** A wait ends at the driver's next change of any key. */
        private CompletableFuture<QueryResult> await(WaitQuery wait) {
            QueryResult changed = new QueryResult(Lsn.ZERO, WaitQuery.Outcome.CHANGED.encode());
            ShardDriver driver = shard.get();
            return driver.serving().anyMatch(driver::equals)
                            && wait.digest().equals(WaitQuery.digestOf(driver.query(wait.query())))
                    ? driver.leader().nextChange().thenApply(none -> changed)
                    : CompletableFuture.completedFuture(changed);
        }
    }
}
