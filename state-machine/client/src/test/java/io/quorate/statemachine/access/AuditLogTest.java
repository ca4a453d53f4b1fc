package io.quorate.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    private final List<String> lines = new ArrayList<>();
    private long now;
    private final AuditLog log = new AuditLog(lines::add, () -> now);

    @Test
    void aFloodIsCountedAndHidesNeitherOtherCallersNorActions() {
        for (int i = 0; i < AuditLog.REFUSALS_PER_CALLER + 1000; i++) {
            log.refusal("anonymous", "flood");
        }
        log.refusal("CN=ann", "one");
        log.action("CN=bob", "checkpoint");
        now += AuditLog.WINDOW_NANOS;
        log.flush();
        log.refusal("anonymous", "later");
        assertThat(lines.stream().skip(AuditLog.REFUSALS_PER_CALLER))
                .containsExactly(
                        "refused: one",
                        "checkpoint by CN=bob",
                        "refused: 1000 more requests, which are not listed",
                        "refused: later");
    }

    @Test
    void manyCallersShareOneLimit() {
        for (int i = 0; i < 1000; i++) {
            log.refusal("CN=" + i, "flood");
        }
        assertThat(lines).hasSize(AuditLog.REFUSALS_PER_WINDOW);
    }

    @Test
    void everyEventIsOneBoundedLineOfPrintableText() {
        String text = "a\n\u001b[2J\u202e".repeat(10_000);
        log.action(text, text);
        log.refusal(text, text);
        assertThat(lines).hasSize(2).allMatch(line -> line.matches("[ -~]{1,5000}"));
    }
}
