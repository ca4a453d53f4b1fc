package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.LogGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

/** The replica is in term 4. Unless a test says otherwise, it has applied up to index 5, and has only entries of term 2. */
class RollbackCheckTest {
    /** Index 4 begins term 2, and the last index, 5, begins term 3. */
    private static final LongUnaryOperator ELECTIONS = index -> index > 5 ? -1 : Math.max(1, index - 2);

    private static final LongUnaryOperator ELECTIONS_AND_A_WRITE =
            index -> index == 6 ? 3 : ELECTIONS.applyAsLong(index);

    private final List<Long> forks = new ArrayList<>();
    private RollbackCheck check = check(5, index -> 2, -1);

    private RollbackCheck check(long floor, LongUnaryOperator termAt, long committed) {
        LogGuard guard = new LogGuard() {
            @Override
            public void forkedAt(long index) {
                forks.add(index);
            }
        };
        return new RollbackCheck(guard, floor, termAt, () -> committed);
    }

    private boolean append(long leaderTerm, long term, long index) {
        return check.beforeAppend(
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(leaderTerm)
                        .addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(index))
                        .build(),
                4);
    }

    @Test
    void committedElectionsAreGivenUpAfterTheGroupIsOpenedAgain() {
        check = check(3, ELECTIONS, 5);
        assertThat(append(4, 4, 4)).isFalse();

        check = check(5, ELECTIONS, -1);
        assertThat(append(4, 4, 4)).isTrue();
        assertThat(forks).isEmpty();
    }

    @Test
    void aWriteAfterThoseElectionsIsNeverGivenUp() {
        check = check(3, ELECTIONS_AND_A_WRITE, 6);
        assertThat(append(4, 4, 4)).as("Ratis goes on refusing it").isTrue();

        check = check(6, ELECTIONS_AND_A_WRITE, -1);
        assertThatThrownBy(() -> append(4, 4, 4)).isInstanceOf(SyncFailedException.class);
        assertThat(forks).containsExactly(4L);
    }

    @Test
    void norIsAWriteThatIsNotKnownToBeCommitted() {
        check = check(3, ELECTIONS_AND_A_WRITE, 5);
        assertThatThrownBy(() -> append(4, 4, 4)).isInstanceOf(SyncFailedException.class);

        check = check(5, ELECTIONS_AND_A_WRITE, -1);
        assertThatThrownBy(() -> append(4, 4, 4)).isInstanceOf(SyncFailedException.class);
        assertThat(forks).containsExactly(4L, 4L);
    }

    @Test
    void anElectionInACheckpointCannotBeGivenUp() {
        check = check(5, ELECTIONS, 4);

        assertThatThrownBy(() -> append(4, 4, 4)).isInstanceOf(SyncFailedException.class);
        assertThat(forks).containsExactly(4L);
    }

    @Test
    void anAppliedEntryIsNotOverwritten() {
        assertThatThrownBy(() -> append(4, 3, 5)).isInstanceOf(SyncFailedException.class);
        assertThat(forks).containsExactly(5L);
    }

    @Test
    void aRepetitionAnUncommittedTailAndAFormerLeaderAreNoFork() {
        append(4, 2, 5);
        append(4, 3, 6);
        append(3, 3, 5);

        assertThat(forks).isEmpty();
    }
}
