package io.quorate.tests.sequences;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An action with its arguments, written as words: {@code create s raft a1,a2}. */
record OperatorStep(String action, List<String> arguments) {
    OperatorStep {
        arguments = List.copyOf(arguments);
    }

    static OperatorStep parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        return new OperatorStep(words.get(0), words.subList(1, words.size()));
    }

    /** Parses steps that are separated by semicolons or line ends. */
    static List<OperatorStep> parseAll(String text) {
        return Stream.of(text.split("[;\n]"))
                .filter(part -> !part.isBlank())
                .map(OperatorStep::parse)
                .toList();
    }

    static String format(List<OperatorStep> steps) {
        return steps.stream().map(OperatorStep::toString).collect(Collectors.joining("; "));
    }

    String argument(int index) {
        return arguments.get(index);
    }

    @Override
    public String toString() {
        return (action + " " + String.join(" ", arguments)).strip();
    }
}
