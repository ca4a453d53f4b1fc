package io.quorate.tests.sequences;

import io.quorate.statemachine.cluster.status.NextAction;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Chooses the operator's next step from the findings' actions alone. Each finding's actions are tried in order, and again from the start
 * once no finding has any left. A step that gives up data or a node waits for the other steps, since those may end its finding too.
 */
final class Remedies {
    /** How long the cluster gets to solve a problem by itself, or to notice a node that was started. */
    static final Duration WAIT = Duration.ofSeconds(10);

    private static final Duration AFTER_COMMAND = Duration.ofSeconds(2);

    /** An action to carry out, with the finding that names it. */
    record Step(StatusFinding.Subject subject, NextAction action) {}

    /** How far the operator is with one finding. */
    private static final class Progress {
        final StatusFinding.Subject subject;
        int next;
        long dueNanos;
        boolean saved;

        Progress(StatusFinding.Subject subject, long nowNanos) {
            this.subject = subject;
            this.dueNanos = nowNanos;
        }

        Optional<NextAction> action() {
            return subject.actions().stream().skip(next).findFirst();
        }
    }

    private final LongSupplier clockNanos;
    private final Map<StatusFinding.Subject, Progress> open = new HashMap<>();
    private long changedNanos;
    private int rounds;

    Remedies(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /** Returns the step that is due, if there is one. The caller carries it out, and then calls {@link #done}. */
    Optional<Step> next(List<StatusFinding.Subject> findings) {
        long now = clockNanos.getAsLong();
        if (!open.keySet().equals(Set.copyOf(findings))) {
            changedNanos = now;
            rounds = 0;
        }
        open.keySet().retainAll(findings);
        List<Progress> all = findings.stream()
                .map(subject -> open.computeIfAbsent(subject, absent -> new Progress(subject, now)))
                .toList();
        all.forEach(progress -> skipToWork(progress, now));
        boolean waiting = all.stream().anyMatch(progress -> progress.dueNanos - now > 0);
        if (!waiting && all.stream().allMatch(progress -> progress.action().isEmpty())) {
            all.forEach(progress -> progress.next = 0);
            rounds++;
            return Optional.empty();
        }
        // Findings that come and go must not put a drastic step off indefinitely.
        return all.stream()
                .filter(progress ->
                        progress.dueNanos - now <= 0 && progress.action().isPresent())
                .filter(progress ->
                        !isDrastic(progress) || !waiting || now - progress.dueNanos > Waiting.GRACE.toNanos())
                .min(Comparator.comparing(Remedies::isDrastic))
                .map(progress -> new Step(progress.subject, progress.action().orElseThrow()));
    }

    /**
     * Notes a step as taken, for each finding of its site that names it next.
     *
     * @param saved whether the step has written its {@code {file}}, or has found that the disk no longer has the data
     */
    void done(Step step, boolean saved) {
        Duration pause = step.action().kind() == NextAction.Kind.START_NODE ? WAIT : AFTER_COMMAND;
        for (Progress progress : open.values()) {
            if (progress.subject.site() == step.subject().site()
                    && progress.action().equals(Optional.of(step.action()))) {
                progress.next++;
                progress.saved |= saved;
                progress.dueNanos = Math.max(progress.dueNanos, clockNanos.getAsLong() + pause.toNanos());
            }
        }
    }

    /** Returns true if the same findings have outlasted all their actions twice, and {@link Waiting#LIMIT}. */
    boolean areExhausted() {
        return rounds > 1 && !open.isEmpty() && clockNanos.getAsLong() - changedNanos > Waiting.LIMIT.toNanos();
    }

    /** Begins a wait, and passes over the actions that the operator cannot or must not carry out. */
    private static void skipToWork(Progress progress, long now) {
        while (progress.dueNanos - now <= 0 && progress.action().isPresent()) {
            NextAction action = progress.action().get();
            if (action.kind() == NextAction.Kind.WAIT) {
                progress.dueNanos = now + WAIT.toNanos();
            } else if (action.kind() != NextAction.Kind.INSPECT && !isPointless(progress, action)) {
                return;
            }
            progress.next++;
        }
    }

    /** Data is saved once, and is not given up while every attempt to save it has failed. */
    private static boolean isPointless(Progress progress, NextAction action) {
        if (saves(action)) {
            return progress.saved && !action.givesUpData();
        }
        return action.givesUpData()
                && !progress.saved
                && progress.subject.actions().subList(0, progress.next).stream().anyMatch(Remedies::saves);
    }

    private static boolean saves(NextAction action) {
        return action.command().contains(AdvisedCommand.FILE);
    }

    private static boolean isDrastic(Progress progress) {
        NextAction action = progress.action().orElseThrow();
        return action.givesUpData() || String.join(" ", action.command()).startsWith("nodes replace");
    }
}
