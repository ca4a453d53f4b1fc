package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Counts.JournalHead;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Messages.Forget;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Recent batches of messages, one in each row. A sender keeps what it has delivered, in order to send it again if the receiver goes back. A
 * receiver keeps what it has applied, in order to list it if the sender goes back. Both halves of a split keep all rows.
 */
final class MessageJournal {
    static final MessageJournal SENT = new MessageJournal("sent");
    static final MessageJournal APPLIED = new MessageJournal("applied");

    /** Bounds the time of one entry. */
    private static final int STEP_BYTES = 2 << 20;

    private static final int STEP_ROWS = 4096;

    /** One batch, with the other shard and the receiver's keys. */
    record Row(Peer peer, Bytes keys, long writtenMillis, List<Message> messages) {
        private static final TupleCodec<Row> CODEC = Codecs.NEWEST.of(Row.class);
    }

    /** A row as it was read. */
    record Stored(long number, int bytes, Row row) {}

    /** Some rows, and the number at which a further step begins if there may be more. */
    record Step(List<Stored> rows, Optional<Long> next) {}

    private final Bytes headKey;
    private final Bytes prefix;

    private MessageJournal(String name) {
        headKey = LedgerKeys.of(LedgerKeys.JOURNALS, name);
        prefix = StoreKeys.prefix(StoreKeys.JOURNALS, name);
    }

    JournalHead head(StateView view) {
        return view.get(headKey).map(JournalHead.CODEC::decode).orElse(JournalHead.EMPTY);
    }

    private Bytes key(long number) {
        return new TupleWriter().raw(prefix).integer(number).toBytes();
    }

    void append(StateTransaction transaction, Row row) {
        JournalHead head = head(transaction);
        Bytes encoded = Row.CODEC.encode(row);
        transaction.put(key(head.nextRow()), encoded);
        store(
                transaction,
                new JournalHead(
                        head.firstRow(),
                        head.nextRow() + 1,
                        head.bytes() + encoded.length(),
                        head.bytes() == 0 ? row.writtenMillis() : head.oldestMillis(),
                        head.forgottenMillis()));
    }

    /** Notes that the journal never had the messages that were sent up to some time. */
    void beginAfter(StateTransaction transaction, long sentMillis) {
        JournalHead head = head(transaction);
        if (sentMillis > head.forgottenMillis()) {
            store(
                    transaction,
                    new JournalHead(head.firstRow(), head.nextRow(), head.bytes(), head.oldestMillis(), sentMillis));
        }
    }

    private void store(StateTransaction transaction, JournalHead head) {
        transaction.put(headKey, JournalHead.CODEC.encode(head));
    }

    Step read(StateView view, long fromRow) {
        List<Stored> rows = new ArrayList<>();
        long[] bytes = {0};
        Bytes from = key(Math.max(fromRow, head(view).firstRow()));
        view.scan(from, Optional.of(TupleWriter.endOf(prefix)), (key, row) -> {
            long number = new TupleReader(StoreKeys.tail(key, prefix.length())).integer();
            rows.add(new Stored(number, row.length(), Row.CODEC.decode(row)));
            bytes[0] += row.length();
            return bytes[0] < STEP_BYTES && rows.size() < STEP_ROWS;
        });
        boolean full = bytes[0] >= STEP_BYTES || rows.size() >= STEP_ROWS;
        return new Step(rows, full ? Optional.of(rows.get(rows.size() - 1).number() + 1) : Optional.empty());
    }

    /** Leaves only some of a row's messages in it. */
    void shorten(StateTransaction transaction, Stored stored, List<Message> left) {
        Row row = stored.row();
        Bytes encoded = Row.CODEC.encode(new Row(row.peer(), row.keys(), row.writtenMillis(), left));
        transaction.put(key(stored.number()), encoded);
        JournalHead head = head(transaction);
        store(
                transaction,
                new JournalHead(
                        head.firstRow(),
                        head.nextRow(),
                        head.bytes() + encoded.length() - stored.bytes(),
                        head.oldestMillis(),
                        head.forgottenMillis()));
    }

    /** Deletes the oldest rows that are due, and passes them on. Returns true if more may be due. */
    boolean forget(Forget rule, long nowMillis, StateTransaction transaction, Consumer<Row> forgotten) {
        JournalHead head = head(transaction);
        if (head.bytes() == 0 || !isOld(rule, head.bytes(), nowMillis - head.oldestMillis())) {
            return false;
        }
        Step step = read(transaction, 0);
        boolean more = step.next().isPresent();
        for (Stored stored : step.rows()) {
            Row row = stored.row();
            boolean needed = rule.standbys().stream()
                    .anyMatch(behind -> behind.shard().equals(row.peer().shard())
                            && behind.lsn() < row.peer().lsn());
            boolean due = head.bytes() > rule.maxBytes()
                    || !needed && isOld(rule, head.bytes(), nowMillis - row.writtenMillis());
            long sentMillis =
                    row.messages().stream().mapToLong(Message::sentMillis).max().orElse(0);
            head = new JournalHead(
                    stored.number() + (due ? 1 : 0),
                    head.nextRow(),
                    head.bytes() - (due ? stored.bytes() : 0),
                    row.writtenMillis(),
                    Math.max(head.forgottenMillis(), due ? sentMillis : 0));
            if (!due) {
                more = false;
                break;
            }
            transaction.delete(key(stored.number()));
            forgotten.accept(row);
        }
        store(transaction, head);
        return more;
    }

    private static boolean isOld(Forget rule, long journalBytes, long ageMillis) {
        return journalBytes > rule.keepBytes() || ageMillis > rule.keepMillis();
    }
}
