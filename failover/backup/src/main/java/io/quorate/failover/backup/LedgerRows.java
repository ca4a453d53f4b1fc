package io.quorate.failover.backup;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShippedState;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the rows of a shard's {@link MessageLedger} from the parts of its state, without its application. */
final class LedgerRows {
    /** An application that is not made of tables may have any number of rows with such keys. */
    private static final int MAX_BYTES = 16 << 20;

    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    private long sizeBytes;

    void add(ShippedState part) {
        if (part.range().keyspace() != Keyspace.USER.ordinal() || sizeBytes > MAX_BYTES) {
            return;
        }
        for (ShippedState.Row row : part.rows()) {
            if (MessageLedger.covers(row.key())) {
                sizeBytes += row.length();
                // A long value comes in several parts.
                rows.merge(
                        row.key().compact(),
                        row.value().compact(),
                        (first, next) -> new Encoder().raw(first).raw(next).toBytes());
            }
        }
    }

    /** Returns nothing if the rows are not those of tables. */
    Optional<MessageLedger> ledger() {
        try {
            return sizeBytes > MAX_BYTES ? Optional.empty() : Optional.of(MessageLedger.ofRows(rows));
        } catch (CodecException ofAnotherApplication) {
            return Optional.empty();
        }
    }
}
