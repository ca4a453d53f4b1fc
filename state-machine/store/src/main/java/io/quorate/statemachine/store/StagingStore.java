package io.quorate.statemachine.store;

import java.util.Optional;

/** A store that can take a batch in parts. Other stores get each batch whole, and a deleted range as single keys. */
public interface StagingStore {
    /** Begins the {@link Staging} of the next batch. A wrapper returns empty if the store inside it has none. */
    Optional<Staging> stage();

    /** Begins the staging of any store, if it has one. */
    static Optional<Staging> stage(StateStore store) {
        return store instanceof StagingStore staging ? staging.stage() : Optional.empty();
    }
}
