package io.quorate.tests.kit;

import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds a clock that is only compared, where no other JVM can simulate one. Such an application treats a history in the past differently from
 * the same history in the future. Bisection finds the time at which that changes. A history that begins just after it is then overtaken by
 * the real clock, and gives other results when it is applied again. Only that difference is a finding.
 */
final class RealClockCheck {
    private static final Duration FUTURE = Duration.ofDays(30);

    /** The second wait is for a clock that is read in seconds. */
    private static final List<Duration> WAITS = List.of(Duration.ofMillis(2), Duration.ofSeconds(1));

    private final Subject subject;
    private final HistoryWriter.Plan plan;
    private final long seed;

    RealClockCheck(Subject subject, HistoryWriter.Plan plan, long seed) {
        this.subject = subject;
        this.plan = plan;
        this.seed = seed;
    }

    void run() {
        long early = HistoryWriter.START_MILLIS;
        long late = System.currentTimeMillis() + FUTURE.toMillis();
        HistoryWriter.Written ahead = write(late);
        List<Integer> future = shape(ahead);
        if (shape(write(early)).equals(future)) {
            return;
        }
        while (late - early > 1) {
            long middle = early + (late - early) / 2;
            HistoryWriter.Written written = write(middle);
            if (shape(written).equals(future)) {
                late = middle;
                ahead = written;
            } else {
                early = middle;
            }
        }
        for (Duration wait : WAITS) {
            letPass(wait);
            applyAgain(ahead);
        }
    }

    static void letPass(Duration duration) {
        long later = System.currentTimeMillis() + duration.toMillis();
        while (System.currentTimeMillis() < later) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private HistoryWriter.Written write(long startMillis) {
        return HistoryWriter.write(subject, plan, new SplittableRandom(seed), startMillis);
    }

    /** Returns the sizes of what the leader showed. Unlike the bytes, they are mostly the same whenever a history begins. */
    private static List<Integer> shape(HistoryWriter.Written written) {
        List<Integer> sizes = new ArrayList<>();
        for (Observation step : written.transcript().steps()) {
            step.outcomes()
                    .forEach(outcome -> sizes.add(
                            outcome instanceof Committed done && !done.result().refused()
                                    ? done.result().value().length()
                                    : -1));
            step.answers().forEach(answer -> sizes.add(answer.map(Bytes::length).orElse(-1)));
            sizes.addAll(List.of(step.state().size(), step.timers().size()));
        }
        return sizes;
    }

    private void applyAgain(HistoryWriter.Written written) {
        try (Replay replay = new Replay(subject, written.history())) {
            for (Observation first : written.transcript().steps()) {
                int batch = replay.nextBatch();
                first.differenceTo(replay.nextAsLeader(), written.history(), batch)
                        .ifPresent(difference -> {
                            throw new BrokenRule(
                                            difference.inAnswer() ? Finding.QUERY_DIFFERS : Finding.NOT_DETERMINISTIC,
                                            difference.text() + " when the same entries were applied a moment later")
                                    .causedBy(HiddenInput.CLOCK, "");
                        });
            }
        }
    }
}
