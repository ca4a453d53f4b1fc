package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.tables.Index;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The codes of refusals, and the exceptions of handlers that become refusals. */
class RefusalsTest {
    record Item(String name) {}

    enum Step {
        NOTHING,
        REFUSE,
        INSERT_AGAIN,
        FAIL,
        FAIL_IN_VISITOR,
        ERROR,
        USE_LATER_TABLE,
        USE_INDEX,
        SWALLOW,
        CHECKED_IN_VISITOR
    }

    sealed interface Call<R> extends Request<R> {}

    record Add(String name, Step then) implements Call<Void> {}

    record Browse(String name, int limit) implements Call<Integer> {}

    private static final Table<Item, Item> ITEMS = Table.of("items", Item.class, Item.class);
    private static final Index<Item> BY_NAME = ITEMS.index("by-name", "name");
    private static final Table<Item, Item> LATER = Table.of("later", Item.class, Item.class);

    static final Schema SCHEMA = Schema.builder("shelf", Call.class)
            .table(ITEMS)
            .command(Add.class, RefusalsTest::add)
            .query(
                    Browse.class,
                    (it, state) -> state.page(ITEMS.where(it.name()), Optional.empty(), it.limit())
                            .rows()
                            .size())
            .version(2)
            .refuseOnException()
            .refusalCodes()
            .version(3)
            .table(LATER)
            .index(BY_NAME)
            .build();

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 1);
    private final TableClient client = TableClient.of(SCHEMA, shard::append, shard::query);

    private static Void add(Add add, Writes state) {
        Item item = state.put(ITEMS, new Item(add.name()));
        switch (add.then()) {
            case REFUSE -> throw new Refusal("sold-out", "none is left");
            case INSERT_AGAIN -> state.insert(ITEMS, item);
            case FAIL -> state.get(ITEMS, new Item("absent")).orElseThrow();
            case FAIL_IN_VISITOR -> state.scan(ITEMS.all(), each -> Integer.parseInt(each.name()) > 0);
            case ERROR -> throw new StackOverflowError();
            case USE_LATER_TABLE -> state.put(LATER, item);
            case USE_INDEX -> state.first(BY_NAME.all());
            case SWALLOW -> swallow(() -> state.get(ITEMS, new Item("unreadable")));
            case CHECKED_IN_VISITOR -> state.scan(ITEMS.all(), each -> undeclared(new ParseException("no date", 0)));
            default -> {}
        }
        return null;
    }

    /** Throws a checked exception as Kotlin does. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> boolean undeclared(Exception checked) throws E {
        throw (E) checked;
    }

    private static boolean swallow(Runnable read) {
        try {
            read.run();
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private Refusal refusalOf(Request<?> request) {
        return catchThrowableOfType(Refusal.class, () -> client.call(request));
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void theCodesOfHandlersAndOfQueriesNeedNoDeclaration() {
        Refusal refusal = refusalOf(new Add("tea", Step.REFUSE));
        assertThat(refusal).hasMessage("none is left");
        assertThat(refusal.code()).contains("sold-out");
        assertThat(refusalOf(new Browse("tea", 0)).code()).contains(Refusal.BAD_REQUEST);
        assertThatThrownBy(() -> new Refusal("Sold out", "none is left")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aMessageThatEndsLikeACodeIsNoCode() {
        String message = "there is no item x [code: index-not-ready]";
        Schema quoting = Schema.builder("quoting", Quoting.class)
                .command(Quote.class, (it, state) -> {
                    throw new Refusal(it.text());
                })
                .build();
        try (ShardDriver driver = ShardDriver.of(() -> new TableApplication(quoting))) {
            TableClient commandsOnly = TableClient.of(quoting, driver::append, query -> {
                throw new AssertionError("this test sends no query");
            });

            assertThatThrownBy(() -> commandsOnly.call(new Quote(message)))
                    .hasMessage(message)
                    .isInstanceOfSatisfying(
                            Refusal.class, refusal -> assertThat(refusal.code()).isEmpty());
        }
    }

    sealed interface Quoting<R> extends Request<R> {}

    record Quote(String text) implements Quoting<String> {}

    @Test
    void theLibrarysRefusalsOfCommandsHaveTheirCodes() {
        Refusal refusal = refusalOf(new Add("tea", Step.INSERT_AGAIN));
        assertThat(refusal).hasMessage("table items already has a row with this key");
        assertThat(refusal.code()).contains(Refusal.DUPLICATE_KEY);
    }

    @Test
    void oldEntriesHaveCodesAndRefuseOnExceptionsOnlyFromTheVersionThatDeclaresIt() {
        Bytes twice = SCHEMA.encode(new Add("tea", Step.INSERT_AGAIN));
        Bytes failing = SCHEMA.encode(new Add("tea", Step.FAIL));
        String text = "table items already has a row with this key";
        try (ShardDriver first = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)), 1);
                ShardDriver second = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)), 2)) {
            assertThat(first.apply(twice).value().utf8()).isEqualTo(text);
            assertThatThrownBy(() -> first.apply(failing)).hasStackTraceContaining("NoSuchElementException");
            assertThat(second.apply(twice).value().utf8()).isEqualTo(text + " [code: duplicate-key]");
            assertThat(second.apply(failing).value().utf8()).endsWith("[code: handler-failed]");
        }
    }

    @Test
    void anExceptionUndoesItsCommandAndTheShardGoesOn() {
        Map<Bytes, Bytes> before = shard.state();
        Refusal refusal = refusalOf(new Add("tea", Step.FAIL));
        assertThat(refusal).hasMessage("the handler of Add threw java.util.NoSuchElementException");
        assertThat(refusal.code()).contains(Refusal.HANDLER_FAILED);
        assertThat(refusalOf(new Add("tea", Step.FAIL_IN_VISITOR))).hasMessageEndingWith("NumberFormatException");
        assertThat(shard.state()).isEqualTo(before);

        client.call(new Add("tea", Step.NOTHING));
        shard.crash();
        assertThat(client.call(new Browse("tea", 1))).isOne();
    }

    sealed interface Alarms<R> extends Request<R> {}

    record Wind(String name) implements Alarms<Item> {}

    record Ring(String name) implements Alarms<Integer> {}

    @Test
    void aTimerWhoseHandlerFailsIsRepeatedUntilAVersionMendsIt() {
        Schema alarms = Schema.builder("alarms", Alarms.class)
                .table(ITEMS)
                .command(Wind.class, (it, state) -> {
                    Item item = state.put(ITEMS, new Item(it.name()));
                    state.schedule(ITEMS, item, Duration.ZERO, new Ring(it.name()));
                    return item;
                })
                .timer(Ring.class, (it, state) -> 1 / (state.version() - 1))
                .version(2)
                .build();
        try (ShardDriver driver = ShardDriver.of(() -> new TableApplication(alarms), 1)) {
            driver.apply(alarms.encode(new Wind("tea")));
            assertThat(driver.advanceTime(Duration.ofMinutes(6)))
                    .hasSize(2)
                    .allMatch(it -> it.result().refused());
            driver.upgrade(2);
            assertThat(driver.advanceTime(Duration.ofHours(1)))
                    .hasSize(1)
                    .noneMatch(it -> it.result().refused());
        }
    }

    @Test
    void theKitStillFindsAHandlersExceptionButNotItsRefusal() {
        assertThat(checkOf(Step.REFUSE).check().histories()).isEqualTo(2);
        assertThatThrownBy(checkOf(Step.FAIL)::check).hasMessageContainingAll("APPLY_FAILED", "NoSuchElementException");
    }

    private static ApplicationCheck checkOf(Step step) {
        return ApplicationCheck.of(() -> new TableApplication(SCHEMA), random -> SCHEMA.encode(new Add("tea", step)))
                .histories(2, 3)
                .otherJvms(0);
    }

    @Test
    void anUndeclaredCheckedExceptionIsRefusedFromLevel13() {
        Add add = new Add("tea", Step.CHECKED_IN_VISITOR);
        Refusal refusal = refusalOf(add);
        assertThat(refusal).hasMessage("the handler of Add threw java.text.ParseException");
        assertThat(refusal.code()).contains(Refusal.HANDLER_FAILED);
        assertThat(client.call(new Browse("tea", 1))).isZero();

        try (ShardDriver before = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)), 2)) {
            assertThatThrownBy(() -> before.apply(SCHEMA.encode(add))).hasStackTraceContaining("no date");
        }
    }

    @Test
    void anErrorStillHalts() {
        shard.upgrade(2);
        assertThatThrownBy(() -> client.call(new Add("tea", Step.ERROR)))
                .isNotInstanceOf(Refusal.class)
                .hasStackTraceContaining("StackOverflowError");
    }

    @Test
    void aTableOfALaterVersionStillHaltsBecauseAnOlderBuildWouldApplyTheCommand() {
        shard.upgrade(2);
        assertThatThrownBy(() -> client.call(new Add("tea", Step.USE_LATER_TABLE)))
                .isNotInstanceOf(Refusal.class)
                .hasStackTraceContaining("check version() first");
    }

    @Test
    void aFailureOfTheStoreHaltsEvenIfTheHandlerSwallowsIt() {
        RuntimeException broken = new IllegalStateException("the disk is gone");
        StateView disk = new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                if (key.utf8().contains("unreadable") || key.utf8().contains("absent")) {
                    throw broken;
                }
                return Optional.empty();
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {}

            @Override
            public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {}
        };
        for (Step step : new Step[] {Step.FAIL, Step.SWALLOW}) {
            BatchTransaction transaction = new BatchTransaction(disk, new StateBatch(), Keyspace.USER, () -> 2);
            LogEntry entry = new LogEntry(
                    new Lsn(1), 1, 1, LogRecord.sessionless(EntryKind.USER, SCHEMA.encode(new Add("tea", step))));
            assertThatThrownBy(() -> new TableApplication(SCHEMA).apply(entry, transaction))
                    .hasCause(broken);
        }
    }

    @Test
    void anIdempotencyKeyRemembersEachRefusalExceptThatForAnUnreadyIndex() {
        client.call(new Add("tea", Step.NOTHING));
        shard.beginUpgrade(3);
        Bytes early = SCHEMA.encode(new Add("jam", Step.USE_INDEX));
        IdempotencyKey key = new IdempotencyKey("early");
        assertThat(((Committed) shard.append(early, key)).result().value().utf8())
                .endsWith("[code: index-not-ready]");
        Bytes refused = SCHEMA.encode(new Add("jam", Step.REFUSE));
        AppendOutcome refusal = shard.append(refused, new IdempotencyKey("refused"));

        shard.upgrade(3);
        Committed accepted = (Committed) shard.append(early, key);
        assertThat(accepted.result().refused()).isFalse();
        shard.crash();
        assertThat(shard.append(early, key)).isEqualTo(accepted);
        assertThat(shard.append(refused, new IdempotencyKey("refused"))).isEqualTo(refusal);
    }
}
