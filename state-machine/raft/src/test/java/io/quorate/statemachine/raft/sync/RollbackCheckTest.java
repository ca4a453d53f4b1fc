package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.engine.LogGuard;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

/** The replica is in term 4, has applied up to index 5, and has only entries of term 2. */
class RollbackCheckTest {
    private final List<Long> forks = new ArrayList<>();
    private final RollbackCheck check = new RollbackCheck(
            new LogGuard() {
                @Override
                public void forkedAt(long index) {
                    forks.add(index);
                }
            },
            5,
            index -> 2);

    private void append(long leaderTerm, long term, long index) {
        check.beforeAppend(
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(leaderTerm)
                        .addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(index))
                        .build(),
                4);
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
