package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Inspectable;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.Test;

/** Two builds refuse the same messages, in other words and after other work. */
class RewordedMessagesTest {
    record Ticket(String owner, long number) {}

    record Owner(String owner) {}

    sealed interface Call<R> extends Request<R> {}

    record Invite(String from, List<String> guests) implements Call<Integer> {}

    record Admit(String guest) implements Call<Ticket> {}

    private static final Table<Owner, Ticket> TICKETS = Table.of("tickets", Owner.class, Ticket.class);

    private static Schema build(boolean checksFirst, String words) {
        return Schema.builder("party", Call.class)
                .table(TICKETS)
                .command(Invite.class, (it, state) -> {
                    it.guests().forEach(guest -> state.send(new Admit(guest)));
                    return it.guests().size();
                })
                .message(Admit.class, (it, state) -> {
                    boolean banned = it.guest().equals("zed");
                    if (banned && checksFirst) {
                        throw new Refusal("banned", words);
                    }
                    Ticket ticket = state.put(
                            TICKETS, new Ticket(it.guest(), state.random().nextLong()));
                    if (banned) {
                        throw new Refusal(words);
                    }
                    return ticket;
                })
                .build();
    }

    private static ShardDriver party(Schema schema) {
        ShardDriver shard = ShardDriver.of(() -> new TableApplication(schema));
        shard.apply(schema.encode(new Invite("ann", List.of("zed", "bob", "eve"))));
        shard.deliverMessages();
        return shard;
    }

    private static Map<Bytes, Bytes> compared(ShardDriver shard) {
        BinaryOperator<Bytes> values = Inspectable.comparedValues(new TableApplication(build(true, "")));
        Map<Bytes, Bytes> rows = new TreeMap<>(shard.state());
        rows.replaceAll(values);
        return rows;
    }

    private static List<String> wordings(ShardDriver shard) {
        TableApplication application = new TableApplication(build(true, ""));
        return shard.state().entrySet().stream()
                .filter(row -> application.isWording(row.getKey()))
                .map(row -> HexFormat.of().formatHex(row.getValue().toArray()))
                .toList();
    }

    @Test
    void theirStatesDifferOnlyInWhatNoCheckCompares() {
        try (ShardDriver early = party(build(true, "no"));
                ShardDriver late = party(build(false, "not on the list"))) {
            assertThat(early.state()).isNotEqualTo(late.state());
            assertThat(compared(early)).isEqualTo(compared(late));
        }
    }

    @Test
    void theWordsGoWithTheirMessage() {
        try (ShardDriver shard = party(build(true, "no"))) {
            List<ShardDriver> halves = shard.splitAt("m");
            assertThat(wordings(halves.get(0))).isEmpty();
            assertThat(wordings(halves.get(1))).as("the stored format").containsExactly("026e6f000262616e6e656400");

            Bytes page = halves.get(1).query(new Messages.ReadRefused(Optional.empty()).encode());
            Bytes row = RawPage.CODEC.decode(page).rows().get(0).key();
            halves.get(1).apply(new Messages.Resolve(List.of(row), false).encode());
            assertThat(wordings(halves.get(1))).isEmpty();
        }
    }
}
