package io.quorate.statemachine.subscribe;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.List;

/** Who takes entries. Called by one thread. */
@Stable
public interface Subscriber {
    /**
     * The last entry that it has stored as its position; 0 if it stores none, and then some may come twice. The log is let go up to there, so it
     * need not store one for entries that mean nothing to it.
     */
    default Lsn position() {
        return Lsn.ZERO;
    }

    /**
     * Takes entries that follow those before. Where this throws they come again.
     *
     * @param entries that took effect and that the filter let pass, in order; perhaps none
     * @param upTo the position behind them, to be stored together with what they bring
     */
    void take(List<LogEntry> entries, Lsn upTo);
}
