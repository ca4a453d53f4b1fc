package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.tables.Event;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Depot.Change;
import io.quorate.tests.tables.Depot.Find;
import io.quorate.tests.tables.Depot.Look;
import io.quorate.tests.tables.Depot.Stock;
import io.quorate.tests.tables.Depot.Use;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Routes whose shards were declared side by side, and may have been split since. */
class DeclaredRouteTest {
    private static final ShardId LOW = new ShardId("low");
    private static final ShardId MIDDLE = new ShardId("middle");
    private static final ShardId HIGH = new ShardId("high");
    private static final Route RANGES = new KeyRanges(List.of(
            new KeyRanges.Range("", "3", LOW),
            new KeyRanges.Range("3", "7", MIDDLE),
            new KeyRanges.Range("7", "", HIGH)));
    private static final Route RING = new HashRing(List.of(LOW, MIDDLE, HIGH));
    private static final List<Use> USES = List.of(Use.GET, Use.WHERE, Use.PUT, Use.DELETE, Use.EMIT);
    private static final int DEPOTS = 12;

    private static ShardDriver open(ShardId name) {
        return ShardDriver.of(() -> new TableApplication(Depot.schema(name.value())));
    }

    private static TableClient client(ShardDriver shard) {
        return TableClient.of(Depot.SCHEMA, shard.route());
    }

    /** Sends a request by its first key alone, so that only the shards can refuse the others. */
    private record Declared(Route route, Map<ShardId, ShardDriver> roots) implements ShardSet {
        @Override
        public ShardClient atAll(Collection<Bytes> keys) {
            return roots.get(route.shardOf(keys.iterator().next().toArray()).orElseThrow())
                    .route()
                    .atAll(keys);
        }

        @Override
        public <T> CompletableFuture<Map<ShardId, T>> readAll(Function<ShardClient, CompletableFuture<T>> read) {
            Map<ShardId, T> all = new LinkedHashMap<>();
            roots.values().forEach(root -> all.putAll(root.route().readAll(read).join()));
            return CompletableFuture.completedFuture(all);
        }
    }

    /** The route, and what one shard with all keys would hold after the requests that were accepted. */
    private static final class Run {
        final Declared shards;
        final TableClient depots;
        final List<ShardDriver> serving = new ArrayList<>();
        final Map<Integer, Long> counts = new HashMap<>();
        final List<Stock> pending = new ArrayList<>();
        final Set<String> ids = new HashSet<>();

        Run(Route route) {
            shards = new Declared(route, new LinkedHashMap<>());
            for (ShardId name : route.shards()) {
                ShardDriver shard = open(name);
                assertThat(shard.claim(route)).isTrue();
                shard.deferTrims();
                shards.roots().put(name, shard);
                serving.add(shard);
            }
            depots = TableClient.of(Depot.SCHEMA, shards);
        }

        ShardId shardOf(int depot) {
            return shards.atAll(List.of(Bytes.utf8("" + depot))).id();
        }

        long count(int depot) {
            return counts.getOrDefault(depot, 0L);
        }

        /** Returns empty for a refusal, which must come exactly if the keys are in two shards. */
        Optional<Long> call(Request<Long> request, int depot, int other) {
            Optional<Long> answer;
            try {
                answer = Optional.of(depots.call(request));
            } catch (Refusal | NoResultException refused) {
                answer = Optional.empty();
            }
            assertThat(answer.isPresent())
                    .as("%s is accepted", request)
                    .isEqualTo(shardOf(depot).equals(shardOf(other)));
            return answer;
        }

        void change(Change it) {
            call(it, it.depot(), it.other()).ifPresent(answer -> {
                long own = counts.merge(it.depot(), 1L, Long::sum);
                switch (it.use()) {
                    case PUT -> counts.merge(it.other(), 1L, Long::sum);
                    case DELETE -> counts.remove(it.other());
                    case EMIT -> pending.add(new Stock(it.other(), own));
                    default -> {}
                }
                assertThat(answer).as("%s", it).isEqualTo(it.use() == Use.EMIT ? own : count(it.other()));
            });
        }

        void look(Look it) {
            call(it, it.depot(), it.other())
                    .ifPresent(answer -> assertThat(answer).as("%s", it).isEqualTo(count(it.other())));
        }

