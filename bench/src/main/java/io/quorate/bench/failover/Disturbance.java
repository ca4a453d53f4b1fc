package io.quorate.bench.failover;

import java.util.Locale;

/** What is done to a leader. */
public enum Disturbance {
    /** Its process is killed with -9 and started again after the gap. */
    KILL,
    /** Its process is stopped (SIGSTOP) and goes on after the gap. */
    STOP,
    /** It is asked to hand leadership to another voter that has caught up. */
    TRANSFER;

    /** As written on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
