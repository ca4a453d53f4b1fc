package io.quorate.statemachine.store;

import io.quorate.topology.api.Stable;

/** The separate key ranges of a state, written atomically together. */
@Stable
public enum Keyspace {
    /** The application's. */
    USER,
    /** Writer sessions, by u64 writer id. */
    SESSIONS,
    /** Ours: what describes the state, for example the versions agreed on. */
    SYSTEM
}
