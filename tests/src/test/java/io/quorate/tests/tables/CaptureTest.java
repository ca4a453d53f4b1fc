package io.quorate.tests.tables;

import static io.quorate.tests.tables.Shelves.CHANGES;
import static io.quorate.tests.tables.Shelves.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Change;
import io.quorate.tables.Change.Kind;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Shelves.Delete;
import io.quorate.tests.tables.Shelves.DeleteLater;
import io.quorate.tests.tables.Shelves.Item;
import io.quorate.tests.tables.Shelves.Items;
import io.quorate.tests.tables.Shelves.Put;
import io.quorate.tests.tables.Shelves.Send;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The events that each writer of a captured table causes. */
class CaptureTest {
    private static final String ROW =
            "{\"shop\":\"x\",\"id\":\"1\",\"remark\":null,\"place\":{\"aisle\":null,\"shelf\":0},\"count\":\"2\"}";

    private final ShardDriver driver = ShardDriver.of(Shelves::new, 1);
    private final TableClient shelves = TableClient.of(Shelves.SCHEMA, driver.route());
    private final JsonConsumer json = new JsonConsumer(driver, "changes", LeaseTerms.DEFAULT);

    @AfterEach
    void close() {
        driver.close();
    }

    private List<Change<Item>> drain(Outbox<Change<Item>> outbox) {
        List<Change<Item>> changes = new ArrayList<>();
        shelves.deliver(outbox, event -> changes.add(event.value()));
        return changes;
    }

    private List<Kind> kinds() {
        return drain(CHANGES).stream().map(Change::kind).toList();
    }

    private List<String> drainJson() {
        List<Received> events = json.receive();
        json.settle(Verdict.DONE, events);
        return events.stream().map(Received::value).toList();
    }

    private static Change<Item> existing(Item row) {
        return new Change<>(row.shop(), Kind.EXISTING, Optional.empty(), Optional.of(row));
    }

    @Test
    void aChangeHasTheRowsBeforeAndAfter() {
        Optional<Item> first = Optional.of(shelves.call(new Put("x", 1, 2)));
        Optional<Item> second = Optional.of(shelves.call(new Put("x", 1, 3)));
        shelves.call(new Delete("x", 1));

        assertThat(drain(CHANGES))
                .containsExactly(
                        new Change<>("x", Kind.INSERT, Optional.empty(), first),
                        new Change<>("x", Kind.UPDATE, first, second),
                        new Change<>("x", Kind.DELETE, second, Optional.empty()));
    }

    @Test
    void aRefusedCommandAndAnUnchangedRowEmitNothing() {
        shelves.call(new Put("x", 1, 2));
        drain(CHANGES);

        shelves.call(new Put("x", 1, 2));
        shelves.call(new Delete("x", 2));
        assertThatThrownBy(() -> shelves.call(new Put("x", 1, -1))).isInstanceOf(Refusal.class);

        assertThat(drain(CHANGES)).isEmpty();
    }

    @Test
    void aNewRowCannotHaveTheRoutingKeyOfAReset() {
        assertThatThrownBy(() -> shelves.call(new Put("quorate.reset", 1, 2)))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("quorate.reset is reserved");
        assertThat(shelves.call(new Delete("quorate.reset", 1))).isFalse();
        shelves.call(new Put("quorate.resets", 1, 2));

        assertThat(drain(CHANGES)).extracting(Change::key).containsExactly("quorate.resets");
    }

    @Test
    void messagesAndTimersEmitChanges() {
        driver.upgrade(3);
        shelves.call(new Send("x", "y", 1));
        assertThat(driver.deliverMessages()).isEmpty();
        shelves.call(new DeleteLater("y", 1));
        assertThat(kinds()).containsExactly(Kind.INSERT);

        driver.advanceTime(Duration.ofMinutes(1));
        assertThat(kinds()).containsExactly(Kind.DELETE);
    }

    @Test
    void importsAndCorrectionsEmitChanges() throws IOException {
        Rows rows = Rows.open(new DrivenShards(driver));
        byte[] twice = (ROW + "\n" + ROW + "\n").getBytes(StandardCharsets.UTF_8);
        rows.importLines("items", new ByteArrayInputStream(twice), _ -> {});
        String corrected =
                rows.editor("items").update(ROW, "{\"count\":4}").row().orElseThrow();
        rows.editor("items").delete(corrected);

        assertThat(drainJson())
                .containsExactly(
                        change("INSERT", null, ROW),
                        change("UPDATE", ROW, corrected),
                        change("DELETE", corrected, null));
    }

