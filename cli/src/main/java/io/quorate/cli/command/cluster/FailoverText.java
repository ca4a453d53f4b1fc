package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Failures;
import io.quorate.cli.node.DurationText;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.RankedNode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The output of {@code quorate failover} for people. */
final class FailoverText {
    private FailoverText() {}

    static String policy(FailoverPolicy policy) {
        return lines(List.of(
                "failover is " + (policy.enabled() ? "enabled" : "disabled")
                        + (policy.paused() ? ", and the cluster is in maintenance" : ""),
                "  replace after    " + DurationText.format(policy.replaceAfter()),
                "  max failed       " + (policy.maxFailed() == 0 ? "a third of the nodes" : policy.maxFailed()),
                "  balance leaders  " + (policy.balanceLeaders() ? "on" : "off"),
                "  rebalance        " + (policy.rebalance() ? "on" : "off"),
                "  preferred zones  " + names(policy.preferredZones()),
                "  spares           " + names(policy.spares()),
                "  in maintenance   " + names(policy.maintenance())));
    }

    static String status(FailoverStatus status) {
        return lines(List.of(policy(status.policy()), "  planner          " + status.planner(), plan(status.plan())));
    }

    static String plan(FailoverPlan plan) {
        List<String> lines = new ArrayList<>();
        for (FailoverAction action : plan.actions()) {
            lines.add(action.summary());
            addReasons(lines, action);
        }
        for (FailoverHold hold : plan.holds()) {
            lines.add(hold.subject() + ": " + oneLine(hold.reason()) + " [" + hold.cause() + "]");
            addCandidates(lines, hold.candidates());
        }
        return lines.isEmpty() ? "nothing to do" : lines(lines);
    }

    static String history(List<FailoverDecision> decisions) {
        List<String> lines = new ArrayList<>();
        for (FailoverDecision decision : decisions) {
            String took = decision.ended()
                    .map(end -> " after " + DurationText.format(Duration.between(decision.began(), end)))
                    .orElse("");
            lines.add("#" + decision.id() + " " + decision.began().truncatedTo(ChronoUnit.SECONDS) + " "
                    + decision.action().summary());
            addReasons(lines, decision.action());
            lines.add("    " + decision.outcome().name().toLowerCase(Locale.ROOT) + took
                    + (decision.detail().isEmpty() ? "" : ": " + oneLine(decision.detail())));
        }
        return lines.isEmpty() ? "no decisions yet" : lines(lines);
    }

    private static void addReasons(List<String> lines, FailoverAction action) {
        lines.add("    because " + oneLine(action.reason()));
        addCandidates(lines, action.candidates());
    }

    private static void addCandidates(List<String> lines, List<RankedNode> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            RankedNode candidate = candidates.get(i);
            lines.add("    " + (candidate.eligible() ? (i + 1) + ". " : "not ") + candidate.node() + ": "
                    + candidate.note());
        }
    }

    /** A reason can quote an application's error, which must not look like further decisions. */
    private static String oneLine(String text) {
        return Failures.plain(text).replaceAll("\\R", " ");
    }

    private static String names(Collection<?> names) {
        return names.isEmpty() ? "none" : names.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static String lines(List<String> lines) {
        return String.join(System.lineSeparator(), lines);
    }
}
