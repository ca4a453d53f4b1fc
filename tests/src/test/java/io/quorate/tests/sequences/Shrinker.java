package io.quorate.tests.sequences;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Removes steps from a failing sequence: first long stretches, then single steps. */
final class Shrinker {
    private Shrinker() {}

    /**
     * Returns the shortest failing sequence that was found. The first step, which makes the cluster, always stays.
     *
     * @param trial runs a candidate; if it fails in the same way, returns the steps that were carried out
     */
    static List<OperatorStep> shrink(
            List<OperatorStep> failing,
            Function<List<OperatorStep>, Optional<List<OperatorStep>>> trial,
            BooleanSupplier hasTime) {
        List<OperatorStep> best = failing;
        for (int length = Math.max(1, best.size() / 2); length > 0; length /= 2) {
            for (int end = best.size(); end > 1 && hasTime.getAsBoolean(); end = Math.min(end - length, best.size())) {
                List<OperatorStep> candidate = new ArrayList<>(best);
                candidate.subList(Math.max(1, end - length), end).clear();
                best = trial.apply(candidate).orElse(best);
            }
        }
        return best;
    }
}