    private static String change(String kind, String before, String after) {
        return "{\"key\":\"x\",\"kind\":\"" + kind + "\",\"before\":" + before + ",\"after\":" + after + "}";
    }

    @Test
    void afterAnUpgradePendingChangesHaveTheNewFieldsAndABackfillSendsEachRowAgain() {
        shelves.call(new Put("x", 1, 2));
        driver.beginUpgrade(2);
        shelves.call(new Delete("x", 2));
        String renamed = ROW.replace("remark", "note").replaceFirst("}$", ",\"twice\":\"%d\"}");

        assertThat(drainJson()).containsExactly(change("INSERT", null, renamed.formatted(0)));
        assertThat(drainJson()).containsExactly(change("EXISTING", null, renamed.formatted(4)));
        driver.upgrade(3);
        assertThat(drainJson()).as("the backfill only stores what was sent").isEmpty();
    }

    @Test
    void aSecondCaptureBeginsWithTheExistingRowsAndOutlastsTheFirst() {
        driver.upgrade(2);
        Item old = shelves.call(new Put("x", 1, 2));
        driver.upgrade(3);
        assertThat(drain(SECOND)).containsExactly(existing(old));

        shelves.call(new Put("x", 2, 2));
        driver.upgrade(4);
        shelves.call(new Delete("x", 1));

        assertThat(drain(SECOND)).extracting(Change::kind).containsExactly(Kind.INSERT, Kind.DELETE);
        assertThat(kinds()).as("what was pending at the drop").containsExactly(Kind.INSERT, Kind.INSERT);
        assertThatThrownBy(() -> shelves.resendRows(CHANGES)).hasMessageContaining("does not capture");
    }

    @Test
    void aFullOutboxRefusesWritesAndALargerTableIsStillSentWhole() {
        for (int id = 0; id < Shelves.LIMIT; id++) {
            shelves.call(new Put("x", id, 2));
        }
        assertThatThrownBy(() -> shelves.call(new Delete("x", 0)))
                .isInstanceOfSatisfying(
                        Refusal.class, it -> assertThat(it.code()).contains(Refusal.BACKLOG_FULL));
        assertThat(drain(CHANGES)).hasSize(Shelves.LIMIT);
        for (int id = 0; id < Shelves.LIMIT; id++) {
            shelves.call(new Put("y", id, 2));
        }
        drain(CHANGES);

        shelves.resendRows(CHANGES);
        List<Change<Item>> sent = new ArrayList<>();
        shelves.deliver(CHANGES, event -> {
            shelves.call(new Put("x", 0, 2)); // A full outbox would refuse it.
            sent.add(event.value());
        });

        assertThat(sent)
                .hasSize(2 * Shelves.LIMIT)
                .isEqualTo(shelves.call(new Items()).stream()
                        .map(CaptureTest::existing)
                        .toList());
    }

    @Test
    void aChangeThatWasSetAsideComesAgainAsThePresentRow() {
        shelves.call(new Put("x", 1, 2));
        List<Received> failed = json.receive();
        json.settle(Verdict.HOPELESS, failed);
        Item present = shelves.call(new Put("x", 1, 3));
        drain(CHANGES);

        driver.apply(
                new OutboxRequests.Resolve("changes", List.of(failed.getFirst().key()), true).encode());

        assertThat(drain(CHANGES)).containsExactly(existing(present));
    }

    @Test
    void aResetReplacesThePendingChangesAndIsNeverSetAside() {
        shelves.call(new Put("x", 1, 2));
        driver.apply(new OutboxRequests.Reset("changes").encode());
        json.settle(Verdict.HOPELESS, json.receive());
        driver.advanceTime(Duration.ofMinutes(6));

        assertThat(drainJson())
                .containsExactly("{\"key\":\"quorate.reset\",\"kind\":\"RESET\",\"before\":null,\"after\":null}");
    }

    @Test
    @Tag("integration")
    void theApplicationCheckAcceptsACapture() {
        ApplicationCheck.of(Shelves::new, random -> {
                    String shop = "s" + random.nextInt(3);
                    long id = random.nextInt(3);
                    return Shelves.SCHEMA.encode(
                            switch (random.nextInt(4)) {
                                case 0 -> new Delete(shop, id);
                                case 1 -> new DeleteLater(shop, id);
                                default -> new Put(shop, id, random.nextInt(-1, 4));
                            });
                })
                .histories(3, 60)
                .otherJvms(0)
                .check();
    }
}
