package io.quorate.tests.tables;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.messages.Imbalance;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.RouteAudit;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Shards that divide the keys by ranges, with their real couriers, in virtual time. Commands and queries wait until the test runs them. */
final class ForkableRoute {
    static final ShardId A = new ShardId("a");
    static final ShardId B = new ShardId("b");
    private static final long STEP_MILLIS = 20;

    final Map<ShardId, ForkableShard> shards = new LinkedHashMap<>();
    final Map<ShardId, Link> links = new LinkedHashMap<>();
    final List<Runnable> underWay = new ArrayList<>();
    final List<String> reported = new ArrayList<>();
    final Map<ShardId, Lsn> standbys = new HashMap<>();
    final Set<ShardId> down = new HashSet<>();
    Consumer<Messages.Request> beforeCommit = command -> {};
    long nowMillis = 1_000_000;
    boolean routeKnown = true;
    private final Schema schema;
    private final List<KeyRanges.Range> ranges =
            new ArrayList<>(List.of(new KeyRanges.Range("", "m", A), new KeyRanges.Range("m", "", B)));

    ForkableRoute(Schema schema) {
        this.schema = schema;
        List.of(A, B).forEach(name -> serve(name, new ForkableShard(new TableApplication(schema))));
    }

    /** The courier of one leader. What it has under way when it is replaced still arrives, but only at its own shard's history. */
    final class Link extends OneLogNetwork {
        final ShardId name;
        final ForkableShard shard;
        final MessageSender.Courier courier;

        Link(ShardId name, ForkableShard shard) {
            this.name = name;
            this.shard = shard;
            this.courier = shard.application.courier(name, this);
        }

        @Override
        public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
            Map<ShardId, Bytes> shares = new LinkedHashMap<>();
            shards.keySet()
                    .forEach(receiver -> shares.put(receiver, keysOf(receiver).encode()));
            return Optional.of(shares).filter(_ -> routeKnown);
        }

        @Override
        public void refreshReceivers() {
            // The route is never outdated.
        }

        @Override
        public CompletableFuture<QueryResult> read(Bytes query) {
            return CompletableFuture.completedFuture(new QueryResult(shard.lsn(), shard.query(query)));
        }

        private Optional<ForkableShard> reach(ShardId peer) {
            return Optional.ofNullable(shards.get(peer))
                    .filter(any -> !down.contains(peer) && shards.get(name) == shard);
        }

        @Override
        public CompletableFuture<AppendOutcome> append(ShardId peer, Bytes command) {
            return CompletableFuture.supplyAsync(
                    () -> reach(peer)
                            .<AppendOutcome>map(target -> {
                                beforeCommit.accept(Messages.decode(command).orElseThrow());
                                return target.append(command, nowMillis);
                            })
                            .orElse(new AppendOutcome.Indeterminate("it does not answer")),
                    underWay::add);
        }

        @Override
        public CompletableFuture<QueryResult> query(ShardId peer, Bytes query) {
            return CompletableFuture.supplyAsync(
                    () -> new QueryResult(Lsn.ZERO, reach(peer).orElseThrow().query(query)), underWay::add);
        }

        @Override
        public boolean counts() {
            return shard.level >= VersionSupport.SERVICES;
        }

        @Override
        public long wallClockMillis() {
            return nowMillis;
        }

        @Override
        public CompletableFuture<Optional<UUID>> logOf(ShardId peer) {
            return CompletableFuture.completedFuture(reach(peer)
                    .filter(it -> it.level >= VersionSupport.SERVICES)
                    .map(it -> it.log));
        }

        @Override
        public CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId peer) {
            return down.contains(peer)
                    ? CompletableFuture.failedFuture(new IllegalStateException(peer + " does not answer"))
                    : CompletableFuture.completedFuture(Optional.ofNullable(standbys.get(peer)));
        }

        @Override
        public CompletableFuture<Void> reportLoss(UUID id, String description) {
            return CompletableFuture.runAsync(() -> ForkableRoute.this.reported.add(description), Runnable::run);
        }

        void step() {
            courier.step(nowMillis, shard.lsn());
        }
    }

    private OwnedKeys keysOf(ShardId name) {
        return OwnedKeys.shareOf(new KeyRanges(ranges), name);
    }

    /** Gives a shard a new leader, with this state. */
    void serve(ShardId name, ForkableShard state) {
        state.keys = keysOf(name)::owns;
        state.elect();
        shards.put(name, state);
        links.put(name, new Link(name, state));
    }

    void split(ShardId name, String at) {
        KeyRanges.Range range =
                ranges.stream().filter(it -> it.shard().equals(name)).findAny().orElseThrow();
        ranges.remove(range);
        ranges.add(new KeyRanges.Range(range.from(), at, new ShardId(name + "1")));
        ranges.add(new KeyRanges.Range(at, range.to(), new ShardId(name + "2")));
        ranges.sort(Comparator.comparing(KeyRanges.Range::from));
        ForkableShard parent = shards.remove(name);
        links.remove(name);
        serve(new ShardId(name + "1"), parent.restored(++nowMillis));
        serve(new ShardId(name + "2"), parent.restored(++nowMillis));
    }

    ForkableShard ownerOf(String key) {
        return shards.values().stream()
                .filter(shard -> shard.owns(Bytes.utf8(key)))
                .findAny()
                .orElseThrow();
    }

    ApplyResult call(String key, Request<?> request) {
        return ownerOf(key).append(schema.encode(request), nowMillis).result();
    }

    void runFor(Duration duration) {
        for (long end = nowMillis + duration.toMillis(); nowMillis < end; nowMillis += STEP_MILLIS) {
            links.values().stream().filter(link -> !down.contains(link.name)).forEach(Link::step);
            while (!underWay.isEmpty()) {
                underWay.remove(0).run();
            }
        }
    }

    void settle() {
        runFor(Duration.ofSeconds(8));
    }

    List<Imbalance> audit() {
        Map<ShardId, MessageLedger> ledgers = new LinkedHashMap<>();
        shards.forEach((name, shard) -> ledgers.put(name, shard.ledger()));
        return RouteAudit.of(ledgers);
    }
}
