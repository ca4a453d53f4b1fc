package io.quorate.cli.command.data;

import io.quorate.cli.text.TerminalText;
import io.quorate.statemachine.client.trace.CallRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Shows the records of calls. HTTP callers choose some of their texts, so each line is made safe for a terminal. */
final class CallLines {
    private static final String COLUMNS = "%-24s %-16s %-20s %-26s %8s  %-12s %s";

    private CallLines() {}

    static List<String> table(List<CallRecord> calls) {
        List<String> lines = new ArrayList<>();
        lines.add(row("TIME", "ID", "REQUEST", "OUTCOME", "ms", "MOSTLY IN", "CALLER"));
        for (CallRecord call : calls) {
            lines.add(row(
                    Instant.ofEpochMilli(call.atMillis()),
                    call.id(),
                    call.request(),
                    outcome(call),
                    millis(call),
                    call.longestStage().stage(),
                    call.caller().orElse("-")));
        }
        return lines;
    }

    static List<String> details(CallRecord call) {
        List<String> lines = new ArrayList<>();
        lines.add(call.kind() + " " + call.request() + " at "
                + (call.ofPort() ? "the HTTP port of " : "shard " + call.target() + " on ") + call.node() + ": "
                + outcome(call) + ", after " + millis(call) + " ms");
        lines.add("  id        " + call.id());
        lines.add("  arrived   " + Instant.ofEpochMilli(call.atMillis()));
        call.caller().ifPresent(caller -> lines.add("  caller    " + caller));
        call.revision().ifPresent(revision -> lines.add("  revision  " + revision));
        call.traceId().ifPresent(trace -> lines.add("  trace     " + trace));
        lines.add("  stages    " + call.describeStages());
        return lines.stream().map(TerminalText::message).toList();
    }

    private static String outcome(CallRecord call) {
        return call.outcome() + call.code().map(code -> " (" + code + ")").orElse("");
    }

    private static String millis(CallRecord call) {
        return String.format(Locale.ROOT, "%.1f", call.micros() / 1e3);
    }

    private static String row(Object... cells) {
        return TerminalText.message(String.format(Locale.ROOT, COLUMNS, cells));
    }
}
