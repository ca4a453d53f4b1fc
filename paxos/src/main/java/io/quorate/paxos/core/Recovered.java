package io.quorate.paxos.core;

import java.util.List;

/**
 * What a replica starts from. All of it must be durable.
 *
 * @param state the newest state record
 * @param votes the newest vote of every slot after {@code state.committed()}, in slot order; {@link Vote#damaged} if it cannot be read
 * @param checkpointIndex the index of the checkpoint that the application has restored; -1 for none
 * @param applied an index that the application had applied before the restart; -1 if none is known
 */
public record Recovered(AcceptorState state, List<Vote> votes, long checkpointIndex, long applied) {
    public Recovered {
        votes = List.copyOf(votes);
    }

    /** For a replica that knows only its checkpoint to have been applied. */
    public Recovered(AcceptorState state, List<Vote> votes, long checkpointIndex) {
        this(state, votes, checkpointIndex, -1);
    }
}
