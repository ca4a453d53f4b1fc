package io.quorate.tests.sequences;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An action with its arguments, written as words: {@code create s raft a1,a2}. */
record Step(String action, List<String> arguments) {
    Step {
        arguments = List.copyOf(arguments);
    }

    static Step parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        return new Step(words.get(0), words.subList(1, words.size()));
    }

    /** Parses steps that are separated by semicolons or line ends. */
    static List<Step> parseAll(String text) {
        return Stream.of(text.split("[;\n]"))
                .filter(part -> !part.isBlank())
                .map(Step::parse)
                .toList();
    }

    static String format(List<Step> steps) {
        return steps.stream().map(Step::toString).collect(Collectors.joining("; "));
    }

    String argument(int index) {
        return arguments.get(index);
    }

    @Override
    public String toString() {
        return (action + " " + String.join(" ", arguments)).strip();
    }
}
