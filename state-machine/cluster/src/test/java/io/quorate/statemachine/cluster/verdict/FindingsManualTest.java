package io.quorate.statemachine.cluster.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the table of findings to the code. With {@code -Dfindings.update=true}, it first rewrites the steps of the rows that exist. */
class FindingsManualTest {
    private static final Path MANUAL = Path.of("..", "..", "docs", "MONITORING.md");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `([a-z_]+)` \\| (critical|warning|notice) \\|[^|]*\\|");

    private static String rowOf(Code code) {
        return "| `" + code + "` | " + code.severity + " | "
                + Advice.summary(new ClusterFinding(code, "NODE", "SHARD", "")) + " |";
    }

    @Test
    void theManualListsExactlyTheCodesWithTheirSeveritiesAndUsualSteps() throws IOException {
        if (Boolean.getBoolean("findings.update")) {
            Files.writeString(
                    MANUAL,
                    ROW.matcher(Files.readString(MANUAL))
                            .replaceAll(row -> Matcher.quoteReplacement(Code.known().stream()
                                    .filter(code -> code.toString().equals(row.group(1)))
                                    .map(FindingsManualTest::rowOf)
                                    .findFirst()
                                    .orElse(row.group()))));
        }
        List<String> rows = ROW.matcher(Files.readString(MANUAL))
                .results()
                .map(row -> row.group())
                .toList();

        assertThat(rows)
                .containsExactlyElementsOf(
                        Code.known().stream().map(FindingsManualTest::rowOf).toList());
    }
}
