package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.Event;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.CheckFailedError;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Mail.Arrive;
import io.quorate.tests.tables.Mail.Letter;
import io.quorate.tests.tables.Mail.Letters;
import io.quorate.tests.tables.Mail.Post;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What handlers and operators see of messages. */
class MessagesTest {
    private final ShardDriver root = ShardDriver.of(Mail::new, 1);
    private final TableClient mail = TableClient.of(Mail.SCHEMA, root.route());

    @AfterEach
    void close() {
        root.close();
    }

    private void post(String from, String to, String... texts) {
        mail.call(new Post(from, to, List.of(texts)));
    }

    private List<String> textsOf(String to) {
        return mail.call(new Letters()).stream()
                .filter(letter -> letter.to().equals(to))
                .map(Letter::text)
                .toList();
    }

    private static MessageCounts counts(ShardDriver shard) {
        return Messages.Count.ANSWER.decode(shard.query(new Messages.Count().encode()));
    }

    private static List<RawRow> refused(ShardDriver shard) {
        return RawPage.CODEC
                .decode(shard.query(new Messages.ReadRefused(Optional.empty()).encode()))
                .rows();
    }

    sealed interface Foreign<R> extends Request<R> {}

    record Forward(String from) implements Foreign<Void> {}

    @Test
    void aMessageToAnotherApplicationIsRefusedWithThatCause() {
        Schema schema = Schema.builder("forwarder", Foreign.class)
                .command(Forward.class, (it, state) -> {
                    state.send(new Post(it.from(), "bob", List.of()));
                    return null;
                })
                .build();
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(schema))) {
            assertThatThrownBy(() -> TableClient.of(schema, shard.route()).call(new Forward("ann")))
                    .isInstanceOfSatisfying(
                            Refusal.class, refusal -> assertThat(refusal.code()).contains(Refusal.BAD_VALUE))
                    .hasMessageContaining("Post is a request of another application");
        }
    }

    @Test
    void aMessageIsStoredWithItsSendersWritesAndAppliedLaterAlsoInTheSameShard() {
        post("ann", "zoe", "one", "answer me");
        assertThatThrownBy(() -> post("ann", "zoe", "never", "cancel")).hasMessage("cancelled");
        assertThat(textsOf("zoe")).isEmpty();
        assertThat(counts(root).pending()).isEqualTo(2);

        root.crash();
        assertThat(root.deliverMessages()).isEmpty();

        assertThat(textsOf("zoe")).containsExactly("one", "answer me");
        assertThat(textsOf("ann")).containsExactly("thanks");
        assertThat(counts(root).pending()).isZero();
    }

    @Test
    void noClientSendsWhatIsDeclaredAsAMessage() {
        assertThatThrownBy(() -> mail.call(new Arrive("zoe", "ann", "forged", false)))
                .hasMessageContaining("only a handler may send Arrive");
    }

    @Test
    void aRefusalUndoesOnlyItsOwnRowsTimersEventsAndMessagesAndIsKept() {
        post("ann", "zoe", "timed 1", "timed answer spam", "timed 2");
        root.deliverMessages();

        assertThat(textsOf("zoe")).containsExactly("timed 1", "timed 2");
        assertThat(textsOf("ann")).isEmpty();
        assertThat(root.timers()).hasSize(2);
        List<Event<Letter>> bells = new ArrayList<>();
        mail.deliver(Mail.BELLS, bells::add);
        assertThat(bells).extracting(Event::id).hasSize(2).doesNotHaveDuplicates();

        List<ShardDriver> halves = root.splitAt("m");
        assertThat(refused(halves.get(0))).isEmpty();
        RawRow row = refused(halves.get(1)).get(0);
        Messages.Refused kept = Messages.Refused.CODEC.decode(row.row());
        assertThat(kept.code()).contains("spam");
        assertThat(Mail.SCHEMA.decode(kept.request())).contains(new Arrive("zoe", "ann", "timed answer spam", false));

        halves.get(1).apply(new Messages.Resolve(List.of(row.key()), true).encode());
        assertThat(counts(halves.get(1))).extracting("pending", "refused").containsExactly(1L, 0L);
        root.deliverMessages();
        halves.get(1)
                .apply(new Messages.Resolve(
                                List.of(refused(halves.get(1)).get(0).key()), false)
                        .encode());
        assertThat(counts(halves.get(1))).extracting("pending", "refused").containsExactly(0L, 0L);

        halves.get(1).advanceTime(Duration.ofMinutes(1));
        root.deliverMessages();
        assertThat(textsOf("ann")).containsExactly("reminder", "reminder");
    }

    @Test
    void revisionsKeepRisingAfterABatch() {
        mail.call(new Post("ann", "zoe", Collections.nCopies(50, "early")));
        root.deliverMessages();
        post("ann", "zoe", "late");
        root.deliverMessages();

        assertThat(textsOf("zoe")).hasSize(51).endsWith("late");
    }

    @Test
    void aMessageWhoseHandlerFailsIsKeptAndTheNextOneArrives() {
        try (ShardDriver lenient = ShardDriver.of(Mail::new)) {
            lenient.apply(Mail.SCHEMA.encode(new Post("ann", "zoe", List.of("bug", "fine"))));
            lenient.deliverMessages();
            assertThat(Messages.Refused.CODEC
                            .decode(refused(lenient).get(0).row())
                            .code())
                    .contains(Refusal.HANDLER_FAILED);
            assertThat(TableClient.of(Mail.SCHEMA, lenient.route()).call(new Letters()))
                    .hasSize(1);
        }
    }

    @Test
    void aReceiverOfAnOlderVersionOrWithAnUnreadyIndexMakesOnlyItsOwnMessagesWait() {
        List<ShardDriver> halves = root.splitAt("m");
        halves.get(0).upgrade(2);
        post("ann", "zoe", "plain", "urgent", "search", "last");
        post("ann", "bob", "urgent");

        assertThat(root.deliverMessages()).singleElement().asString().contains("mail-b", "shards upgrade");
        assertThat(textsOf("zoe")).containsExactly("plain");
        assertThat(textsOf("bob")).containsExactly("urgent");

        halves.get(1).beginUpgrade(2);
        assertThat(root.deliverMessages()).singleElement().asString().contains("by-text is not ready");
        halves.get(1).upgrade(2);
        assertThat(root.deliverMessages()).isEmpty();
        assertThat(textsOf("zoe")).containsExactly("plain", "urgent", "search", "last");
        assertThat(counts(halves.get(1)).refused()).isZero();
    }

    @Test
    void aFullQueueRefusesTheSendersToAStalledReceiverFirstAndLosesNoTimer() {
        ShardDriver low = root.splitAt("m").get(0);
        low.upgrade(2);
        post("zoe", "ann", "timed");
        root.deliverMessages();
        List<String> large = Collections.nCopies(8, "x".repeat(90_000));
        post("ann", "zoe", "urgent");
        IntStream.range(0, 94).forEach(i -> mail.call(new Post("ann", "zoe", i < 93 ? large : large.subList(0, 2))));
        root.deliverMessages();

        Post oneMore = new Post("ann", "zoe", List.of("one more"));
        assertThatThrownBy(() -> mail.call(oneMore, new IdempotencyKey("more")))
                .isInstanceOfSatisfying(
                        Refusal.class, full -> assertThat(full.code()).contains(Refusal.BACKLOG_FULL));
        post("ann", "bob", "still delivered");
        low.advanceTime(Duration.ofMinutes(1));
        root.deliverMessages();
        assertThat(textsOf("bob")).containsExactly("still delivered");
        assertThat(low.timers()).hasSize(1);
        assertThatThrownBy(() -> post("ann", "bob", "x".repeat(110_000))).hasMessageContaining("exceeds");
    }

    @Test
    void theKitRunsTheHandlersOfMessages() {
        List<String> texts = List.of("plain", "answer", "timed", "spam", "urgent", "search");
        assertThat(check(texts).check().histories()).isEqualTo(4);
        assertThatThrownBy(check(List.of("bug"))::check)
                .isInstanceOf(CheckFailedError.class)
                .hasMessageContaining("a bug");
    }

    private static ApplicationCheck check(List<String> texts) {
        return ApplicationCheck.of(
                        Mail::new,
                        random -> Mail.SCHEMA.encode(new Post(
                                "p" + random.nextInt(5),
                                "p" + random.nextInt(5),
                                List.of(texts.get(random.nextInt(texts.size()))))))
                .queries(random -> Mail.SCHEMA.encode(new Letters()))
                .seed(1)
                .histories(4, 30)
                .otherJvms(0);
    }

    /** Replicas of different releases must store the same. Never change these bytes. */
    @Test
    void theQueueTheMarksAndARefusedMessageKeepTheirBytesAtLevel12() {
        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new Mail()), 1)) {
            assertThat(storedAfterSomeMessages(old)).isEqualTo("""
                14026d6573736167657300 305bb81396e6cfe2296df9189632cccc421b062a99ba0c60001501152f27
                14027374616c6c656400 05010102020c6d61696c2d6202040c6d61696c2d610c6d61696c2d6200ff0400ff026d00ff026d00ff020000
                15020272656675736564206d65737361676573000261001508 1a01941f297c00010241727269766500ff026100ff027a6f6500ff027370616d00ff00026e6f207370616d2c20706c6561736500027370616d00
                1504150614 305bb81396e6cfe2296df9189632cccc421a01941f297c000241727269766500027a0002610002757267656e740027
                150530486445ba029ba51f2ec9157f6f87a9d3 0505010102020c6d61696c2d6102040c6d61696c2d610c6d61696c2d6200ff0400ff026d00ff026d00ff0200051504001a01941f297c000000
                """);
        }
    }

    @Test
    void theCountsAndTheJournalsKeepTheirBytesAtLevel13() {
        try (ShardDriver old = ShardDriver.of(() -> Level12.raisedTo13(new Mail()), 1)) {
            assertThat(storedAfterSomeMessages(old)).isEqualTo("""
                14026d6573736167657300 305bb81396e6cfe2296df9189632cccc421b062a99ba0c60001501153527051a01941f297c000515060000050502506f737400150115350000
                14027265667573616c73000261001509 026e6f207370616d2c20706c6561736500027370616d00
                14027374616c6c656400 05010102020c6d61696c2d6202040c6d61696c2d610c6d61696c2d6200ff0400ff026d00ff026d00ff020000
                15020272656675736564206d65737361676573000261001509 1a01941f297c00010241727269766500ff026100ff027a6f6500ff027370616d00ff00
                1504150614 02506f737400305bb81396e6cfe2296df9189632cccc421a01941f297c000241727269766500027a0002610002757267656e740027
                150530486445ba029ba51f2ec9157f6f87a9d3 0505010102020c6d61696c2d6102040c6d61696c2d610c6d61696c2d6200ff0400ff026d00ff026d00ff0200051504001a01941f297c00053000000000000000000000000000000001026d61696c2d620015060015010161000000
                1506026a6f75726e616c00026170706c69656400 141501158a1a01941f297c00
                1506026c6f6700 3000000000000000000000000000000001
                15060272656675736564000241727269766500 024172726976650015011516
                1507026170706c6965640014 053000000000000000000000000000000001026d61696c2d6200150600010102020c6d61696c2d6102040c6d61696c2d610c6d61696c2d6200ff0400ff026d00ff026d00ff02001a01941f297c00050530486445ba029ba51f2ec9157f6f87a9d3051504001a01941f297c00010241727269766500ff026100ff027a6f6500ff027370616d00ff000000
                """);
        }
    }

    @Test
    void theOriginOfAnEpochKeepsItsBytes() {
        assertThat(storedAfterSomeMessages(root).lines().findFirst())
                .contains(
                        "14026d6573736167657300 30510e146258a58417000001ea752647991b062a99ba0c60001501153527051a01941f297c"
                                + "000515060000050502506f7374001501153500002626141b062a99ba0c6001");
    }

    private static String storedAfterSomeMessages(ShardDriver parent) {
        List<ShardDriver> halves = parent.splitAt("m");
        halves.get(0).upgrade(2);
        halves.get(1).apply(Mail.SCHEMA.encode(new Post("zoe", "a", List.of("spam"))));
        halves.get(0).apply(Mail.SCHEMA.encode(new Post("a", "z", List.of("urgent"))));
        parent.deliverMessages();
        return halves.get(0).state().entrySet().stream()
                .filter(row -> !row.getKey().utf8().matches("(?s).*(head|catalog).*"))
                .map(row -> hex(row.getKey()) + " " + hex(row.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }
}
