package io.quorate.bench.comparison.trial;

import com.fasterxml.jackson.annotation.JsonValue;

/** The phases, in the order in which a trial goes through them. */
public enum ComparePhase {
    COLD("cold", "From cold, 64 outstanding", 64),
    /**
     * Runs until the compilers are nearly idle, and makes each later load do so before it is measured. A few writers fill the most log
     * entries in a second, so the code that runs once for each entry is compiled soonest.
     */
    WARM("warm", "Three writers", 3),
    WARM_256("256", "256 outstanding", 256),
    WARM_64("64", "64 outstanding", 64),
    ONE("one", "One blocking writer", 1),
    READS("reads", "Linearizable reads, 64 outstanding", 64),
    TRANSFERS("transfers", "Planned transfers", 0),
    KILLS("kills", "Leader kills", 0),
    /** Runs on servers of its own, so that it neither warms up the cold phase nor measures the aftermath of a load. */
    IDLE("idle", "Idle", 0);

    private final String label;
    private final String title;
    private final int outstanding;

    ComparePhase(String label, String title, int outstanding) {
        this.label = label;
        this.title = title;
        this.outstanding = outstanding;
    }

    public String title() {
        return title;
    }

    int outstanding() {
        return outstanding;
    }

    /** Whether it measures throughput. */
    public boolean isLoad() {
        return outstanding > 0 && this != WARM;
    }

    public boolean runsWith(ComparedState state) {
        return this != READS || state != ComparedState.NONE;
    }

    @JsonValue
    @Override
    public String toString() {
        return label;
    }
}
