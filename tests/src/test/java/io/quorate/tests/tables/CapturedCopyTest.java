package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Request;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Shelves.Delete;
import io.quorate.tests.tables.Shelves.DeleteLater;
import io.quorate.tests.tables.Shelves.Put;
import io.quorate.tests.tables.Shelves.Send;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Consumers that die, fail and overlap keep a copy as JSON, while the table is written, crashes, splits and is upgraded. */
class CapturedCopyTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration AFTER_ANY_HOLD = Duration.ofMinutes(6);

    static LongStream seeds(int usual) {
        long first = Long.getLong("quorate.seed", 1);
        return LongStream.range(
                first, first + Integer.getInteger("quorate.seeds", Long.getLong("quorate.seed") == null ? usual : 1));
    }

    @Test
    void theCopyEndsEqualToTheTable() {
        seeds(6).forEach(seed -> {
            try (ShardDriver driver = ShardDriver.of(Shelves::new, 1)) {
                History history = new History(driver, new SplittableRandom(seed));
                for (int step = 1; step <= 300; step++) {
                    history.step();
                    if (step % 100 == 0) {
                        assertThat(history.drainedCopy())
                                .as("the copy after %d steps; replay with -Dquorate.seed=%d", step, seed)
                                .containsExactlyInAnyOrderElementsOf(history.table());
                    }
                }
            }
        });
    }

    private static final class History {
        private final ShardDriver driver;
        private final SplittableRandom random;
        private final DrivenShards shards;
        private final TableClient shelves;
        private final JsonConsumer consumer;
        private final Map<String, String> copy = new HashMap<>();

        /** The events of the consumers that are at work. */
        private final List<List<Received>> leases = new ArrayList<>();

        /** It estimates the end of a hold by the real clock, so it is replaced when the driver's time jumps. */
        private JsonOutbox node;

        History(ShardDriver driver, SplittableRandom random) {
            this.driver = driver;
            this.random = random;
            this.shards = new DrivenShards(driver);
            this.shelves = TableClient.of(Shelves.SCHEMA, driver.route());
            this.consumer = new JsonConsumer(driver, "changes", new LeaseTerms(1 + random.nextInt(8), 30_000, 3));
            this.node = consumer.node();
        }

        void step() {
            int choice = random.nextInt(100);
            if (choice < 35) {
                write();
            } else if (choice < 60) {
                Optional.of(consumer.receive(node)).filter(it -> !it.isEmpty()).ifPresent(leases::add);
            } else if (choice < 85 && !leases.isEmpty()) {
                finish(leases.remove(random.nextInt(leases.size())));
            } else if (choice >= 85) {
                operate();
            }
        }

        private void write() {
            String shop = "s" + random.nextInt(5);
            long id = random.nextInt(5);
            Request<?> command = switch (random.nextInt(8)) {
                case 0, 1 -> new Delete(shop, id);
                case 2 -> driver.applyVersion() < 3 ? new Delete(shop, id) : new DeleteLater(shop, id);
                case 3 -> new Send("s0", shop, id);
                default -> new Put(shop, id, random.nextInt(100));
            };
            shelves.call(command);
        }

        private void finish(List<Received> events) {
            int outcome = random.nextInt(8);
            events.subList(0, outcome < 3 ? random.nextInt(events.size() + 1) : events.size())
                    .forEach(this::apply);
            if (outcome > 0) { // Otherwise the consumer has died.
                consumer.settle(outcome == 1 ? Verdict.FAILED : outcome == 2 ? Verdict.HOPELESS : Verdict.DONE, events);
            }
        }

        private void operate() {
            switch (random.nextInt(12)) {
                case 0 -> driver.crash();
                case 1 -> driver.checkpoint();
                case 2 -> {
                    if (shards.drivers.size() < 3) {
                        shards.splitLast();
                    }
                }
                case 3 -> driver.finishTrim();
                case 4 -> {
                    if (driver.applyVersion() < 3) {
                        driver.beginUpgrade(driver.applyVersion() + 1);
                    }
                }
                case 5 -> driver.migrateStep();
                case 6 -> driver.deliverMessages();
                case 7 -> shards.drivers.forEach(this::resendSetAside);
                case 8 -> shelves.resendRows(Shelves.CHANGES);
                default -> expireLeases();
            }
        }

        private void expireLeases() {
            leases.clear();
            node = consumer.node();
            driver.advanceTime(AFTER_ANY_HOLD);
        }

        private boolean resendSetAside(ShardDriver shard) {
            Bytes page = shard.query(new OutboxRequests.ReadSetAside("changes", Optional.empty()).encode());
            List<EventKey> events = RawPage.CODEC.decode(page).rows().stream()
                    .map(row -> EventKey.decode(row.key()))
                    .toList();
            shard.apply(new OutboxRequests.Resolve("changes", events, true).encode());
            return !events.isEmpty();
        }

        private void apply(Received event) {
            JsonNode change = JSON.readTree(event.value());
            JsonNode after = change.get("after");
            assertThat(change.get("kind").asString()).isNotEqualTo("RESET");
            if (after.isNull()) {
                copy.remove(keyOf(change.get("before")));
            } else {
                copy.put(keyOf(after), after.toString());
            }
        }

        private static String keyOf(JsonNode row) {
            return row.get("shop").asString() + "/" + row.get("id").asString();
        }

        /** It first takes the steps that a node does by itself: one stores a new catalog, and the trim makes room for a pass. */
        Collection<String> drainedCopy() {
            driver.migrateStep();
            driver.finishTrim();
            expireLeases();
            for (boolean more = true; more; ) {
                List<Received> events = consumer.receive(node);
                events.forEach(this::apply);
                consumer.settle(Verdict.DONE, events);
                more = !events.isEmpty() || shards.drivers.stream().anyMatch(this::resendSetAside);
            }
            return copy.values();
        }

        List<String> table() {
            List<String> rows = new ArrayList<>();
            Rows.open(shards).scan("items", List.of(), Long.MAX_VALUE, rows::addAll);
            return rows.stream().map(row -> JSON.readTree(row).toString()).toList();
        }
    }
}
