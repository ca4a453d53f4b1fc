package io.quorate.wal.apply;

import io.quorate.wal.ship.Numbering;
import java.util.Optional;

/** The {@link Numbering} after the last entry applied. Not thread-safe: owned by the thread that applies. */
public final class CurrentNumbering {
    private Numbering current;
    private Numbering stored;

    public CurrentNumbering(Numbering stored) {
        this.current = stored;
        this.stored = stored;
    }

    public Numbering get() {
        return current;
    }

    public void set(Numbering next) {
        current = next;
    }

    /** Returns what is to be stored with the state, if it changed since the last call. */
    public Optional<Numbering> drainChange() {
        Optional<Numbering> change = current.equals(stored) ? Optional.empty() : Optional.of(current);
        stored = current;
        return change;
    }
}
