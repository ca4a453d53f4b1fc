package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What an outbox refuses: events beyond its limit, and those that no consumer could get. */
class OutboxLimitTest {
    record Key(String to) {}

    record Mail(String to, String text) {}

    sealed interface Call<R> extends Request<R> {}

    record Post(String to, int count, int chars) implements Call<Void> {}

    record Defer(String to) implements Call<Void> {}

    record Due(String to) implements Call<Void> {}

    record Forward(String from, String to) implements Call<Void> {}

    record Arrive(String to) implements Call<Void> {}

    private static final Table<Key, Mail> DRAFTS = Table.of("drafts", Key.class, Mail.class);
    private static final Outbox<Mail> MAILS = Outbox.of("mails", Mail.class);

    private ShardDriver driver;
    private TableClient client;

    private static Schema.Builder schema() {
        return Schema.builder("post", Call.class)
                .table(DRAFTS)
                .outbox(MAILS)
                .command(Post.class, (it, state) -> emit(state, it.to(), it.count(), "x".repeat(it.chars())))
                .command(Defer.class, (it, state) -> {
                    state.put(DRAFTS, new Mail(it.to(), ""));
                    state.schedule(DRAFTS, new Key(it.to()), Duration.ofSeconds(1), new Due(it.to()));
                    return null;
                })
                .timer(Due.class, (it, state) -> emit(state, it.to(), 1, "timer"))
                .command(Forward.class, (it, state) -> {
                    state.send(new Arrive(it.to()));
                    return null;
                })
                .message(Arrive.class, (it, state) -> emit(state, it.to(), 1, "message"));
    }

    private static Void emit(Writes state, String to, int count, String text) {
        for (int i = 0; i < count; i++) {
            state.emit(MAILS, new Mail(to, text));
        }
        return null;
    }

    private void start(Schema.Builder builder) {
        Schema schema = builder.build();
        driver = ShardDriver.of(() -> new TableApplication(schema));
        client = TableClient.of(schema, driver.route());
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private void assertRefused(Post post, String code, String reason) {
        assertThatThrownBy(() -> client.call(post))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(Optional.of(code)));
    }

    private static Backlog backlog(ShardDriver shard) {
        return Reserved.Pending.CODEC
                .decode(shard.query(new Reserved.CountEvents().encode()))
                .backlogs()
                .getFirst();
    }

    private List<String> drain() {
        List<String> texts = new ArrayList<>();
        client.deliver(MAILS, event -> texts.add(event.value().text()));
        return texts;
    }

    @Test
    void aCommandMayPassTheLimitAndTheNextIsRefusedUntilTheOutboxIsDrained() {
        start(schema().limitOutbox(MAILS, 4, 1 << 20));
        client.call(new Post("a", 3, 0));
        client.call(new Post("a", 3, 0));

        assertRefused(new Post("b", 1, 0), Refusal.BACKLOG_FULL, "outbox mails has reached its limit of 4 events");
        client.call(new Post("b", 0, 0));
        assertThat(backlog(driver).fullPercent()).isEqualTo(150);
        assertThat(drain()).hasSize(6);
        assertThat(backlog(driver).fullPercent()).isZero();
        client.call(new Post("b", 1, 0));
    }

    @Test
    void theBytesOfSetAsideEventsCount() {
        start(schema().limitOutbox(MAILS, 100, 1000));
        client.call(new Post("a", 1, 1000));
        JsonConsumer consumer = new JsonConsumer(driver, "mails", LeaseTerms.DEFAULT);
        consumer.settle(Verdict.HOPELESS, consumer.receive());

        assertThat(backlog(driver))
                .extracting(Backlog::events, Backlog::setAside)
                .containsExactly(0L, 1L);
        assertRefused(new Post("b", 1, 0), Refusal.BACKLOG_FULL, "1000 bytes");
    }

    @Test
    void aTimerWaitsForRoom() {
        start(schema().limitOutbox(MAILS, 1, 1 << 20));
        client.call(new Post("a", 1, 1));
        client.call(new Defer("b"));
        driver.advanceTime(Duration.ofMinutes(1));

        assertThat(drain()).containsExactly("x");
        driver.advanceTime(Duration.ofMinutes(1));
        assertThat(drain()).containsExactly("timer");
    }

    @Test
    void aMessageWaitsForRoom() {
        start(schema().limitOutbox(MAILS, 1, 1 << 20));
        driver.splitAt("m");
        client.call(new Post("z", 1, 1));
        client.call(new Forward("a", "z"));
        assertThat(driver.deliverMessages()).singleElement().asString().contains("outbox mails has reached its limit");

        assertThat(drain()).containsExactly("x");
        assertThat(driver.deliverMessages()).isEmpty();
        assertThat(drain()).containsExactly("message");
    }

    @Test
    void afterASplitEachHalfCountsItsOwnEvents() {
        start(schema().limitOutbox(MAILS, 10, 1 << 20));
        client.call(new Post("a", 3, 0));
        client.call(new Post("z", 7, 0));
        JsonConsumer consumer = new JsonConsumer(driver, "mails", LeaseTerms.DEFAULT);
        consumer.settle(Verdict.HOPELESS, consumer.receive().subList(0, 1));

        assertThat(driver.splitAt("m").stream().map(OutboxLimitTest::backlog))
                .extracting(it -> it.events() + " " + it.setAside() + " " + it.fullPercent())
                .containsExactly("2 1 30", "7 0 70");
    }

    @Test
    void eventsFromBelowLevel14AreDeliveredButNotCounted() {
        Schema schema = schema().version(2).limitOutbox(MAILS, 10, 1 << 20).build();
        driver = ShardDriver.of(() -> Level12.raisedTo13(new TableApplication(schema)), 1);
        client = TableClient.of(schema, driver.route());
        client.call(new Post("a", 20, 0));
        driver.checkpoint();
        driver.restart(() -> new TableApplication(schema));
        driver.upgrade(2);
        client.call(new Post("a", 3, 0));
        assertThat(backlog(driver))
                .extracting(Backlog::events, Backlog::fullPercent)
                .containsExactly(23L, 30);

        JsonConsumer consumer = new JsonConsumer(driver, "mails", LeaseTerms.DEFAULT.withMaxEvents(21));
        consumer.settle(Verdict.DONE, consumer.receive());
        assertThat(backlog(driver))
                .extracting(Backlog::events, Backlog::fullPercent)
                .containsExactly(2L, 20);
    }

    @Test
    void anEventOrAKeyThatNoConsumerCouldGetIsRefused() {
        start(schema());
        assertRefused(new Post("a", 1, 8 << 20), Refusal.BAD_VALUE, "exceeds 8388608 bytes");
        assertRefused(new Post("a".repeat((100 << 10) + 1), 1, 0), Refusal.BAD_VALUE, "exceeds 102400 bytes");
        client.call(new Post("a".repeat(100 << 10), 1, 1));

        assertThat(drain()).containsExactly("x");
    }
}
