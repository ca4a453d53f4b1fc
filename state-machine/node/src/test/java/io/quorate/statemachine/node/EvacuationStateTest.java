package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.node.EvacuationReport.Move;
import io.quorate.statemachine.node.EvacuationState.Begun;
import io.quorate.statemachine.node.EvacuationState.Found;
import io.quorate.statemachine.node.EvacuationState.Kind;
import io.quorate.statemachine.node.EvacuationState.Step;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvacuationStateTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId B = new ShardId("b");
    private static final NodeId OLD = new NodeId("n3");
    private static final ShardMembers BEFORE =
            new ShardMembers(B, new Generation(1), Set.of(voter(1), voter(2), voter(3)));
    private static final Begun MOVE = new Begun(new Move(B, Role.VOTER, new NodeId("n4"), voter(4).address()), BEFORE);
    private static final EvacuationState MOVING = EvacuationState.NEW
            .checked(ChunkUse.NONE, Optional.of(voter(4).id()))
            .beginning(MOVE);

    private static Peer voter(int number) {
        return new Peer(new PeerId(new NodeId("n" + number), new Incarnation(1)), "127.0.0.1:700" + number, Role.VOTER);
    }

    private static List<String> steps(EvacuationState state, Found found, boolean removes) {
        Set<Step> tried = new LinkedHashSet<>();
        for (Optional<Step> step = state.next(found, tried, removes);
                step.isPresent();
                step = state.next(found, tried, removes)) {
            tried.add(step.get());
        }
        return tried.stream()
                .map(step -> step.kind() + (step.shard().equals(ShardId.METADATA) ? "" : " " + step.shard()))
                .toList();
    }

    @Test
    void theNodeIsClosedFirstAndRemovedLast() {
        assertThat(steps(EvacuationState.NEW, new Found(List.of(A), List.of(B), List.of(A)), true))
                .containsExactly(
                        "CLOSE",
                        "DELETE_LEFTOVER a",
                        "CHOOSE b",
                        "MOVE_CHUNKS a",
                        "CHECK_FOR_NEW_SHARDS",
                        "REMOVE_NODE");
    }

    @Test
    void aSuccessorFinishesTheStoredMoveFirstAndChoosesNoSecondTarget() {
        EvacuationState stored = AdminJson.read(AdminJson.asReceived(MOVING), EvacuationState.class);

        assertThat(stored).isEqualTo(MOVING);
        assertThat(steps(stored, new Found(List.of(), List.of(A, B), List.of()), false))
                .containsExactly("CLOSE", "MOVE b", "CHOOSE a", "CHECK_FOR_NEW_SHARDS");
    }

    @Test
    void anUnfinishedMoveKeepsTheNodeAndItsFiles() {
        assertThat(steps(MOVING, new Found(List.of(B), List.of(), List.of()), true))
                .containsExactly("CLOSE", "MOVE b", "CHECK_FOR_NEW_SHARDS");
    }

    @Test
    void aFinishedMoveFreesItsShardAndIsNotChosenFromAnOldSurvey() {
        EvacuationState done = MOVING.finishing(MOVE.move());

        assertThat(MOVING.locks()).containsExactly("shard b");
        assertThat(done.locks()).isEmpty();
        assertThat(done.next(new Found(List.of(), List.of(B), List.of()), Set.of(Step.of(Kind.CLOSE)), false))
                .contains(Step.of(Kind.CHECK_FOR_NEW_SHARDS));
    }

    @Test
    void aFailedMoveKeepsItsLockWhileOthersBeginAndFinish() {
        Move first = MOVE.move();
        Move next = new Move(new ShardId("c"), first.role(), first.target(), first.address());
        EvacuationState both = MOVING.beginning(new EvacuationState.Begun(next, MOVE.before()));

        assertThat(both.locks()).containsExactly("shard b", "shard c");
        assertThat(both.finishing(next).withChunks(B, 1).locks()).containsExactly("shard b");
    }

    @Test
    void anAbortNeverRemovesAVoterOrLeavesAPlaceEmpty() {
        NodeId target = MOVE.move().target();
        ShardMembers observing = BEFORE.with(voter(4).withRole(Role.OBSERVER));

        assertThat(ShardMove.mayWithdraw(BEFORE, OLD, target, BEFORE)).isTrue();
        assertThat(ShardMove.mayWithdraw(BEFORE, OLD, target, observing)).isTrue();
        assertThat(ShardMove.mayWithdraw(BEFORE, OLD, target, observing.without(OLD)))
                .isFalse();
        assertThat(ShardMove.mayWithdraw(BEFORE, OLD, target, BEFORE.with(voter(4))))
                .isFalse();
        assertThat(ShardMove.mayWithdraw(BEFORE, OLD, OLD, BEFORE)).isFalse();
    }
}
