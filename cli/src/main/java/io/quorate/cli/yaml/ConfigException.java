package io.quorate.cli.yaml;

import java.util.List;
import java.util.stream.Collectors;

/** A configuration file was refused. The message has one line for each problem, {@code file:line: what is wrong}. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_SHOWN = 100;
    private static final int MAX_MESSAGE_CHARS = 2000;

    private final transient List<ConfigProblem> problems;

    public ConfigException(String file, List<ConfigProblem> problems) {
        super(describe(file, problems));
        this.problems = List.copyOf(problems);
    }

    /** A wrong file can have a problem on each of its lines, so the message is cut. */
    private static String describe(String file, List<ConfigProblem> problems) {
        String shown = problems.stream()
                .limit(MAX_SHOWN)
                .map(p -> file + (p.line() > 0 ? ":" + p.line() : "") + ": " + shortened(p.message()))
                .collect(Collectors.joining(System.lineSeparator()));
        int more = problems.size() - MAX_SHOWN;
        return more > 0 ? shown + System.lineSeparator() + file + ": and " + more + " more" : shown;
    }

    private static String shortened(String message) {
        int half = MAX_MESSAGE_CHARS / 2;
        return message.length() <= MAX_MESSAGE_CHARS
                ? message
                : message.substring(0, half) + "..." + message.substring(message.length() - half);
    }

    /** In the order of their lines. */
    public List<ConfigProblem> problems() {
        return problems;
    }
}
