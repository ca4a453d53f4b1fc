package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.TableClient;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.RouteAudit;
import io.quorate.tables.wire.Messages;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Mail.Letter;
import io.quorate.tests.tables.Mail.Letters;
import io.quorate.tests.tables.Mail.Post;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs the real couriers over a network that delays, repeats and loses their commands, while shards crash and are split. */
class MessageDeliveryTest {
    private static final int PEOPLE = 12;
    private static final int ARCS = 8;

    /** The shards, their couriers, and the commands that are under way. */
    private static final class World implements AutoCloseable {
        final SplittableRandom random;
        final ShardDriver root = ShardDriver.of(Mail::new);
        final TableClient mail = TableClient.of(Mail.SCHEMA, root.route());
        final Map<ShardId, ShardDriver> serving = new LinkedHashMap<>(Map.of(root.shard(), root));
        final List<ShardId> arcs = new ArrayList<>(Collections.nCopies(ARCS, root.shard()));
        final List<Link> links = new ArrayList<>();
        final List<Runnable> underWay = new ArrayList<>();
        final Map<String, List<String>> sent = new TreeMap<>();
        int maxEntryBytes = Integer.MAX_VALUE;
        boolean counts = true;
        long nowMillis;

        World(long seed) {
            random = new SplittableRandom(seed);
        }

        /** One courier, whose route may be outdated, and whose shard may have another leader by now. */
        final class Link extends OneLogNetwork {
            final ShardId shard;
            final MessageSender.Courier courier;
            Route route;

            Link(ShardId shard, Route route) {
                this.shard = shard;
                this.route = route;
                this.courier = new Mail().courier(shard, this);
            }

            void step() {
                if (serving.containsKey(shard)) {
                    nowMillis += 50;
                    courier.step(nowMillis, new Lsn(nowMillis));
                }
            }

            @Override
            public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
                Map<ShardId, Bytes> shares = new LinkedHashMap<>();
                route.shards()
                        .forEach(receiver -> shares.put(
                                receiver, OwnedKeys.shareOf(route, receiver).encode()));
                return Optional.of(shares);
            }

            @Override
            public void refreshReceivers() {
                route = new HashRing(arcs);
            }

            @Override
            public CompletableFuture<QueryResult> read(Bytes query) {
                return CompletableFuture.completedFuture(
                        new QueryResult(new Lsn(nowMillis), serving.get(shard).query(query)));
            }

            @Override
            public CompletableFuture<AppendOutcome> append(ShardId receiver, Bytes command) {
                CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
                underWay.add(() -> outcome.complete(commit(receiver, command)));
                if (random.nextInt(5) == 0) {
                    underWay.add(() -> outcome.complete(new AppendOutcome.Indeterminate("it has timed out")));
                }
                return outcome;
            }

            @Override
            public CompletableFuture<QueryResult> query(ShardId peer, Bytes query) {
                CompletableFuture<QueryResult> answer = new CompletableFuture<>();
                underWay.add(() -> {
                    if (serving.containsKey(peer)) {
                        answer.complete(new QueryResult(
                                new Lsn(nowMillis), serving.get(peer).query(query)));
                    } else {
                        answer.completeExceptionally(new IllegalStateException("it was split"));
                    }
                });
                return answer;
            }

            @Override
            public boolean counts() {
                return counts;
            }
        }

        AppendOutcome commit(ShardId receiver, Bytes command) {
            if (command.length() > maxEntryBytes) {
                return new AppendOutcome.Rejected(RejectReason.TOO_LARGE, "it is too large");
            }
            return serving.containsKey(receiver)
                    ? serving.get(receiver).append(command)
                    : new AppendOutcome.Rejected(RejectReason.STANDBY, "it was split");
        }

        <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        void post(String from, String to) {
            List<String> texts = sent.computeIfAbsent(from + " to " + to, pair -> new ArrayList<>());
            texts.add("letter " + texts.size());
            mail.call(new Post(from, to, List.of(texts.get(texts.size() - 1))));
        }

        void split(ShardId parent) {
            int held = Collections.frequency(arcs, parent);
            if (held > 1) {
                ShardId low = new ShardId(parent + "-a");
                ShardId high = new ShardId(parent + "-b");
                for (int i = 0; i < held; i++) {
                    arcs.set(arcs.indexOf(parent), i % 2 == 0 ? low : high);
                }
                Route division = new HashRing(
                        arcs.stream().map(arc -> arc.equals(low) ? low : high).toList());
                serving.remove(parent).split(division).forEach(half -> serving.put(half.shard(), half));
            }
        }

        void act() {
            int choice = random.nextInt(100);
            ShardId shard = any(List.copyOf(serving.keySet()));
            if (choice < 25) {
                post("p" + random.nextInt(PEOPLE), "p" + random.nextInt(PEOPLE));
            } else if (choice < 26) {
                split(shard);
            } else if (choice < 27) {
                serving.get(shard).restart();
            } else if (choice < 30 || links.isEmpty()) {
                links.removeIf(link -> !serving.containsKey(link.shard) || random.nextInt(8) == 0);
                links.add(new Link(shard, new HashRing(arcs)));
            } else if (choice < 80) {
                any(links).step();
            } else if (!underWay.isEmpty()) {
                underWay.remove(random.nextInt(underWay.size())).run();
            }
        }

