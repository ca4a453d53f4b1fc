package io.quorate.cli.bench.measure;

/** What a benchmark measured. Its record components and JSON properties are the fields that {@code --json} prints. */
public interface BenchResult {
    /** Returns the same for a terminal. */
    String text();
}
