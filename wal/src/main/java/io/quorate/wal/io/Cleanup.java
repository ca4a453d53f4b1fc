package io.quorate.wal.io;

import java.io.Closeable;
import java.io.IOException;

/** Runs the steps of a clean-up in order. None is skipped because an earlier one failed, and the first failure is the one that is reported. */
public final class Cleanup {
    private Cleanup() {}

    /** Cleans up after a failure, which the caller throws afterwards. What the steps throw is added to it as suppressed. */
    public static void after(Throwable failure, Closeable... steps) {
        runFrom(0, failure, steps);
    }

    /** Runs all steps, and then throws the first failure, with the later ones as suppressed. */
    public static void all(Closeable... steps) throws IOException {
        for (int i = 0; i < steps.length; i++) {
            try {
                steps[i].close();
            } catch (Exception | Error e) {
                runFrom(i + 1, e, steps);
                throw e;
            }
        }
    }

    private static void runFrom(int first, Throwable failure, Closeable... steps) {
        for (int i = first; i < steps.length; i++) {
            try {
                steps[i].close();
            } catch (Exception | Error e) {
                if (e != failure) { // The JVM reuses one OutOfMemoryError, and a broken part may keep its exception.
                    failure.addSuppressed(e);
                }
            }
        }
    }
}
