package io.quorate.tests.kit;

import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Phaser;

/** Asks a replica from several threads at once, as its clients do. A race shows only if the threads meet, so one may go unnoticed. */
final class QueryRace {
    private static final int THREADS = 4;
    private static final int QUERIES_PER_THREAD = 500;

    private QueryRace() {}

    static void run(Subject subject, HistoryWriter.Written written) {
        try (Replay replay = new Replay(subject, written.history())) {
            race(
                    replay.through(written.transcript().fullestStep()),
                    written.history().queries());
        }
    }

    private static void race(DrivenReplica replica, List<Bytes> queries) {
        List<Optional<Bytes>> expected = queries.stream()
                .map(query -> GuardedApplication.ask(replica, query))
                .toList();
        Phaser start = new Phaser(THREADS);
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            int first = thread;
            threads.add(CompletableFuture.runAsync(
                    () -> {
                        start.arriveAndAwaitAdvance();
                        for (int i = first; i < first + QUERIES_PER_THREAD; i++) {
                            ask(replica, queries.get(i % queries.size()), expected.get(i % queries.size()));
                        }
                    },
                    task -> new Thread(task, "quorate-check-query").start()));
        }
        try {
            CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new BrokenRule(
                    Finding.QUERY_DIFFERS,
                    e.getCause().getMessage()
                            + " while other threads were asking too; queries run beside each other, so"
                            + " they must not share a buffer, a formatter or another object that changes",
                    e.getCause().getCause());
        }
    }

    private static void ask(DrivenReplica replica, Bytes query, Optional<Bytes> expected) {
        Optional<Bytes> answer = GuardedApplication.ask(replica, query);
        if (!answer.equals(expected)) {
            throw new BrokenRule(
                    Finding.QUERY_DIFFERS,
                    "query " + GuardedApplication.describe(query) + " was answered " + Observation.text(answer)
                            + " instead of " + Observation.text(expected));
        }
    }
}
