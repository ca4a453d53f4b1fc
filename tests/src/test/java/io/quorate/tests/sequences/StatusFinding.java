package io.quorate.tests.sequences;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.cluster.StatusCommand;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import picocli.CommandLine;

/** A finding of {@code status}. Its message is only for the report of a failure. */
record StatusFinding(Subject subject, boolean isNotice, String message) {
    /** What stays the same while a finding lasts. */
    record Subject(Site site, String code, String node, String shard, List<NextAction> actions) {}

    /** A site's answer to {@code status}. */
    record Status(boolean healthy, List<StatusFinding> findings) {
        static Status ask(Site site) {
            String seeds = site.seeds();
            String[] words = {"status", "--timeout", "5s", "--server", seeds};
            StatusCommand.Report report;
            try {
                CommandLine line = Main.commandLineFor(words).setErr(new PrintWriter(Writer.nullWriter()));
                report = ((StatusCommand)
                                line.parseArgs(words).subcommand().commandSpec().userObject())
                        .report();
            } catch (CommandFailure | CommandLine.ParameterException e) {
                Subject failure = new Subject(site, "no status", "", "", List.of(NextAction.WAIT));
                return new Status(false, List.of(new StatusFinding(failure, false, e.getMessage())));
            }
            List<ClusterFinding.Json> findings = ((List<?>) report.json().get("findings"))
                    .stream().map(ClusterFinding.Json.class::cast).toList();
            return new Status(report.exitCode() == 0, read(site, seeds, findings, TerminalText.lines(report.text())));
        }
    }

    /** Takes each finding's subject and the kinds of its steps from the JSON, and its commands and warnings from the text. */
    static List<StatusFinding> read(Site site, String seeds, List<ClusterFinding.Json> findings, String text) {
        PrintedSteps printed = new PrintedSteps(text, seeds, findings);
        return findings.stream()
                .map(json -> new StatusFinding(
                        new Subject(site, json.code(), json.node(), json.shard(), printed.actionsOf(json)),
                        json.severity().equals("notice"),
                        json.message()))
                .toList();
    }

    /** A notice needs no operator, unless it names a command. A detached standby is not lost, so the operator does not give it up. */
    boolean needsOperator() {
        return !isNotice
                || !subject.code().equals("detachment_unconfirmed")
                        && subject.actions().stream().anyMatch(action -> action.kind() == NextAction.Kind.COMMAND);
    }

    @Override
    public String toString() {
        return subject.site() + ": " + subject.code() + ": " + message + " "
                + subject.actions().stream().map(StatusFinding::describe).toList();
    }

    private static String describe(NextAction action) {
        return action.kind() == NextAction.Kind.COMMAND
                ? String.join(" ", action.command()) + (action.givesUpData() ? " (gives up data)" : "")
                : (action.kind() + " " + action.node()).strip();
    }
}
