package io.quorate.bench.measure;

import java.util.List;

/** Of several rounds. */
public final class Median {
    private Median() {}

    /** The upper one of two; 0 of none. */
    public static double of(List<Double> values) {
        return values.stream().sorted().skip(values.size() / 2).findFirst().orElse(0.0);
    }
}
