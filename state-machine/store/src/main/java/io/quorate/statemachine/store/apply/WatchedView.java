package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Function;

/** Remembers a failure of the store during one query, so that it is not taken for the application's if that throws another exception for it. */
final class WatchedView implements StateView {
    private final StateView state;
    private Optional<StateStoreException> failure = Optional.empty();

    private WatchedView(StateView state) {
        this.state = state;
    }

    static Bytes query(StateView state, Function<StateView, Bytes> query) {
        WatchedView view = new WatchedView(state);
        try {
            return query.apply(view);
        } catch (RuntimeException | Error e) {
            if (view.failure.isPresent()) {
                throw view.failure.get();
            }
            throw e;
        }
    }

    private StateStoreException remember(StateStoreException e) {
        failure = Optional.of(e);
        return e;
    }

    @Override
    public boolean owns(Bytes routingKey) {
        try {
            return state.owns(routingKey);
        } catch (StateStoreException e) {
            throw remember(e);
        }
    }

    @Override
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        try {
            return state.ownsAll(from, to);
        } catch (StateStoreException e) {
            throw remember(e);
        }
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        try {
            return state.get(key);
        } catch (StateStoreException e) {
            throw remember(e);
        }
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        try {
            state.scan(from, to, visitor);
        } catch (StateStoreException e) {
            throw remember(e);
        }
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        try {
            state.scanReverse(from, to, visitor);
        } catch (StateStoreException e) {
            throw remember(e);
        }
    }
}
