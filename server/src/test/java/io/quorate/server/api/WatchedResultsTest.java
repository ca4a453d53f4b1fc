package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.AnswerBudget;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchedResultsTest {
    /** It fills a caller's share of this budget. */
    private static final Bytes PAGE = Bytes.wrap(new byte[1 << 20]);

    private final AnswerBudget budget = new AnswerBudget(new HeapShares(4 << 20));
    private final WatchedResults first = watch();
    private final WatchedResults second = watch();

    private WatchedResults watch() {
        return new WatchedResults(bytes -> budget.reserve("ann", "shop", bytes), Runnable::run);
    }

    private static CompletableFuture<Bytes> read(WatchedResults watch) {
        return watch.read(() -> CompletableFuture.completedFuture(PAGE));
    }

    @Test
    void anEventIsCountedUntilItIsSentAndThenOnlyItsDigestRemains() {
        assertThat(read(first).join().length()).isEqualTo(16);
        CompletableFuture<Bytes> waiting = read(second);

        assertThat(first.take()).isEqualTo(PAGE);
        assertThat(first.take()).isEqualTo(Bytes.EMPTY);
        assertThat(waiting).isNotDone();

        first.sent();

        assertThat(waiting).isCompleted();
    }

    @Test
    void anUnchangedResultIsNotKept() {
        Bytes digest = read(first).join();
        first.take();
        first.sent();

        assertThat(read(first)).isCompletedWithValue(digest);
        assertThat(first.take()).isEqualTo(Bytes.EMPTY);
        assertThat(read(second)).isCompleted();
    }

    @Test
    void aClosedWatchAndAFailedReadGiveTheirMemoryBack() {
        read(first);
        first.close();
        for (int i = 0; i < 10; i++) {
            assertThat(watch().read(() -> CompletableFuture.failedFuture(new IllegalStateException())))
                    .isCompletedExceptionally();
        }

        assertThat(read(first)).isCompletedExceptionally();
        assertThat(read(second)).isCompleted();
    }
}
