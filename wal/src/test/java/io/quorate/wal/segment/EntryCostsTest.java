package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** Runs {@link EntryCosts} and prints what it found: {@code mvn -B verify -Pjmh -pl wal -am}. */
@Tag("jmh")
class EntryCostsTest {
    /** A loop of allocations in the codec would show here; times are for people. */
    @Test
    void anEntryAllocatesLittleMoreThanItself() throws RunnerException {
        Options options = new OptionsBuilder()
                .include(EntryCosts.class.getName())
                .addProfiler(GCProfiler.class)
                .forks(1)
                .warmupIterations(3)
                .warmupTime(TimeValue.seconds(1))
                .measurementIterations(5)
                .measurementTime(TimeValue.seconds(1))
                .build();
        for (RunResult result : new Runner(options).run()) {
            double bytes =
                    result.getSecondaryResults().get("gc.alloc.rate.norm").getScore();
            double most = result.getPrimaryResult().getLabel().startsWith("encode")
                    ? 400
                    : 80; // what is encoded has 288 and 320, an entry 64
            assertThat(bytes).as(result.getPrimaryResult().getLabel()).isLessThan(most);
        }
    }
}
