package io.quorate.cli.bench.compare;

import com.fasterxml.jackson.annotation.JsonValue;

/** The phases, in the order in which a cluster goes through them. */
public enum ComparePhase {
    COLD("cold", "From cold, 64 outstanding", 64),
    WARM_256("256", "256 outstanding", 256),
    WARM_64("64", "64 outstanding", 64),
    ONE("one", "One blocking writer", 1),
    TRANSFERS("transfers", "Planned transfers", 0),
    KILLS("kills", "Leader kills", 0);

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

    /** Whether it measures throughput rather than gaps. */
    public boolean isLoad() {
        return outstanding > 0;
    }

    @JsonValue
    @Override
    public String toString() {
        return label;
    }
}
