package io.quorate.tests.sequences;

import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads the steps of findings from the text of {@code status}, as a person does.
 *
 * @param seeds the addresses that {@code status} was given
 */
record PrintedSteps(String text, String seeds, List<ClusterFinding.Json> findings) {
    private static final Pattern NUMBER = Pattern.compile("(?m)^ {4}\\d+\\. ");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    /** Returns the steps below the finding's message. A finding that the text only counts must wait for its turn. */
    List<NextAction> actionsOf(ClusterFinding.Json finding) {
        List<String> paragraph = text.lines()
                .dropWhile(line -> !line.equals(finding.severity() + " " + finding.code()))
                .takeWhile(line -> !line.isEmpty())
                .toList();
        int message = paragraph.indexOf(lineOf(finding));
        if (message < 0) {
            if (paragraph.stream().noneMatch(line -> line.endsWith(" more, which --json lists"))) {
                throw new AssertionError("the text lacks " + finding + ":\n" + text);
            }
            return List.of(NextAction.WAIT);
        }
        List<String> rest = paragraph.stream()
                .skip(message)
                .dropWhile(line -> line.startsWith("  - "))
                .toList();
        List<String> block =
                rest.stream().skip(1).takeWhile(line -> line.startsWith("    ")).toList();
        List<String> steps =
                NUMBER.splitAsStream(String.join("\n", block)).skip(1).toList();
        ClusterFinding.Json first = rest.get(0).contains("for the first") ? firstOfBlock(paragraph, message) : finding;
        return IntStream.range(0, steps.size())
                .mapToObj(i -> actionOf(steps.get(i), finding.actions().get(i)))
                .map(action -> action.with(first.shard(), finding.shard()).with(first.node(), finding.node()))
                .toList();
    }

    private static String lineOf(ClusterFinding.Json finding) {
        return "  - " + TerminalText.lines(finding.message().replace('\n', ' '));
    }

    private ClusterFinding.Json firstOfBlock(List<String> paragraph, int message) {
        int first = message;
        while (paragraph.get(first - 1).startsWith("  - ")) {
            first--;
        }
        String line = paragraph.get(first);
        return findings.stream()
                .filter(finding -> lineOf(finding).equals(line))
                .findFirst()
                .orElseThrow();
    }

    /** The operator needs the kind, because it cannot understand a sentence. */
    private NextAction actionOf(String step, NextAction declared) {
        Optional<String> command = step.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("quorate "))
                .findFirst();
        return new NextAction(
                declared.kind(),
                declared.node(),
                command.map(this::argumentsOf).orElse(List.of()),
                step.startsWith("MAY GIVE UP DATA"));
    }

    /** Drops the addresses of the same cluster, which change with its members, so that a step stays the same while its finding lasts. */
    private List<String> argumentsOf(String line) {
        List<String> words = new ArrayList<>(WORD.matcher(line)
                .results()
                .skip(1)
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toList());
        if (!words.contains("--server")) {
            throw new AssertionError("this command would ask another cluster: " + line);
        }
        int own = Collections.indexOfSubList(words, List.of("--server", seeds));
        if (own >= 0) {
            words.subList(own, own + 2).clear();
        }
        return words;
    }
}