        void checkAll() {
            List<Event<Stock>> events = new ArrayList<>();
            depots.deliver(Depot.ALERTS, events::add);
            assertThat(events).hasSameSizeAs(pending).allMatch(event -> ids.add(event.id()));
            for (int depot = 0; depot < DEPOTS; depot++) {
                int key = depot;
                assertThat(depots.call(new Look(depot, depot, Use.GET))).isEqualTo(count(depot));
                assertThat(depots.call(new Find(depot))).isEqualTo(count(depot));
                assertThat(events.stream()
                                .map(Event::value)
                                .filter(event -> event.depot() == key)
                                .toList())
                        .isEqualTo(pending.stream()
                                .filter(event -> event.depot() == key)
                                .toList());
            }
            pending.clear();
        }
    }

    @Property(tries = 25)
    void eachRequestWithSeveralKeysIsRefusedOrFoundAgain(@ForAll long seed, @ForAll boolean hashed) {
        SplittableRandom random = new SplittableRandom(seed);
        Run run = new Run(hashed ? RING : RANGES);
        try {
            for (int step = 0; step < 150; step++) {
                int depot = random.nextInt(DEPOTS);
                int other = random.nextInt(DEPOTS);
                ShardDriver any = run.serving.get(random.nextInt(run.serving.size()));
                int dice = random.nextInt(100);
                if (dice < 65) {
                    run.change(new Change(depot, other, USES.get(random.nextInt(USES.size())), random.nextBoolean()));
                } else if (dice < 88) {
                    run.look(new Look(depot, other, random.nextBoolean() ? Use.GET : Use.WHERE));
                } else if (dice < 91) {
                    run.serving.remove(any);
                    run.serving.addAll(hashed ? any.split() : any.splitAt("" + depot));
                } else if (dice < 94) {
                    any.finishTrim();
                } else if (dice < 97) {
                    any.crash();
                } else {
                    run.checkAll();
                }
            }
            run.checkAll();
        } finally {
            run.shards.roots().values().forEach(ShardDriver::close);
        }
    }

    private static void fill(ShardDriver shard, IntStream depots) {
        List<Bytes> rows = depots.mapToObj(
                        depot -> Codecs.NEWEST.of(Stock.class).encode(new Stock(depot, 1)))
                .toList();
        assertThat(shard.apply(new Reserved.Insert("stock", rows).encode()).refused())
                .isFalse();
    }

    @Test
    void aClaimChangesNothingIfALaterStepFindsARowOrAnEventOfAnotherShard() {
        try (ShardDriver shard = open(LOW)) {
            fill(shard, IntStream.range(1000, 2500));
            client(shard).call(new Change(1, 7, Use.EMIT, false));
            Map<Bytes, Bytes> before = shard.state();
            assertThat(shard.claim(RANGES)).isFalse();
            assertThat(shard.state()).isEqualTo(before);

            client(shard).deliver(Depot.ALERTS, event -> {});
            client(shard).call(new Change(1, 9000, Use.PUT, false));
            assertThat(shard.claim(RANGES)).isFalse();
            shard.crash();
            assertThat(client(shard).call(new Look(1, 9000, Use.GET))).isEqualTo(1);

            client(shard).call(new Change(1, 9000, Use.DELETE, false));
            before = shard.state();
            assertThat(shard.claim(RANGES)).isTrue();
            assertThat(shard.state()).isEqualTo(before);
            assertThat(shard.owns(Bytes.utf8("9000"))).isFalse();
        }
    }

    @Test
    void eventsGetNewIdsAfterTheirRowsHaveMovedToANewShardTwice() {
        long highest = 0;
        for (int move = 0; move < 3; move++) {
            try (ShardDriver shard = open(LOW)) {
                shard.advanceTime(Duration.ofSeconds(move));
                if (move > 0) {
                    client(shard).call(new Change(2, 2, Use.PUT, false)); // The table need not be empty.
                    fill(shard, IntStream.of(1));
                    shard.restart();
                }
                TableClient depots = client(shard);
                depots.call(new Change(1, 1, Use.EMIT, false));
                shard.splitAt("5");
                IntStream.range(move, 5).forEach(i -> depots.call(new Change(1, 1, Use.EMIT, false)));
                List<Long> revisions = new ArrayList<>(List.of(highest));
                depots.deliver(Depot.ALERTS, event -> revisions.add(event.revision()));

                assertThat(revisions).hasSize(7 - move).isSorted().doesNotHaveDuplicates();
                highest = revisions.get(revisions.size() - 1);
            }
        }
    }
}
