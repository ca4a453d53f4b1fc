package fixture;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;

/** Adds up the lengths of its entries, and fails on "poison". The fixture holds its jar, compiled against the build that wrote it. */
public final class Tally implements Application {
    private static final Bytes KEY = Bytes.utf8("total");

    @Override
    public String name() {
        return "tally";
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        if (entry.payload().equals(Bytes.utf8("poison"))) {
            throw new IllegalStateException("poison at " + entry.lsn().value());
        }
        long before = Long.parseLong(query(KEY, transaction).utf8());
        Bytes total = Bytes.utf8(Long.toString(before + entry.payload().length()));
        transaction.put(KEY, total);
        return ApplyResult.of(total);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return view.get(KEY).orElse(Bytes.utf8("0"));
    }
}
