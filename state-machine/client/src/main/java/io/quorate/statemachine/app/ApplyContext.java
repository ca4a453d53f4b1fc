package io.quorate.statemachine.app;

/** What Quorate offers to an apply function besides the entry. It is valid only during the call. */
public interface ApplyContext {
    /** Returns the version of the apply function that the log agreed on for this entry, as {@link StateTransaction#applyVersion} does. */
    int applyVersion();

    /** Returns the shard's timers. */
    default Timers timers() {
        return UnavailableTimers.INSTANCE;
    }
}
