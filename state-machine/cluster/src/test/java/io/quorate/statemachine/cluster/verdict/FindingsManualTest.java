package io.quorate.statemachine.cluster.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the table of findings to the code. */
class FindingsManualTest {
    private static final Path MANUAL = Path.of("..", "..", "docs", "MONITORING.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z_]+)` \\| (critical|warning|notice) \\|");

    private static String rowOf(Code code) {
        return "| `" + code + "` | " + code.severity + " |";
    }

    @Test
    void theManualListsExactlyTheCodesWithTheirSeverities() throws IOException {
        List<String> rows = ROW.matcher(Files.readString(MANUAL))
                .results()
                .map(row -> row.group())
                .toList();

        assertThat(rows)
                .containsExactlyElementsOf(
                        Code.known().stream().map(FindingsManualTest::rowOf).toList());
    }
}
