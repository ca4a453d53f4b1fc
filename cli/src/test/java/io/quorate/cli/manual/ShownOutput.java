package io.quorate.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What the manual shows as the output of a shell block. It is true if the commands print its lines in that order. They may print
 * further lines, such as progress, and may differ in whatever changes from run to run.
 */
public record ShownOutput(String text) {
    /** What changes from run to run, each with the text that stands for it. Earlier patterns are replaced first. */
    private static final List<Map.Entry<String, String>> VARYING = List.of(
            Map.entry("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|\\b(\\p{XDigit}{16}){1,2}\\b", "ID"),
            Map.entry("(?<=[a-z]-)\\p{XDigit}{12}\\b", "OPERATION"),
            Map.entry("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME"),
            Map.entry("127\\.\\d+\\.\\d+\\.\\d+:\\d+", "ADDRESS"),
            Map.entry("release \\S+, commit \\S+", "BUILD"),
            Map.entry("(?<= )/\\S+", "PATH"),
            Map.entry("on n\\d, (concern [\\w=]+), token \\S+", "on NODE, $1, token TOKEN"),
            Map.entry("\\b(lsn|epoch|entry|entries|index|to|log:) \\d+( of \\d+)?\\b", "$1 NUMBER"),
            Map.entry("\"(version|token)\":\"?\\d+\"?", "$1 NUMBER"),
            Map.entry("\\btoken( \\d+$|=\\d+)", "token NUMBER"),
            Map.entry("\\d[\\d.]* ?(ms|s|B|bytes|pieces?)\\b", "AMOUNT"),
            Map.entry("^ +\\S+ +(leader|follower) ", "REPLICA "), // status lists them in no fixed order
            Map.entry("\\s+", " "));

    public boolean isIn(String printed) {
        List<String> rest = new ArrayList<>(normalized(text));
        for (String line : normalized(printed)) {
            if (!rest.isEmpty() && rest.get(0).equals(line)) {
                rest.remove(0);
            }
        }
        return rest.isEmpty();
    }

    public void assertIsIn(String printed) {
        assertThat(isIn(printed))
                .withFailMessage("The manual shows%n%s%nbut the commands printed%n%s", text, printed)
                .isTrue();
    }

    private static List<String> normalized(String output) {
        return output.lines()
                .filter(line -> !line.strip().equals("..."))
                .map(ShownOutput::normalizedLine)
                .toList();
    }

    private static String normalizedLine(String line) {
        String result = line;
        for (Map.Entry<String, String> varying : VARYING) {
            result = result.replaceAll(varying.getKey(), varying.getValue());
        }
        return result.strip();
    }
}
