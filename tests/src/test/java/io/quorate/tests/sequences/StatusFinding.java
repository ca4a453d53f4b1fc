package io.quorate.tests.sequences;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.status.NextAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A finding of {@code status --json}. Its message is only for the report of a failure. */
record StatusFinding(Subject subject, boolean isNotice, String message) {
    /** What stays the same while a finding lasts. */
    record Subject(Site site, String code, String node, String shard, List<NextAction> actions) {}

    /** A site's answer to {@code status}. */
    record Status(boolean healthy, List<StatusFinding> findings) {
        static Status of(Site site, Reply reply) {
            List<StatusFinding> findings = new ArrayList<>();
            reply.json().path("findings").forEach(json -> findings.add(StatusFinding.of(site, json)));
            if (!reply.ok() && findings.isEmpty()) {
                Subject failure = new Subject(site, "exit " + reply.code(), "", "", List.of(NextAction.WAIT));
                findings.add(new StatusFinding(failure, false, reply.text()));
            }
            return new Status(reply.ok(), findings);
        }
    }

    private static StatusFinding of(Site site, JsonNode json) {
        List<NextAction> actions = new ArrayList<>();
        json.path("actions").forEach(action -> actions.add(actionOf(action)));
        return new StatusFinding(
                new Subject(
                        site,
                        json.path("code").asText(),
                        json.path("node").asText(),
                        json.path("shard").asText(),
                        actions),
                json.path("severity").asText().equals("notice"),
                json.path("message").asText());
    }

    private static NextAction actionOf(JsonNode json) {
        List<String> command = new ArrayList<>();
        json.path("command").forEach(word -> command.add(word.asText()));
        return new NextAction(
                NextAction.Kind.valueOf(json.path("kind").asText().toUpperCase(Locale.ROOT)),
                json.path("node").asText(),
                command,
                json.path("givesUpData").asBoolean());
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
