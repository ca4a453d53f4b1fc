package fixture;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Counts its entries. It applies none while the file {@link #CLOSED} exists, so that no newcomer can catch up. */
public final class Turnstile implements Application {
    static final String CLOSED = "/tmp/quorate-fixture/closed";
    private static final Bytes KEY = Bytes.utf8("count");

    @Override
    public String name() {
        return "turnstile";
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        while (Files.exists(Path.of(CLOSED))) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        Bytes count = Bytes.utf8(Long.toString(Long.parseLong(query(KEY, transaction).utf8()) + 1));
        transaction.put(KEY, count);
        return ApplyResult.of(count);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return view.get(KEY).orElse(Bytes.utf8("0"));
    }
}
