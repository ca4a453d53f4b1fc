package io.quorate.bench.measure;

/** What a system stands for in a comparison. */
public enum Role {
    /** The one that is judged. */
    SUBJECT,
    /** The subject with another consensus engine. */
    ENGINE,
    /** What it is compared with: bare Ratis with its defaults. */
    BASELINE,
    /** The harder comparison: bare Ratis, tuned. */
    TUNED
}
