package io.quorate.cli.yaml;

import java.util.List;
import java.util.Optional;

/** Names the common causes of a YAML syntax error, which the parser describes only in terms of its grammar. */
final class SyntaxHints {
    private SyntaxHints() {}

    /** Returns the likely cause of an error on a line, counted from 1. The parser may notice a cause one line late. */
    static Optional<ConfigProblem> of(String text, int line) {
        List<String> lines = text.lines().limit(line).toList();
        for (int number = lines.size(); number >= Math.max(1, line - 1); number--) {
            String content = lines.get(number - 1);
            if (content.contains(":\u00A0") || content.stripLeading().startsWith("\u00A0")) {
                return hint(number, "the line has a no-break space (U+00A0); replace it with an ordinary space");
            }
        }
        String content = line >= 1 && line <= lines.size() ? lines.get(line - 1) : "";
        if (content.startsWith("```")) {
            return hint(line, "remove the Markdown code fence (```)");
        }
        if (content.startsWith("\t") || content.contains(":\t")) {
            return hint(line, "the line has a tab; use spaces");
        }
        if (content.contains("]:") && content.contains("::")) {
            return hint(line, "put an IPv6 address in quotes, as in \"[::1]:7001\"");
        }
        return Optional.empty();
    }

    private static Optional<ConfigProblem> hint(int line, String cause) {
        return Optional.of(new ConfigProblem(line, "not valid YAML: " + cause));
    }
}
