package io.quorate.paxos.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link LogHistoryModel histories} in which the power fails at every step. */
class AcceptorPowerLossTest {
    private static final int OPERATIONS = 120;

    @Test
    void whatWasAcknowledgedSurvivesAPowerLossAtEveryStep() {
        List<LogHistoryModel> histories = run(4, history -> {});

        assertThat(histories)
                .anyMatch(history -> history.crashes > 0 && history.fullDisks > 0 && history.collections > 5);
    }

    @Test
    @Tag("chaos")
    void whatWasAcknowledgedSurvivesInManyHistories() {
        assertThat(run(200, history -> {})).isNotEmpty();
    }

    @Test
    void aCollectionThatDeletesBeforeItsFsyncIsCaught() {
        assertThatThrownBy(() -> run(4, history -> history.collectsWithoutSync = true))
                .cause()
                .hasMessageContaining("after a power loss");
    }

    @Test
    void anAcknowledgmentBeforeItsFsyncIsCaught() {
        assertThatThrownBy(() -> run(4, history -> history.writesWithoutSync = true))
                .cause()
                .hasMessageContaining("after a power loss");
    }

    private static List<LogHistoryModel> run(int seeds, Consumer<LogHistoryModel> plant) {
        Integer only = Integer.getInteger("quorate.seed");
        return (only == null ? IntStream.range(0, Integer.getInteger("quorate.seeds", seeds)) : IntStream.of(only))
                .mapToObj(seed -> runOne(seed, plant))
                .toList();
    }

    private static LogHistoryModel runOne(int seed, Consumer<LogHistoryModel> plant) {
        LogHistoryModel history = new LogHistoryModel(seed);
        plant.accept(history);
        try {
            history.run(OPERATIONS);
            return history;
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " failed; replay it with: mvn -pl paxos -am test -Dtest=AcceptorPowerLossTest"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed=" + seed,
                    e);
        }
    }
}
