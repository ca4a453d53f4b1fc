package io.quorate.statemachine.node;

import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.node.EvacuationReport.Move;
import io.quorate.statemachine.node.EvacuationState.Begun;
import io.quorate.statemachine.node.EvacuationState.Kind;
import io.quorate.statemachine.node.EvacuationState.Step;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Takes the steps that the real {@link EvacuationState} names over model shards, in place of {@link EvacuationSteps}. It is in this package
 * to reach those decisions. A move adds an observer, promotes it and removes the old voter.
 */
public final class ModelEvacuation implements Procedure<Result> {
    /** The members of a model cluster's shards. */
    public interface Members {
        List<ShardMembers> all();

        /** Does nothing if the members are not the expected ones. */
        void change(ShardMembers expected, ShardMembers next);

        boolean isLocked(String lock);

        /** Returns a voter on a node that could take a replica; perhaps another one each time. */
        Peer chooseTarget();

        Peer voterOn(NodeId node);
    }

    private static final long POLL_NANOS = 100_000_000;

    private final NodeId node;
    private final Members members;
    private final Memo memo;
    private final Set<Step> tried = new HashSet<>();
    private EvacuationState state;

    public ModelEvacuation(NodeId node, Members members, Memo memo) {
        this.node = node;
        this.members = members;
        this.memo = memo;
        this.state = memo.read(EvacuationState.class).orElse(EvacuationState.NEW);
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        List<ShardMembers> shards = members.all();
        List<ShardId> replicas = shards.stream()
                .filter(shard -> shard.on(node).isPresent())
                .map(ShardMembers::shard)
                .toList();
        Optional<Step> next = state.next(new EvacuationState.Found(List.of(), replicas, List.of()), tried, false);
        if (next.isEmpty()) {
            return new NextStep.Done<>(new Result("moved", List.of(), Optional.empty(), List.of()));
        }
        Step step = next.get();
        if (step.kind() == Kind.MOVE) {
            return move(state.begunIn(step.shard()).orElseThrow(), shards);
        }
        if (step.kind() == Kind.CHOOSE) {
            return choose(find(shards, step.shard()).orElseThrow());
        }
        tried.add(step);
        return record(state.checked(ChunkUse.NONE, Optional.empty()));
    }

    private static Optional<ShardMembers> find(List<ShardMembers> shards, ShardId id) {
        return shards.stream().filter(shard -> shard.shard().equals(id)).findAny();
    }

    private NextStep<Result> choose(ShardMembers shard) {
        if (members.isLocked(EvacuationState.lockOf(shard.shard()))) {
            return new NextStep.Wait<>("shard " + shard.shard() + " waits", POLL_NANOS);
        }
        Peer target = members.chooseTarget();
        Move move = new Move(shard.shard(), Role.VOTER, target.id().node(), target.address());
        return record(state.beginning(new Begun(move, shard)));
    }

    private NextStep<Result> move(Begun begun, List<ShardMembers> shards) {
        Peer voter = members.voterOn(begun.move().target());
        ShardMembers before = begun.before();
        List<ShardMembers> stages = List.of(
                before,
                before.with(voter.withRole(Role.OBSERVER)),
                before.with(voter),
                before.with(voter).without(node));
        int stage = find(shards, before.shard()).map(stages::lastIndexOf).orElse(-1);
        if (stage < 0) {
            return record(state.dropping(before.shard()));
        }
        return stage == stages.size() - 1
                ? record(state.finishing(begun.move()))
                : new NextStep.Act<>("", () -> members.change(stages.get(stage), stages.get(stage + 1)));
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        if (state.begun().isEmpty()) {
            return new NextStep.Undone<>("finished moves stay");
        }
        Begun begun = state.begun().get(0);
        List<ShardMembers> shards = members.all();
        Optional<ShardMembers> now = find(shards, begun.move().shard());
        NodeId target = begun.move().target();
        if (now.filter(it -> ShardMove.mayWithdraw(begun.before(), node, target, it))
                .isEmpty()) {
            return move(begun, shards);
        }
        return now.get().on(target).isEmpty()
                ? record(state.dropping(begun.move().shard()))
                : new NextStep.Act<>(
                        "", () -> members.change(now.get(), now.get().without(target)));
    }

    private NextStep<Result> record(EvacuationState next) {
        return new NextStep.Act<>("", () -> {
            memo.write(next);
            state = next;
        });
    }
}
