package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.OwnedKeys;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Applies a shard's {@link OwnedKeys} to the keys that an application names for its requests. Only a leader checks commands, before it logs
 * them. Apply never does, because a replica of release 0.5 or of a build that names other keys would decide otherwise. Pure.
 */
public final class NamedKeys {
    private NamedKeys() {}

    /** Returns false if the application has neither of the methods that name keys. */
    public static boolean areNamedBy(Application application) {
        return overrides(application, "routingKeysOfCommand", Bytes.class)
                || overrides(application, "routingKeysOfQuery", Bytes.class);
    }

    /** Returns true if the application has its own version of a method, or if its class cannot be inspected. */
    public static boolean overrides(Application application, String method, Class<?>... parameters) {
        try {
            return application.getClass().getMethod(method, parameters).getDeclaringClass() != Application.class;
        } catch (NoSuchMethodException | LinkageError unknown) {
            return true;
        }
    }

    /** Rejects a command that names a key of another shard. What the application throws is passed on. */
    public static Optional<Rejected> objectionToCommand(Application application, OwnedKeys owned, Bytes command) {
        return owned.isAll() ? Optional.empty() : owned.objection(application.routingKeysOfCommand(command));
    }

    /** Returns why a due timer must stay pending. One whose keys the application cannot name fires as usual. */
    public static Optional<Rejected> objectionToTimer(Application application, OwnedKeys owned, LogRecord record) {
        try {
            return record.timer().flatMap(timer -> objectionToCommand(application, owned, record.payload()));
        } catch (Exception | Error notAClientsCommand) {
            return Optional.empty();
        }
    }

    /** @throws ReadUnavailableException {@code WRONG_SHARD} if the query names a key of another shard */
    public static void checkQuery(Application application, OwnedKeys owned, Bytes query) {
        if (!owned.isAll()) {
            owned.objection(application.routingKeysOfQuery(query)).ifPresent(refusal -> {
                throw new ReadUnavailableException(refusal.reason(), refusal.message(), refusal.owner());
            });
        }
    }

    /** Returns a view that shows all rows, and answers {@link StateView#owns} by the keys that it asks for each time. */
    public static StateView view(Supplier<OwnedKeys> owned, StateView rows) {
        return new OwningView(owned, rows);
    }

    private record OwningView(Supplier<OwnedKeys> owned, StateView rows) implements StateView {
        @Override
        public boolean owns(Bytes routingKey) {
            return owned.get().owns(routingKey);
        }

        @Override
        public boolean ownsAll(Bytes from, Optional<Bytes> to) {
            return owned.get().ownsAll(from, to);
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return rows.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            rows.scan(from, to, visitor);
        }

        @Override
        public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
            rows.scanReverse(from, to, visitor);
        }
    }
}
