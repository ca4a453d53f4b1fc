package io.quorate.wal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A log is written as the epoch of each entry, with a dot for one that cannot be read. */
class CombinedLogTest {

    private static CombinedLog combine(String... logs) {
        Map<String, List<CombinedLog.Span>> spans = new HashMap<>();
        for (String log : logs) {
            spans.put(log, new ArrayList<>());
            for (int i = 0; i < log.length(); i++) {
                if (log.charAt(i) != '.') {
                    spans.get(log).add(new CombinedLog.Span(log.charAt(i) - '0', i, i));
                }
            }
        }
        return CombinedLog.of(spans);
    }

    /** Reads each entry from the log that its piece names. */
    private static String read(CombinedLog log) {
        StringBuilder epochs = new StringBuilder();
        log.pieces()
                .forEach(piece -> epochs.append(
                        piece.log(),
                        (int) piece.span().first(),
                        (int) piece.span().last() + 1));
        return epochs.toString();
    }

    @Test
    void logsThatAreDamagedInDifferentPlacesGiveEveryEntry() {
        assertThat(read(combine("1.1223", "11.22.", ".11.23").after(0, -1))).isEqualTo("111223");
    }

    @Test
    void theLongerLogOfAnEarlierLeaderDoesNotWin() {
        assertThat(read(combine("111111", "11.2", "1.22").after(0, -1))).isEqualTo("1122");
    }

    @Test
    void aLogThatMayHaveBeenOverruledFillsNoGap() {
        CombinedLog log = combine("1111", "11.2");
        assertThat(read(log.after(0, -1))).isEqualTo("11");
        assertThat(log.last()).isEqualTo(3);
    }

    @Test
    void aShorterLogOfTheSameLeaderFillsAGap() {
        assertThat(read(combine("122", "1..22").after(0, -1))).isEqualTo("12222");
    }

    @Test
    void aCheckpointBridgesAGapThatAllLogsHave() {
        CombinedLog log = combine("1.122", "1.12.");
        assertThat(read(log.after(0, -1))).isEqualTo("1");
        assertThat(read(log.after(1, 1))).isEqualTo("122");
    }

    @Test
    void aCheckpointOfAnotherLogIsNotContinued() {
        assertThat(combine("1222").after(1, 1).pieces()).isEmpty();
        assertThat(combine("..22").after(3, 1).pieces()).isEmpty();
    }
}
