package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.subscribe.KvFilter;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.statemachine.subscribe.KvSource;
import io.quorate.statemachine.subscribe.Subscriber;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subscribers that end at the worst moment, between clusters that are restarted. */
@Tag("integration")
class SubscriptionTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final String SLOT = "reader";

    @TempDir
    Path directory;

    /** A cluster of one node, whose key-value shard has a slot. */
    private final class Side implements AutoCloseable {
        private final LocalCluster nodes;
        private final ClusterAdmin admin;
        private final QuorateClient client;
        private final KvClient kv;

        Side(String name) throws IOException {
            nodes = LocalCluster.embedded(directory.resolve(name), node -> new Ledger());
            nodes.start("n1");
            admin = nodes.admin();
            admin.init(1);
            admin.typed().createShard(SHARD, KvApplication.NAME, List.of(), 1, SuiteEngine.consensus());
            admin.typed().changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, SLOT));
            client = nodes.client();
            kv = KvClient.of(client.shard(SHARD));
        }

        Lsn put(String key, String value) {
            return kv.put(Bytes.utf8(key), Bytes.utf8(value)).lsn().orElseThrow();
        }

        KvEntry get(String key) {
            return kv.get(Bytes.utf8(key)).orElseThrow();
        }

        long confirmed() {
            return admin.typed().slots(SHARD).get(0).confirmed();
        }

        void restart() throws IOException {
            nodes.stop("n1");
            nodes.start("n1");
        }

        KvMirror mirrorTo(Side other) {
            return new KvMirror(
                    new KvSource(admin, admin.find(SHARD), kv),
                    other.kv,
                    SLOT,
                    new KvFilter(KvCommand.Write.class, Bytes.EMPTY));
        }

        void deliver(Subscriber to, Lsn upTo) {
            deliver(entry -> true, to, upTo);
        }

        void deliver(Predicate<LogEntry> filter, Subscriber to, Lsn upTo) {
            Subscription subscription = new Subscription(admin, SHARD, SLOT, filter, to);
            deliverUntil(subscription, () -> subscription.delivered().compareTo(upTo) >= 0);
        }

        @Override
        public void close() throws IOException {
            client.close();
            admin.close();
            nodes.close();
        }
    }

    private static void deliverUntil(Subscription subscription, BooleanSupplier done) {
        await().atMost(LocalCluster.TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            subscription.deliver();
            return done.getAsBoolean();
        });
    }

    /** Ends between taking entries and their confirmation. */
    private static Subscriber crashing(Subscriber subscriber) {
        return (entries, upTo) -> {
            subscriber.take(entries, upTo);
            if (!entries.isEmpty()) {
                throw new IllegalStateException("crash");
            }
        };
    }

    @Test
    void whoStoresItsPositionIsGivenNothingTwiceThoughTheSlotKnowsLess() throws IOException {
        try (Side a = new Side("a");
                Side b = new Side("b")) {
            Lsn first = a.put("k1", "one");
            KvMirror twin = a.mirrorTo(b);
            assertThatThrownBy(() -> a.deliver(crashing(a.mirrorTo(b)), first)).hasMessage("crash");
            KvEntry once = b.get("k1");
            assertThatThrownBy(() -> a.deliver(twin, first)).isInstanceOf(KvMirror.MovedException.class);
            a.restart();
            b.restart();
            String large = "x".repeat(150_000); // two are more than a transaction takes
            a.put("k2", large);
            Lsn last = a.put("k3", large);

            a.deliver(a.mirrorTo(b), last);

            assertThat(b.get("k1").version()).isEqualTo(once.version());
            assertThat(List.of(b.get("k2").value(), b.get("k3").value())).containsOnly(Bytes.utf8(large));
            assertWhatIsTooLargeStopsAMirrorOnlyWhileItIsThere(a, b);
        }
    }

    @Test
    void whatCameFromTheOtherSideDoesNotGoBackThoughNoPrefixKeepsItAndHotKeysArrive() throws IOException {
        try (Side a = new Side("a");
                Side b = new Side("b")) {
            Lsn own = a.put("of a", "1");
            a.deliver(a.mirrorTo(b), own);

            b.deliver(b.mirrorTo(a), b.put("of b", "2"));

            assertThat(b.get("of a").value().utf8() + a.get("of b").value().utf8())
                    .isEqualTo("12");
            assertThat(a.get("of a").version()).isEqualTo(own.value());
            assertHotKeysArriveAndTransactionsAreWhole(a, b);
            assertAFailedPutSendsNoOlderValueBack(a, b);
        }
    }

    private static KvCommand.TransactionBuilder putting(String value, String... keys) {
        KvCommand.TransactionBuilder transaction = KvCommand.transaction();
        List.of(keys).forEach(key -> transaction.put(Bytes.utf8(key), Bytes.utf8(value)));
        return transaction;
    }

    private static void assertHotKeysArriveAndTransactionsAreWhole(Side a, Side b) {
        Bytes never = Bytes.utf8("never");
        Lsn first = a.put("plain", "1");
        a.kv.transact(putting("1", "hot", "cold").ifAbsent(never).build());
        a.kv.transact(putting("failed", "hot", "cold").ifPresent(never).build());
        a.kv.transact(putting("1", "counter").ifAbsent(never).build());
        a.kv.transact(putting("failed", "counter").ifPresent(never).build());
        a.put("before", "x".repeat(90_000)); // leaves room for half of the next
        Lsn last = a.kv.transact(putting("x".repeat(90_000), "left", "right").build())
                .lsn();
        List<LogEntry> read = a.admin.tail(SHARD, first, Duration.ZERO).entries();
        a.kv.transact(putting("2", "plain", "hot", "counter").build());

        KvMirror mirror = a.mirrorTo(b);
        mirror.take(read, last);
        long left = b.get("left").version();
        mirror.take(read, last);

        assertThat(List.of("plain", "hot", "cold", "counter"))
                .map(key -> b.get(key).value().utf8())
                .containsExactly("1", "1", "1", "1");
        assertThat(b.get("right").version()).as("together, and once").isEqualTo(left);
    }

    private static void assertAFailedPutSendsNoOlderValueBack(Side a, Side b) {
        Lsn failed = a.kv.transact(
                        putting("failed", "k").ifPresent(Bytes.utf8("never")).build())
                .lsn();
        b.deliver(b.mirrorTo(a), b.put("k", "v1"));
        b.put("k", "v2");

        a.deliver(a.mirrorTo(b), failed);

        assertThat(b.get("k").value().utf8()).isEqualTo("v2");
    }

    private static void assertWhatIsTooLargeStopsAMirrorOnlyWhileItIsThere(Side a, Side b) {
        String huge = "x".repeat(BatchLimits.DEFAULT.maxRecordBytes() - 100); // leaves no room for the position
        a.put("removed", huge);
        a.kv.delete(Bytes.utf8("removed"));
        Lsn put = a.put("huge", huge);
        assertThatThrownBy(() -> a.deliver(a.mirrorTo(b), put)).hasMessageContaining("key huge is too large");

        a.deliver(a.mirrorTo(b), a.put("huge", "small"));

        assertThat(b.get("huge").value().utf8()).isEqualTo("small");
    }

    private static void assertAConfirmationCallsForNoOtherThoughEveryPositionIsStored(Side a) {
        Subscription subscription = new Subscription(a.admin, SHARD, SLOT, entry -> true, new Subscriber() {
            private Lsn stored = Lsn.ZERO;

            @Override
            public Lsn position() {
                return stored;
            }

            @Override
            public void take(List<LogEntry> entries, Lsn upTo) {
                stored = upTo;
            }
        });
        long put = a.put("k", "v").value();
        deliverUntil(subscription, () -> a.confirmed() >= put);
        long confirmed = a.confirmed();

        assertThat(subscription.deliver()).as("the confirmation").isTrue();
        assertThat(a.confirmed()).isEqualTo(confirmed);
    }

    private static void assertAnyPredicateIsAFilterAndWhatItDropsIsConfirmedToo(Side a) {
        Predicate<LogEntry> urgent = entry -> KvCommand.decode(entry.payload()) instanceof KvCommand.Put put
                && put.value().utf8().equals("urgent");
        List<Lsn> puts = Stream.of("urgent", "later", "urgent", "later")
                .map(value -> a.put("task", value))
                .toList();
        List<LogEntry> given = new ArrayList<>();
        Subscription subscription =
                new Subscription(a.admin, SHARD, SLOT, urgent, (entries, upTo) -> given.addAll(entries));

        deliverUntil(subscription, () -> a.confirmed() >= puts.get(3).value());

        assertThat(given).extracting(LogEntry::lsn).containsExactly(puts.get(0), puts.get(2));
    }

    @Test
    void whoStoresNoPositionIsGivenWhatItsFilterWantsAtLeastOnce() throws IOException {
        try (Side a = new Side("a")) {
            a.put("eu/1", "v");
            a.kv.delete(Bytes.utf8("us/1"));
            Lsn wanted = a.kv.delete(Bytes.utf8("eu/1")).lsn().orElseThrow();
            KvFilter filter = new KvFilter(KvCommand.Delete.class, Bytes.utf8("eu/"));
            List<LogEntry> given = new ArrayList<>();
            Subscriber subscriber = (entries, upTo) -> given.addAll(entries);
            assertThatThrownBy(() -> a.deliver(filter, crashing(subscriber), wanted))
                    .hasMessage("crash");
            a.restart();

            a.deliver(filter, subscriber, a.put("eu/2", "v"));

            assertThat(given).extracting(LogEntry::lsn).containsExactly(wanted, wanted);
            assertAnyPredicateIsAFilterAndWhatItDropsIsConfirmedToo(a);
            assertAConfirmationCallsForNoOtherThoughEveryPositionIsStored(a);
        }
    }

    private static long sendersOfTheRemoved() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(ship|archive)-s1/removed-.*"))
                .count();
    }

    @Test
    void slotsGoWithTheirShardAndASubscriberIsGivenNothingOfAnotherOfThatName() throws IOException {
        try (Side a = new Side("a")) {
            Map.of("removed-standby", "127.0.0.1:1", "removed-archive", "archive:" + directory.resolve("archive"))
                    .forEach((slot, target) -> a.admin
                            .typed()
                            .changeSlot(
                                    SHARD,
                                    new SlotCommand(SlotCommand.Operation.CREATE, slot, Lsn.ZERO, 0, target, false)));
            List<LogEntry> given = new ArrayList<>();
            Subscriber subscriber = (entries, upTo) -> given.addAll(entries);
            Subscription subscription = new Subscription(a.admin, SHARD, SLOT, entry -> true, subscriber);
            a.put("former", "v");
            Path kept =
                    directory.resolve("a/n1/committed/" + a.admin.find(SHARD).groupId());
            await().atMost(LocalCluster.TIMEOUT).until(() -> sendersOfTheRemoved() == 2 && Files.exists(kept));

            a.admin.typed().removeShard(SHARD);

            assertThatThrownBy(subscription::deliver)
                    .isInstanceOfSatisfying(
                            AdminException.class, e -> assertThat(e.error()).isEqualTo("UNKNOWN_SHARD"))
                    .hasMessageContaining("s1");
            await().atMost(LocalCluster.TIMEOUT).until(() -> sendersOfTheRemoved() == 0 && !Files.exists(kept));

            a.admin.typed().createShard(SHARD, KvApplication.NAME, List.of(), 1, SuiteEngine.consensus());
            List.of("1", "2", "3").forEach(value -> a.put("present", value));

            assertThat(a.admin.typed().slots(SHARD)).isEmpty();
            assertThatThrownBy(() -> a.deliver(subscriber, new Lsn(1))).hasMessage("shard s1 has no slot reader");
            assertThatThrownBy(subscription::deliver).hasMessageContaining("was removed with its slots");
            assertThat(given).isEmpty();
        }
    }
}
