package io.quorate.tests.tables;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Notes what consumers handle, and each breach of order or of a lease. Thread-safe. */
final class JobLedger {
    /** The jobs of a key are numbered from 0. */
    record Job(String key, int number) {}

    /** Until a time, no consumer may get the key's jobs up to a number. */
    private record Hold(long untilNanos, int lastNumber) {}

    private final Map<String, Integer> next = new HashMap<>();
    private final Map<String, Hold> holds = new HashMap<>();
    private final List<String> breaches = new ArrayList<>();
    private int handled;

    /**
     * Notes the jobs of one lease.
     *
     * @param done how many of them the consumer handles. If that is not all, it dies without settling any
     * @param untilNanos the lease lasts at least until then, so a slow machine only makes the check more lenient
     */
    synchronized void note(List<Job> jobs, int done, long untilNanos) {
        long nowNanos = System.nanoTime();
        boolean valid = nowNanos - untilNanos < 0;
        for (Job job : jobs) {
            Hold other = holds.get(job.key());
            if (valid && other != null && nowNanos - other.untilNanos() < 0 && job.number() <= other.lastNumber()) {
                breach(job + " came during another lease");
            }
        }
        Map<String, Integer> previous = new HashMap<>();
        for (Job job : jobs.subList(0, done)) {
            int expected = next.getOrDefault(job.key(), 0);
            if (job.number() > expected || job.number() != previous.getOrDefault(job.key(), job.number() - 1) + 1) {
                breach(job + " came out of order");
            } else if (job.number() == expected) {
                next.put(job.key(), expected + 1);
                handled++;
            }
            previous.put(job.key(), job.number());
        }
        if (valid) {
            jobs.forEach(job ->
                    holds.put(job.key(), new Hold(untilNanos, done < jobs.size() ? Integer.MAX_VALUE : job.number())));
        }
    }

    private void breach(String text) {
        if (breaches.size() < 10) {
            breaches.add(text);
        }
    }

    /** Returns the number of different jobs that were handled. */
    synchronized int handled() {
        return handled;
    }

    synchronized List<String> breaches() {
        return List.copyOf(breaches);
    }
}
