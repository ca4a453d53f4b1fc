package io.quorate.tests.tables;

import static io.quorate.tests.tables.JsonConsumer.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Claim;
import io.quorate.tables.wire.OutboxRequests.Claimed;
import io.quorate.tables.wire.OutboxRequests.SetAside;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Announce;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rules by which consumers share an outbox. */
class LeaseTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration AFTER_ANY_HOLD = Duration.ofMinutes(6);

    private final ShardDriver driver = ShardDriver.of(Library::new, 1);
    private final TableClient library = TableClient.of(Library.SCHEMA, driver.route());
    private final JsonConsumer consumer = consumer(256, 100);

    @AfterEach
    void close() {
        driver.close();
    }

    private JsonConsumer consumer(int maxEvents, int maxAttempts) {
        return new JsonConsumer(driver, "notices", new LeaseTerms(maxEvents, LEASE.toMillis(), maxAttempts));
    }

    private void announce(String key, int count) {
        library.call(new Announce(
                key, IntStream.range(0, count).mapToObj(Integer::toString).toList()));
    }

    private static List<String> keys(List<Received> events) {
        return events.stream().map(event -> event.key().key()).toList();
    }

    private List<SetAside> setAside() {
        Bytes query = new OutboxRequests.ReadSetAside("notices", Optional.empty()).encode();
        return RawPage.CODEC.decode(driver.query(query)).rows().stream()
                .map(row -> SetAside.CODEC.decode(row.row()))
                .toList();
    }

    @Test
    void aKeyGoesToOneConsumerUntilThatHasAcknowledgedAllItsEvents() {
        announce("a", 3);
        announce("b", 1);
        List<Received> first = consumer(2, 100).receive();

        assertThat(keys(consumer.receive())).containsExactly("b");
        consumer.settle(Verdict.DONE, first.subList(1, 2));
        consumer.settle(Verdict.DONE, first.subList(1, 2));
        assertThat(consumer.receive()).isEmpty();
        consumer.settle(Verdict.DONE, first.subList(0, 1));
        assertThat(consumer.receive())
                .extracting(event -> event.key().position())
                .containsExactly(2);
    }

    @Test
    void aClaimOfAnOutdatedPageIsDenied() {
        announce("a", 2);
        List<Received> events = consumer(1, 100).receive();
        Bytes claim = new Claim("notices", 1000, 100, List.of(events.get(0).key())).encode();

        assertThat(Claimed.CODEC.decode(driver.apply(claim).value()).attempts()).containsExactly(0);
        consumer.settle(Verdict.DONE, events);
        assertThat(Claimed.CODEC.decode(driver.apply(claim).value()).attempts()).containsExactly(0);
    }

    @Test
    void aLeaseOutlastsACrashAndASplitAndEndsOnlyIfItIsNotExtended() {
        List.of("a", "z").forEach(key -> announce(key, 1));
        List<Received> events = consumer.receive();
        driver.crash();
        driver.splitAt("m");
        driver.advanceTime(LEASE.minusSeconds(1));

        assertThat(consumer.receive()).isEmpty();
        assertThat(consumer.extend(events.subList(0, 1))).isTrue();
        driver.advanceTime(Duration.ofSeconds(2));
        List<Received> expired = consumer.receive();
        assertThat(keys(expired)).containsExactly("z");
        assertThat(expired.get(0).attempt()).isEqualTo(2);
        assertThat(consumer.extend(events)).isFalse();
    }

    @Test
    void aConsumerThatHasLostItsLeaseCannotFreeTheKey() {
        announce("a", 2);
        List<Received> late = consumer(1, 100).receive();
        driver.advanceTime(AFTER_ANY_HOLD);
        List<Received> present = consumer(1, 100).receive();

        for (Verdict verdict : List.of(Verdict.FAILED, Verdict.HOPELESS, Verdict.RELEASED, Verdict.DONE)) {
            consumer.settle(verdict, late);
            assertThat(consumer.receive()).as("after %s", verdict).isEmpty();
        }
        consumer.settle(Verdict.DONE, present);
        assertThat(consumer.receive()).hasSize(1);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void thePauseDoublesUpToFiveMinutesAndHoldsUpNoOtherKey() {
        announce("a", 1);
        for (int attempt = 1; attempt <= 11; attempt++) {
            List<Received> events = consumer.receive();
            assertThat(events).extracting(Received::attempt).containsExactly(attempt);
            consumer.settle(Verdict.FAILED, events);
            long pauseMillis = Math.min(300_000, 1000L << attempt - 1);
            driver.advanceTime(Duration.ofMillis(pauseMillis * 3 / 4));
            announce("b", 1);
            List<Received> others = consumer.receive();
            assertThat(keys(others)).containsExactly("b");
            consumer.settle(Verdict.DONE, others);
            driver.advanceTime(Duration.ofMillis(pauseMillis / 4));
        }
    }

    @Test
    void anEventIsSetAsideAfterItsLastAttemptAndKeepsItsIdWhenItIsSentAgain() {
        JsonConsumer twice = consumer(256, 2);
        announce("a", 2);
        List<Received> first = twice.receive();
        twice.settle(Verdict.FAILED, first);
        driver.advanceTime(AFTER_ANY_HOLD);
        twice.settle(Verdict.FAILED, twice.receive());

        List<Received> later = twice.receive();
        twice.settle(Verdict.DONE, later);
        assertThat(ids(later)).containsExactly(first.get(1).id());
        assertThat(later.get(0).attempt()).isEqualTo(1);
        assertThat(setAside())
                .extracting(it -> it.attempts() + " " + it.reason())
                .containsExactly("2 no luck");

        EventKey failed = first.get(0).key();
        driver.apply(new OutboxRequests.Resolve("notices", List.of(failed, failed), true).encode());
        List<Received> resent = twice.receive();
        twice.settle(Verdict.DONE, resent);
        assertThat(ids(resent)).containsExactly(first.get(0).id());
        assertThat(resent.get(0).value()).isEqualTo(first.get(0).value());
        assertThat(resent.get(0).key()).isGreaterThan(later.get(0).key());
        assertThat(driver.state())
                .as("only the catalog, its head and the last revision")
                .hasSize(3);
    }

    @Test
    void anEventThatKillsItsConsumerIsTheOnlyOneToBeSetAside() {
        JsonConsumer mortal = consumer(256, 3);
        List.of("a", "b", "c").forEach(key -> announce(key, 3));
        List<String> handled = new ArrayList<>();
        for (int round = 0; round < 40; round++) {
            List<Received> events = mortal.receive();
            if (events.stream()
                    .noneMatch(it -> it.key().key().equals("b") && it.key().position() == 2)) {
                events.forEach(
                        event -> handled.add(event.key().key() + event.key().position()));
                mortal.settle(Verdict.DONE, events);
            }
            driver.advanceTime(events.isEmpty() ? AFTER_ANY_HOLD : Duration.ZERO);
        }

        assertThat(handled).containsExactlyInAnyOrder("a0", "a1", "a2", "b0", "b1", "c0", "c1", "c2");
        assertThat(setAside()).extracting(SetAside::reason).containsExactly("the lease has expired");
    }

    @Test
    void theKeysOfALeadersRelayAreFreeAFewSecondsAfterItHasStopped() throws Exception {
        announce("a", 1);
        CompletableFuture<List<Received>> successor = new CompletableFuture<>();
        try (ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor()) {
            ShardListener relay = library.relayOnLeader(
                    Library.NOTICES,
                    _ -> {
                        driver.advanceTime(Duration.ofSeconds(4));
                        successor.complete(consumer.receive());
                    },
                    scheduler);
            FencingToken token = new FencingToken(new UUID(0, 1), 1, 1);
            relay.leadershipGained(token);
            successor.get(1, TimeUnit.MINUTES);
            relay.leadershipLost(token);
        }

        assertThat(successor.join()).extracting(Received::attempt).containsExactly(2);
    }

    @Test
    void aShardThatDoesNotAnswerHoldsUpNoOther() {
        announce("z", 600);
        driver.splitAt("m");
        JsonOutbox.Source real = consumer.source();
        ShardId silent = real.shards().get(0);
        List<ShardId> asked = new ArrayList<>();
        JsonOutbox.Source source = new JsonOutbox.Source(real.shards(), real.shardOfKey(), shard -> {
            asked.add(shard);
            return shard.equals(silent)
                    ? new CompletableFuture<>()
                    : real.reach().apply(shard);
        });
        JsonOutbox node = consumer.node();
        Set<String> ids = new HashSet<>();

        for (int page = 0; page < 3; page++) {
            List<Received> events = TableService.await(node.receive(source, LeaseTerms.DEFAULT, 0, Runnable::run));
            consumer.settle(Verdict.DONE, events);
            ids.addAll(ids(events));
        }

        assertThat(ids).hasSize(600);
        assertThat(asked).containsOnlyOnce(silent);
    }
}
