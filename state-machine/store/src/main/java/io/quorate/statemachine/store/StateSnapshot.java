package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateView;
import io.quorate.topology.api.Stable;

/** A state that stands still while others write on. To be closed. */
@Stable
public interface StateSnapshot extends AutoCloseable {
    Position position();

    StateView view(Keyspace keyspace);

    /** Returns the same view for a reader that passes over the state once. Its scans should not evict what other readers have cached. */
    default StateView uncachedView(Keyspace keyspace) {
        return view(keyspace);
    }

    @Override
    void close();
}
