package io.quorate.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.cli.logging.OutputQueue.Line;
import io.quorate.cli.logging.OutputQueue.Loss;
import io.quorate.cli.logging.OutputQueue.State;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class OutputQueueTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final OutputQueue queue = new OutputQueue(2, 2);
    private final Thread writer = queue.start();
    private final List<String> written = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> reader = new CompletableFuture<>();

    @AfterEach
    void stop() {
        reader.complete(true);
        writer.interrupt();
    }

    private Line line(String text) {
        return new Line(1, Optional.of(text).filter(it -> it.startsWith("audit")), () -> written.add(text));
    }

    private void stall() {
        queue.announceWith(loss -> written.add(loss.toString()));
        queue.add(new Line(1, Optional.empty(), reader::join), true);
        await().atMost(TIMEOUT).until(() -> !queue.state().delay().isZero());
    }

    @Test
    void aStalledOutputKeepsTheLastLinesAndTheFirstAuditRecordsAndAnnouncesTheRest() {
        stall();
        for (String text : List.of("a", "audit 1", "b", "c", "audit 2", "audit 3", "d")) {
            queue.add(line(text), true);
        }
        queue.flush(Duration.ofMillis(1), TIMEOUT);
        assertThat(queue.unwrittenAuditRecords()).containsExactly("audit 1", "audit 2");
        assertThat(queue.state().lost()).isEqualTo(new Loss(3, 1));

        reader.complete(true);
        queue.flush(TIMEOUT, TIMEOUT);
        assertThat(written).containsExactly(new Loss(3, 1).toString(), "audit 1", "c", "audit 2", "d");
        assertThat(queue.state()).isEqualTo(new State(Duration.ZERO, false, 0, new Loss(3, 1)));
        assertThat(queue.unannounced()).isEqualTo(Loss.NONE);
    }

    @Test
    void aLineThatTheOutputRefusesIsLostAndTheWriterGoesOn() {
        queue.announceWith(loss -> written.add(loss.toString()));
        queue.add(new Line(1, Optional.of("audit"), () -> List.<Boolean>of().get(0)), false);
        queue.flush(TIMEOUT, TIMEOUT);
        assertThat(LogHealth.findings("n1", "standard error", queue.state()))
                .extracting(ClusterFinding::code)
                .containsExactly(Code.LOG_STALLED, Code.AUDIT_RECORDS_LOST);

        queue.add(line("a"), false);
        queue.flush(TIMEOUT, TIMEOUT);
        assertThat(written).containsExactly(new Loss(1, 1).toString(), "a");
        assertThat(LogHealth.findings("n1", "standard error", queue.state()))
                .extracting(ClusterFinding::code)
                .containsExactly(Code.AUDIT_RECORDS_LOST);
    }

    @Test
    void onlyALongDelayIsAFinding() {
        assertThat(LogHealth.findings("n1", "x", new State(Duration.ofSeconds(4), false, 2, Loss.NONE)))
                .isEmpty();
        assertThat(LogHealth.findings("n1", "x", new State(Duration.ofSeconds(9), false, 2, new Loss(7, 0))))
                .extracting(ClusterFinding::message)
                .containsExactly("n1: its log on x is 9 s behind (audit records waiting: 2, lines dropped: 7)");
    }

    @Test
    void auditRecordsThatWaitAtAStopAreSavedAndLoggedByTheNextStart(@TempDir Path directory) {
        LogOutput stalled = new LogOutput("x", OutputStream.nullOutputStream());
        stalled.queue().add(line("a"), false);
        stalled.queue().add(line("audit 1"), false);
        new UnwrittenAudit(directory, List.of(stalled)).save();
        assertThat(directory.resolve(UnwrittenAudit.FILE)).hasContent("audit 1");

        new UnwrittenAudit(directory, List.of(stalled)).replay();
        assertThat(directory.resolve(UnwrittenAudit.FILE)).exists();
        new UnwrittenAudit(directory, List.of()).replay();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theUnwrittenAuditRecordsOfRelease06AreLogged(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("unwritten-audit.log"), "audit 1\naudit 2\n");
        Logger audit = (Logger) LoggerFactory.getLogger(LogSetup.AUDIT);
        Level level = audit.getLevel();
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        audit.addAppender(logged);
        audit.setLevel(Level.INFO);
        try {
            new UnwrittenAudit(directory, List.of()).replay();
        } finally {
            audit.setLevel(level);
            audit.detachAppender(logged);
        }

        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsSubsequence("before the last stop: audit 1", "before the last stop: audit 2");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void auditRecordsThatWaitAreOnDiskBeforeAnyStopAndLeaveItWhenTheyAreWritten(@TempDir Path directory) {
        LogOutput stalled = new LogOutput("x", OutputStream.nullOutputStream());
        UnwrittenAudit file = new UnwrittenAudit(directory, List.of(stalled));
        file.replay();
        stalled.queue().add(line("audit 1"), false);
        file.follow(Duration.ofDays(1));
        assertThat(directory).isEmptyDirectory();

        file.follow(Duration.ZERO);
        stalled.queue().add(line("audit 2"), false);
        file.follow(Duration.ZERO);
        assertThat(directory.resolve(UnwrittenAudit.FILE)).hasContent("audit 1\naudit 2");

        Thread reading = stalled.queue().start();
        stalled.queue().flush(TIMEOUT, TIMEOUT);
        reading.interrupt();
        file.follow(Duration.ZERO);
        assertThat(directory).isEmptyDirectory();
    }
}
