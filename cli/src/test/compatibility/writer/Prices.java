package fixture;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.File;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;

/**
 * A table application whose second version has a backfill. A row that is computed twice gets twice its tax. After its first step, the
 * backfill waits: the command {@code step} lets it take one more, and {@code rest} all others.
 */
public final class Prices implements Application {
    private static final Bytes PERMIT = Bytes.utf8("permit");
    private static final Bytes STEP = Bytes.utf8("step");
    private static final Bytes REST = Bytes.utf8("rest");

    record Price(String shop, int item, int cents, int tax) {}

    record Key(String shop, int item) {}

    sealed interface Call<R> extends Request<R> {}

    record Taxes(String shop) implements Call<Integer> {}

    private static final Table<Key, Price> PRICES = Table.of("prices", Key.class, Price.class);

    private static final Schema SCHEMA = Schema.builder("prices", Call.class)
            .table(PRICES)
            .allowImports()
            .query(Taxes.class, (it, state) -> state.list(PRICES.where(it.shop())).stream().mapToInt(Price::tax).sum())
            .version(2)
            .added(Price.class, "tax")
            .backfill(PRICES, row -> new Price(row.shop(), row.item(), row.cents(), row.tax() + row.cents() / 5))
            .build();

    private final TableApplication tables = new TableApplication(SCHEMA);
    private final int version = new File("/tmp/quorate-fixture/old-build").exists() ? 1 : 2;

    @Override
    public String name() {
        return tables.name();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int oldestVersion() {
        return tables.oldestVersion();
    }

    @Override
    public boolean usesWallClock() {
        return tables.usesWallClock();
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        if (entry.payload().equals(STEP) || entry.payload().equals(REST)) {
            transaction.put(PERMIT, entry.payload());
            return ApplyResult.OK;
        }
        return tables.apply(entry, transaction);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return tables.query(query, view);
    }

    @Override
    public OptionalInt migratesSinceVersion() {
        return tables.migratesSinceVersion();
    }

    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        Optional<Bytes> permit = transaction.get(PERMIT);
        if (!from.isEmpty() && permit.isEmpty()) {
            LockSupport.parkNanos(Duration.ofMillis(30).toNanos()); // so that it logs few steps
            return Optional.of(from);
        }
        if (permit.equals(Optional.of(STEP))) {
            transaction.delete(PERMIT);
        }
        return tables.migrate(entry, from, transaction);
    }
}
