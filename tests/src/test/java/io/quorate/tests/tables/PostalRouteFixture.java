package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadLost;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A route whose shards send letters, with the checks that each is applied once or is listed. */
abstract class PostalRouteFixture {
    static final List<String> PEOPLE = List.of("ann", "bob", "eve", "ida", "max", "pia", "uma", "zoe");

    static final String UNDECIDED = "cannot tell whether it has applied";

    record Key(String to, long number) {}

    record Letter(String to, long number, String text) {}

    sealed interface Call<R> extends Request<R> {}

    record Post(String from, String to, String text) implements Call<Void> {}

    record Arrive(String to, String text) implements Call<Void> {}

    private static final Table<Key, Letter> LETTERS = Table.of("letters", Key.class, Letter.class);
    static final Schema SCHEMA = schema(List::of);

    /** @param letters what a post sends */
    static Schema schema(Function<String, List<String>> letters) {
        return Schema.builder("post", Call.class)
                .table(LETTERS)
                .command(Post.class, (it, state) -> {
                    letters.apply(it.text()).forEach(text -> state.send(new Arrive(it.to(), text)));
                    return null;
                })
                .message(Arrive.class, (it, state) -> {
                    state.insert(LETTERS, new Letter(it.to(), state.revision(), it.text()));
                    return null;
                })
                .build();
    }

    ForkableRoute route = newRoute();
    int posted;

    /** Returns the feature level at which the shards begin. */
    int level() {
        return VersionSupport.SERVICES;
    }

    ForkableRoute newRoute() {
        ForkableRoute created = new ForkableRoute(SCHEMA);
        created.shards.values().forEach(shard -> shard.level = level());
        return created;
    }

    /** Posts to a copy of a shard, as to a leader whose entries are never committed. */
    void postUncommitted(ForkableShard survivor, String from, String to) {
        String text = from + " to " + to + " " + (100_000 + posted++);
        survivor.append(SCHEMA.encode(new Post(from, to, text)), ++route.nowMillis);
        survivor.notes.add(text);
    }

    void post(String from, String to) {
        String text = from + " to " + to + " " + (100_000 + posted++);
        route.call(from, new Post(from, to, text));
        route.ownerOf(from).notes.add(text);
    }

    void postAndDeliver(int count) {
        IntStream.range(0, count).forEach(i -> post("ann", "zoe"));
        route.settle();
    }

    void goBack(ShardId name, ForkableShard earlier) {
        route.serve(name, earlier.restored(++route.nowMillis));
    }

    /** The letters whose sending is part of the present histories. */
    Set<String> sent() {
        return route.shards.values().stream()
                .flatMap(shard -> shard.notes.stream())
                .collect(Collectors.toSet());
    }

    List<String> received() {
        List<String> texts = new ArrayList<>();
        Bytes prefix = new TupleWriter().integer(1).toBytes();
        route.shards
                .values()
                .forEach(shard -> shard.scanPrefix(prefix, (key, row) -> {
                    Letter letter = Codecs.NEWEST.of(Letter.class).decode(row);
                    return !shard.owns(Bytes.utf8(letter.to())) || texts.add(letter.text());
                }));
        return texts;
    }

    Set<String> listed() {
        Set<String> texts = new TreeSet<>();
        route.shards
                .values()
                .forEach(shard -> shard.ledger()
                        .losses()
                        .forEach(loss -> Stream.iterate(
                                        lostPage(shard, loss.id(), Optional.empty()),
                                        Objects::nonNull,
                                        page -> page.next()
                                                .map(after -> lostPage(shard, loss.id(), Optional.of(after)))
                                                .orElse(null))
                                .flatMap(page -> page.rows().stream())
                                .forEach(row -> texts.add(((Arrive) SCHEMA.decode(Message.CODEC
                                                        .decode(row.row())
                                                        .request())
                                                .orElseThrow())
                                        .text()))));
        return texts;
    }

    private static RawPage lostPage(ForkableShard shard, UUID loss, Optional<Bytes> after) {
        return RawPage.CODEC.decode(shard.query(new ReadLost(loss, after).encode()));
    }

    void checkExact(String what) {
        List<String> received = received();
        Set<String> listed = listed();
        Set<String> expected = new TreeSet<>(sent());
        assertThat(listed).as(what).noneMatch(expected::contains);
        expected.addAll(listed);
        assertThat(received.stream().filter(text -> !expected.remove(text)))
                .as(what + ", neither sent nor listed, or repeated")
                .isEmpty();
        assertThat(expected).as(what + ", not applied").isEmpty();
        received.stream()
                .collect(Collectors.groupingBy(text -> text.substring(0, text.lastIndexOf(' '))))
                .values()
                .forEach(ofPair -> assertThat(ofPair).as(what).isSorted());
        assertThat(route.audit()).as(what).isEmpty();
    }

    void act(SplittableRandom random, Map<ShardId, List<ForkableShard>> pasts) {
        ShardId name = List.copyOf(route.shards.keySet()).get(random.nextInt(route.shards.size()));
        ForkableShard shard = route.shards.get(name);
        List<ForkableShard> past = pasts.computeIfAbsent(name, any -> new ArrayList<>(List.of(shard.image())));
        int choice = random.nextInt(1000);
        route.nowMillis += random.nextInt(20);
        if (choice < 100) {
            post(PEOPLE.get(random.nextInt(PEOPLE.size())), PEOPLE.get(random.nextInt(PEOPLE.size())));
        } else if (choice < 130) {
            past.add(shard.image());
        } else if (choice < 138) {
            past.subList(1 + Math.max(0, past.size() - 1 - random.nextInt(3)), past.size())
                    .clear();
            goBack(name, past.get(past.size() - 1));
        } else if (choice < 145) {
            route.serve(name, shard);
        } else if (choice < 147 && List.of(A, B).contains(name)) {
            route.split(name, name.equals(A) ? "d" : "t");
        } else if (choice < 155
                && shard.featureLevel() >= VersionSupport.SAFE_DEFAULTS
                && shard.ledger().inUse()) {
            shard.append(new Messages.EraseRoutingKeys().encode(), route.nowMillis);
        } else if (choice < 600) {
            route.links.get(name).step();
        } else if (!route.underWay.isEmpty()) {
            route.underWay.remove(random.nextInt(route.underWay.size())).run();
        }
    }

    void stepAlone(ShardId name) {
        route.nowMillis++;
        route.links.get(name).step();
        while (!route.underWay.isEmpty()) {
            route.underWay.removeFirst().run();
        }
    }
}
