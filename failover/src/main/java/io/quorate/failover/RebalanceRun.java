package io.quorate.failover;

import io.quorate.failover.execute.FailoverJson.BegunMove;
import io.quorate.failover.execute.FailoverJson.Rebalance;
import io.quorate.failover.execute.FailoverJson.Rebalancing;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Asks the planner for one move after another, and follows them. Blocking; an instance serves one call. */
final class RebalanceRun {

    private static final Duration POLL = Duration.ofMillis(250);

    /** Health reports take this long to show a node or a shard that has just started. */
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private static final int PROGRESS_STEP_MIB = 64;

    private final ClusterCalls calls;
    private final Function<Rebalance, Rebalancing> planner;
    private final Consumer<String> progress;
    private final List<ReplicaMove> moved = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** No replica goes where it has left or failed to go, so a run ends even while sizes change. */
    private final List<RebalanceOrder.Place> barred = new ArrayList<>();

    private Optional<Long> seenId = Optional.empty();
    private long announcedId;
    private long reached;
    private long reportedMib;
    private long deadline;
    private long settledAt;

    RebalanceRun(ClusterCalls calls, Function<Rebalance, Rebalancing> planner, Consumer<String> progress) {
        this.calls = calls;
        this.planner = planner;
        this.progress = progress;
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
                () -> planner.apply(new Rebalance(true, seenId, barred)),
                answer -> answer.forecast().obstacles().isEmpty()
                        || !answer.begun().isEmpty());
        return new RebalanceReport(now.forecast().moves(), now.forecast().obstacles());
    }

    RebalanceReport run() {
        while (true) {
            Rebalancing now = planner.apply(new Rebalance(false, seenId, barred));
            RebalanceForecast left = now.forecast();
            seenId = seenId.or(() -> Optional.of(now.lastId()));
            now.begun().forEach(move -> follow(move, left.moves().size()));
            boolean idle = now.begun().isEmpty() && left.moves().isEmpty();
            if (idle && left.obstacles().isEmpty()
                    || ClusterCalls.remaining(idle ? settledAt : deadline).isZero()) {
                problems.addAll(left.obstacles());
                if (!idle) {
                    problems.addAll(now.holds());
                    problems.add(
                            "no progress within the timeout; the cluster finishes or withdraws a move that has begun");
                }
                return new RebalanceReport(moved, problems);
            }
            Attempts.rest(POLL, "the rebalance");
        }
    }

    private void follow(BegunMove begun, int later) {
        ReplicaMove move = begun.move();
        if (begun.id() > announcedId) {
            announcedId = begun.id();
            reached = 0;
            reportedMib = 0;
            progressed();
            int number = barred.size() + 1;
            progress.accept("[" + number + "/" + (number + later) + "] moving shard " + move.shard() + " from "
                    + move.from() + " to " + move.to());
        }
        if (begun.outcome() == Outcome.RUNNING) {
            seenId = Optional.of(begun.id() - 1);
            calls.replicaOn(move.shard(), begun.target()).ifPresent(this::followCopy);
            return;
        }
        seenId = Optional.of(begun.id());
        progressed();
        boolean done = begun.outcome() == Outcome.DONE;
        barred.add(new RebalanceOrder.Place(move.shard(), done ? move.from() : move.to()));
        if (done) {
            moved.add(move);
        } else {
            problems.add("shard " + move.shard() + " did not move to " + move.to() + ": " + begun.detail());
        }
    }

    private void followCopy(ReplicaStatus newcomer) {
        long position = newcomer.appliedIndex() + newcomer.receivedBytes();
        if (position != reached) {
            reached = position;
            progressed();
        }
        if (newcomer.receivedBytes() >> 20 >= reportedMib + PROGRESS_STEP_MIB) {
            reportedMib = newcomer.receivedBytes() >> 20;
            progress.accept(newcomer.node() + " has received " + reportedMib + " MiB");
        }
    }
}
