package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.status.NextAction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Lays out findings and their steps for a terminal. One fault can affect hundreds of shards, so findings share their steps. Pure. */
public final class FindingsText {
    private static final int MAX_SHOWN = 10;
    /** Of more lists of steps that differ only in their names, only the first is printed. */
    private static final int MAX_ALIKE = 3;

    private static final String INDENT = "       ";

    private FindingsText() {}

    /** Returns a paragraph for each code, which begins with an empty line. Each command is alone on its line, or follows its number. */
    public static List<String> lines(List<ClusterFinding> findings, Advice advice) {
        List<String> lines = new ArrayList<>();
        for (List<ClusterFinding> ofCode : groups(findings, finding -> finding.severity() + " " + finding.name())) {
            lines.add("");
            lines.add(oneLine(ofCode.get(0).severity() + " " + ofCode.get(0).name()));
            List<List<ClusterFinding>> blocks = blocksOf(ofCode);
            blocks.stream().limit(MAX_SHOWN).forEach(block -> describe(block, advice, lines));
            addCount(blocks.stream().skip(MAX_SHOWN).mapToInt(List::size).sum(), lines);
        }
        return lines;
    }

    private static List<List<ClusterFinding>> blocksOf(List<ClusterFinding> findings) {
        List<ClusterFinding> sorted = findings.stream()
                .sorted(Comparator.comparing(ClusterFinding::message))
                .toList();
        List<List<ClusterFinding>> blocks = new ArrayList<>();
        for (List<ClusterFinding> alike : groups(sorted, FindingsText::withoutNames)) {
            Collection<List<ClusterFinding>> equal = groups(alike, ClusterFinding::actions);
            blocks.addAll(equal.size() > MAX_ALIKE ? List.of(alike) : equal);
        }
        return blocks;
    }

    private static List<NextAction> withoutNames(ClusterFinding finding) {
        return finding.actions().stream()
                .map(action -> new NextAction(action.kind(), "", action.command(), action.givesUpData(), action.text())
                        .with(finding.shard(), "{shard}")
                        .with(finding.node(), "{node}"))
                .toList();
    }

    private static Collection<List<ClusterFinding>> groups(
            List<ClusterFinding> findings, Function<ClusterFinding, ?> key) {
        return findings.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static void describe(List<ClusterFinding> block, Advice advice, List<String> lines) {
        block.stream().limit(MAX_SHOWN).forEach(finding -> lines.add("  - " + oneLine(finding.message())));
        addCount(block.size() - MAX_SHOWN, lines);
        ClusterFinding first = block.get(0);
        List<Advice.Step> steps = advice.steps(first);
        if (steps.isEmpty()) {
            return;
        }
        boolean same = block.stream().allMatch(finding -> finding.actions().equals(first.actions()));
        lines.add("  Next" + (steps.size() > 1 ? ", until the finding is gone" : "")
                + (same ? ":" : " (for the first; use the names of each of the others in turn):"));
        for (int i = 0; i < steps.size(); i++) {
            Advice.Step step = steps.get(i);
            String start = "    " + (i + 1) + ". ";
            String text = ((step.givesUpData() ? "MAY GIVE UP DATA. " : "") + step.text()).strip();
            for (String part : List.of(text, step.commandLine(), step.placeholders())) {
                if (!part.isEmpty()) {
                    lines.add(start + oneLine(part));
                    start = INDENT;
                }
            }
        }
    }

    private static void addCount(int more, List<String> lines) {
        if (more > 0) {
            lines.add("  - and " + more + " more, which --json lists");
        }
    }

    /** A line break in a user's text could pass for a step. */
    private static String oneLine(String text) {
        return text.replace('\n', ' ');
    }
}
