package io.quorate.failover;

import io.quorate.failover.execute.FailoverJson.BegunMove;
import io.quorate.failover.execute.FailoverJson.Rebalance;
import io.quorate.failover.execute.FailoverJson.Rebalancing;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.TransferStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Spreads the voters over the nodes. Blocking; one thread owns it.
 *
 * <ol>
 *   <li>Ask the planner for a move. The planner finishes that move even after a crash of this procedure.
 *   <li>Follow it, and note its end in the memo.
 *   <li>Repeat until the planner has no move left.
 * </ol>
 *
 * <p>There is no point of no return, but an abort keeps the moves that have begun.
 */
public final class RebalanceRun implements Procedure<RebalanceReport> {
    private static final Duration POLL = Duration.ofMillis(250);
    /** Health reports take this long to show a node or a shard that has just started. */
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private static final int PROGRESS_STEP_MIB = 64;

    private final ClusterCalls calls;
    private final FailoverAdmin planner;
    private final Memo memo;
    private final Consumer<String> progress;

    private RebalanceState state;
    /** The planner's last answer, until it has been judged. */
    private Optional<Rebalancing> answer = Optional.empty();

    private long announcedId;
    private long reached;
    private long reportedMib;
    private long deadline;
    private long settledAt;

    public RebalanceRun(ClusterAdmin admin, Memo memo, Consumer<String> progress) {
        this(NodeModules.calls(admin), FailoverAdmin.of(admin), memo, progress);
    }

    RebalanceRun(ClusterCalls calls, FailoverAdmin planner, Memo memo, Consumer<String> progress) {
        this.calls = calls;
        this.planner = planner;
        this.memo = memo;
        this.progress = progress;
        this.state = memo.read(RebalanceState.class).orElse(RebalanceState.NEW);
        progressed();
    }

    private void progressed() {
        deadline = calls.deadline();
        settledAt = Math.min(deadline, System.nanoTime() + SETTLING.toNanos());
    }

    RebalanceReport preview() {
        Rebalancing now = Attempts.settled(
                settledAt,
                "the rebalance",
                () -> planner.ask(new Rebalance(true, state.seenId(), state.barred())),
                it -> it.forecast().obstacles().isEmpty() || !it.begun().isEmpty());
        return new RebalanceReport(now.forecast().moves(), now.forecast().obstacles());
    }

    @Override
    public NextStep<RebalanceReport> next(long nowNanos) {
        if (answer.isEmpty()) {
            return new NextStep.Act<>("", () -> poll(false));
        }
        Optional<RebalanceReport> report =
                state.report(answer.get(), nowNanos - settledAt >= 0, nowNanos - deadline >= 0);
        answer = Optional.empty();
        return report.isPresent() ? new NextStep.Done<>(report.get()) : new NextStep.Wait<>("", POLL.toNanos());
    }

    /** Orders no further move, and waits for the one that the planner is making. */
    @Override
    public NextStep<RebalanceReport> nextOfAbort(long nowNanos) {
        if (answer.isEmpty()) {
            return new NextStep.Act<>("", () -> poll(true));
        }
        boolean moving = answer.get().begun().stream().anyMatch(move -> move.outcome() == Outcome.RUNNING);
        answer = Optional.empty();
        if (moving && nowNanos - deadline < 0) {
            return new NextStep.Wait<>("", POLL.toNanos());
        }
        return new NextStep.Undone<>("no further move begins, and those that have finished stay"
                + (moving ? "; " + RebalanceState.LEFT_TO_PLANNER : ""));
    }

    private void poll(boolean dryRun) {
        Rebalancing now = planner.ask(new Rebalance(dryRun, state.seenId(), state.barred()));
        RebalanceState next = state.from(now.lastId());
        for (BegunMove move : now.begun()) {
            follow(move, next.barred().size() + 1, now.forecast().moves().size());
            next = next.after(move);
        }
        if (!next.equals(state)) {
            memo.write(next);
            state = next;
        }
        answer = Optional.of(now);
    }

    private void follow(BegunMove begun, int number, int later) {
        ReplicaMove move = begun.move();
        if (begun.id() > announcedId) {
            announcedId = begun.id();
            reached = 0;
            reportedMib = 0;
            progressed();
            progress.accept("[" + number + "/" + (number + later) + "] moving shard " + move.shard() + " from "
                    + move.from() + " to " + move.to());
        }
        if (begun.outcome() == Outcome.RUNNING) {
            calls.replicaOn(move.shard(), begun.target()).ifPresent(this::followCopy);
        } else {
            progressed();
        }
    }

    private void followCopy(ReplicaStatus newcomer) {
        long position = newcomer.appliedIndex() + newcomer.receivedBytes();
        Optional<TransferStatus> transfer = newcomer.transfer();
        if (position != reached
                || transfer.filter(now -> now.advancesSince(transfer)).isPresent()) {
            reached = position;
            progressed();
        }
        if (newcomer.receivedBytes() >> 20 >= reportedMib + PROGRESS_STEP_MIB) {
            reportedMib = newcomer.receivedBytes() >> 20;
            progress.accept(newcomer.node() + " has received " + reportedMib + " MiB");
        }
    }
}