        /** Delivers by a route until nothing more happens. */
        void drain(Route route, List<ShardId> senders) {
            List<Link> last =
                    senders.stream().map(shard -> new Link(shard, route)).toList();
            for (int quiet = 0; quiet < 100; quiet++) {
                long before = last.stream()
                        .mapToLong(link -> link.courier.delivered())
                        .sum();
                last.forEach(Link::step);
                while (!underWay.isEmpty()) {
                    underWay.remove(0).run();
                }
                quiet = last.stream()
                                        .mapToLong(link -> link.courier.delivered())
                                        .sum()
                                > before
                        ? 0
                        : quiet;
            }
        }

        void check(String what) {
            Map<String, List<String>> received = new TreeMap<>();
            for (Letter letter : mail.call(new Letters())) {
                received.computeIfAbsent(letter.from() + " to " + letter.to(), pair -> new ArrayList<>())
                        .add(letter.text());
            }
            assertThat(received).as(what).isEqualTo(sent);
            Map<ShardId, MessageLedger> ledgers = new LinkedHashMap<>();
            serving.forEach(
                    (name, shard) -> ledgers.put(name, MessageLedger.decode(shard.query(MessageLedger.query()))));
            assertThat(ledgers.values()).as(what).flatMap(MessageLedger::losses).isEmpty();
            assertThat(RouteAudit.of(ledgers)).as(what).isEmpty();
            links.forEach(link -> assertThat(link.reported).as(what).isEmpty());
        }

        @Override
        public void close() {
            root.close();
        }
    }

    @Test
    void eachMessageIsAppliedOnceAndInTheOrderOfItsPair() {
        for (long seed = 0; seed < Long.getLong("quorate.seeds", 25); seed++) {
            try (World world = new World(seed)) {
                world.maxEntryBytes = seed % 4 == 0 ? 700 : Integer.MAX_VALUE;
                for (int i = 0; i < 600; i++) {
                    world.counts = seed % 3 != 0 || i > 300; // as after an upgrade
                    world.act();
                }
                world.drain(new HashRing(world.arcs), List.copyOf(world.serving.keySet()));
                world.check("seed " + seed);
            }
        }
    }

    @Test
    void whatOutlastsTheJournalsGrowsNeitherWithTheMessagesNorWithTheKeys() {
        try (World world = new World(1)) {
            world.split(world.root.shard());
            for (int i = 0; i < 300; i++) {
                world.post("from " + i, "to " + i);
                if (i % 10 == 9) {
                    world.root.deliverMessages();
                }
            }
            world.check("all");
            Bytes forgetAll = new Messages.Forget(0, 0, List.of(), 0).encode();
            world.serving.values().forEach(shard -> shard.apply(forgetAll));
            long rows = world.serving.values().stream()
                    .mapToLong(shard -> shard.state().size())
                    .sum();
            assertThat(rows - 2 * 300).as("all but the letters and their index").isLessThanOrEqualTo(2 * 11);
        }
    }

    @Test
    void aSenderThatStartsOnAnOldImageOfItsDiskLosesNoNewMessage() {
        try (ShardDriver sender = ShardDriver.of(Mail::new);
                ShardDriver image = ShardDriver.of(Mail::new);
                ShardDriver receiver = ShardDriver.of(Mail::new)) {
            List.of(sender, image).forEach(shard -> post(shard, "before"));
            List.of("lost 1", "lost 2").forEach(text -> post(sender, text));
            deliver(sender, receiver);

            image.moveWallClock(Duration.ofMinutes(1));
            post(image, "after");
            deliver(image, receiver);

            assertThat(TableClient.of(Mail.SCHEMA, receiver.route()).call(new Letters()))
                    .extracting(Letter::text)
                    .containsExactly("before", "lost 1", "lost 2", "after");
        }
    }

    private static void post(ShardDriver shard, String text) {
        shard.apply(Mail.SCHEMA.encode(new Post("ann", "zoe", List.of(text))));
    }

    private static void deliver(ShardDriver sender, ShardDriver receiver) {
        Bytes keys = OwnedKeys.ALL.encode();
        Bytes query = new Messages.Collect(
                        List.of(new Messages.Cursor(keys, Messages.Id.NONE, 1000, 10, Optional.empty())))
                .encode();
        Messages.Batch batch =
                Messages.Collected.CODEC.decode(sender.query(query)).batches().get(0);
        receiver.apply(new Messages.Deliver(keys, batch.messages(), Optional.empty(), Optional.empty()).encode());
    }

    @Test
    void aKeyThatMovesToAnotherReceiverGetsItsOlderMessages() {
        try (World world = new World(1)) {
            ShardId own = world.root.shard();
            world.post("ann", "zoe");
            world.post("ann", "bob");
            world.drain(new KeyRanges(List.of(new KeyRanges.Range("", "m", own))), List.of(own));
            assertThat(world.mail.call(new Letters())).extracting(Letter::to).containsExactly("bob");

            world.drain(new HashRing(List.of(own)), List.of(own));
            world.check("after the change of the route");
        }
    }
}
