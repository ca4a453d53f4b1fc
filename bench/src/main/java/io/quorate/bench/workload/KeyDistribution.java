package io.quorate.bench.workload;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import site.ycsb.generator.ScrambledZipfianGenerator;

/** How the ledger's load chooses accounts. */
public enum KeyDistribution {
    UNIFORM,
    /** YCSB's Zipfian distribution with the constant 0.99. A hash spreads the hot accounts over all keys. */
    ZIPFIAN;

    /** Returns a thread-safe source of numbers from 0 to {@code count - 1}. YCSB draws from the thread's own random generator. */
    ToLongFunction<RandomGenerator> over(long count) {
        if (this == UNIFORM) {
            return random -> random.nextLong(count);
        }
        ScrambledZipfianGenerator zipfian = new ScrambledZipfianGenerator(count);
        return random -> zipfian.nextValue();
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
