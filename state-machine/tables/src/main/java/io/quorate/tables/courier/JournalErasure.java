package io.quorate.tables.courier;

import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.wire.Messages.Forget;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.function.UnaryOperator;

/** Finds and deletes the journals of messages for a purge, because a message may quote a deleted row. */
public final class JournalErasure {
    private static final Forget EVERYTHING = new Forget(0, 0, List.of(), 0);

    private JournalErasure() {}

    public static boolean isNeeded(UnaryOperator<Bytes> query) {
        return MessageLedger.decode(query.apply(MessageLedger.query())).journals().stream()
                .anyMatch(journal -> journal.bytes() > 0);
    }

    public static void run(UnaryOperator<Bytes> commit) {
        boolean more = true;
        while (more) {
            more = Forget.ANSWER.decode(commit.apply(EVERYTHING.encode()));
        }
    }
}
