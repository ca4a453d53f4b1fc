package fixture;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;

/** Lists its entries with the apply version and the wall-clock time of each, so that a replay must find both again. */
public final class Versioned implements Application {
    private static final Bytes KEY = Bytes.utf8("entries");

    @Override
    public String name() {
        return "versioned";
    }

    @Override
    public int version() {
        return 2;
    }

    @Override
    public int oldestVersion() {
        return 1;
    }

    @Override
    public boolean usesWallClock() {
        return true;
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        String applied = entry.payload().utf8() + " by version " + transaction.applyVersion();
        transaction.put(KEY, Bytes.utf8(query(KEY, transaction).utf8() + applied + " at " + transaction.wallClockMillis(entry) + ";"));
        return ApplyResult.of(Bytes.utf8(applied));
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return view.get(KEY).orElse(Bytes.EMPTY);
    }
}
