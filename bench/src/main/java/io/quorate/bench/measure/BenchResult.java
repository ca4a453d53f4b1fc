package io.quorate.bench.measure;

import java.util.Optional;

/** What a benchmark measured. Its record components and JSON properties are the fields that {@code --json} prints. */
public interface BenchResult {
    /** Returns the same for a terminal. */
    String text();

    /** Returns why the benchmark gave up, if these figures cover only a part of it. */
    default Optional<String> whyUnfinished() {
        return Optional.empty();
    }
}
