package io.quorate.statemachine.client.trace;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.statemachine.client.trace.CallRecord.StageTime;
import io.quorate.wal.log.CallTag;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CallLogTest {
    private static final long MILLI = 1_000_000;
    private static final CallSubject PAY =
            new CallSubject("shop", "Pay\nforged", "command", Optional.of("login|ann\0mail\0a@b"));

    private final CallLog log = new CallLog("n1");

    private void end(CallEnding ending, long fromMillis, long toMillis) {
        CallTimes times = new CallTimes(CallTimes.Path.COMMAND, CallTag.NONE, fromMillis * MILLI);
        log.ended(times, PAY, ending, Optional.empty(), toMillis * MILLI);
    }

    @Test
    void aFloodOfRefusalsPushesOutNeitherSlowNorFailedCalls() {
        end(CallEnding.OK, 0, 1);
        end(CallEnding.OK, 0, 600);
        end(CallEnding.refused("handler-failed"), 0, 1);
        for (int i = 0; i < 2 * CallLog.KEPT; i++) {
            end(CallEnding.refused("no-funds"), 0, 1);
        }

        assertThat(log.recent(_ -> true))
                .hasSize(CallLog.KEPT + 2)
                .allMatch(call -> call.caller().equals(Optional.of("login|ann")))
                .extracting(CallRecord::outcome)
                .containsOnlyOnce("ok", "failed");
    }

    @Test
    void theStagesCoverTheCallAndEndWithTheOneThatItWasIn() {
        CallTimes times = new CallTimes(CallTimes.Path.COMMAND, CallTag.NONE, 0);
        times.enter(Stage.DISK, 2 * MILLI);
        times.enter(Stage.APPLY, 5 * MILLI);

        log.ended(times, PAY, CallEnding.failed("INDETERMINATE"), Optional.empty(), 9 * MILLI);

        assertThat(log.recent(_ -> true).getFirst().stages())
                .containsExactly(
                        new StageTime("queue", 2000),
                        new StageTime("disk", 3000),
                        new StageTime("replication", 0),
                        new StageTime("apply", 4000));
    }

    @Test
    void theLogHasABoundedRateAndSaysWhatItHasLeftOut() {
        Logger logger = (Logger) LoggerFactory.getLogger(CallLog.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        try {
            for (int i = 0; i < CallLog.LINES_PER_MINUTE + 5; i++) {
                end(CallEnding.OK, 0, 600);
            }
            end(CallEnding.OK, 61_000, 62_000);
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }

        assertThat(lines.list).hasSize(CallLog.LINES_PER_MINUTE + 1);
        assertThat(lines.list.getLast().getFormattedMessage())
                .endsWith("5 earlier calls were not logged")
                .doesNotContain("\n", "a@b");
    }
}
