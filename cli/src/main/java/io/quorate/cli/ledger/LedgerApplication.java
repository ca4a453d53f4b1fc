package io.quorate.cli.ledger;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs {@link LedgerRules} on a shard. */
public final class LedgerApplication implements Application {
    public static final String NAME = "quorate-bench-ledger";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        try {
            LedgerRules.apply(
                    entry.payload().toArray(),
                    new Rows(transaction),
                    (key, row) -> transaction.put(Bytes.wrap(key), Bytes.wrap(row)));
            return ApplyResult.OK;
        } catch (LedgerRules.BadRequestException e) {
            return ApplyResult.refusal(e.getMessage());
        }
    }

    @Override
    public List<Bytes> keysToRead(Bytes command) {
        List<Bytes> keys = new ArrayList<>(2);
        for (byte[] key : LedgerRules.keysToRead(command.toArray())) {
            keys.add(Bytes.wrap(key));
        }
        return keys;
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return Bytes.wrap(LedgerRules.query(query.toArray(), new Rows(view)));
    }

    private record Rows(StateView view) implements LedgerRules.Reader {
        @Override
        public Optional<byte[]> get(byte[] key) {
            return view.get(Bytes.wrap(key)).map(Bytes::toArray);
        }

        @Override
        public void scan(byte[] from, byte[] to, Consumer<byte[]> visitor) {
            view.scan(Bytes.wrap(from), Optional.of(Bytes.wrap(to)), (key, row) -> {
                visitor.accept(row.toArray());
                return true;
            });
        }
    }
}
