package io.quorate.bench.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Lsn;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ShardWritesTest {
    private static final AppendOutcome TIMED_OUT = new AppendOutcome.Indeterminate("no answer");

    @Test
    void writeIsRepeatedWhileOtherShardsRecover() {
        ShardWrites writes = new ShardWrites(firstTimesOutAfterSecondCommits(committed(7)));

        assertThat(writes.toEach(0, 3)).containsExactly(new Lsn(7), new Lsn(1), new Lsn(2));
        assertThat(writes.repeated()).isEqualTo(1);
    }

    @Test
    void runGivesUpAfterOneTimeoutWithoutProgress() {
        ShardWrites writes = new ShardWrites(firstTimesOutAfterSecondCommits(TIMED_OUT));

        assertThatThrownBy(() -> writes.toEach(0, 3))
                .isInstanceOf(ProcessFailedException.class)
                .hasMessageContaining("idle-0");
        assertThat(writes.serving()).isEqualTo(2);
    }

    private static IntFunction<CompletableFuture<AppendOutcome>> firstTimesOutAfterSecondCommits(AppendOutcome repeat) {
        CompletableFuture<AppendOutcome> first = new CompletableFuture<>();
        return number -> {
            if (number == 0) {
                return first.isDone() ? CompletableFuture.completedFuture(repeat) : first;
            }
            if (number == 2) {
                first.complete(TIMED_OUT);
            }
            return CompletableFuture.completedFuture(committed(number));
        };
    }

    private static AppendOutcome committed(long lsn) {
        return new AppendOutcome.Committed(new Lsn(lsn), ApplyResult.OK);
    }
}
