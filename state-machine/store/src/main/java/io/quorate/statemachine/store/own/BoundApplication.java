package io.quorate.statemachine.store.own;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ForwardingApplication;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;
import java.util.function.Predicate;

/** Presents an open {@link OwnStateStore} to the state machine as an ordinary application. */
record BoundApplication(Application application, OwnStateStore store) implements ForwardingApplication {

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        return OwnStateLock.call(() -> store.changing().trim(entry, keeps, from, transaction));
    }

    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        return OwnStateLock.call(() -> store.changing().migrate(entry, from, transaction));
    }

    @Override
    public boolean tookEffect(ApplyResult result) {
        return application.tookEffect(result);
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        return store.apply(entry, transaction);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return store.query(query, () -> {}, () -> view::owns, OwnStateLock::call)
                .value();
    }
}
