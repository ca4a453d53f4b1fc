package io.quorate.statemachine.raft;

import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/**
 * Stands in for a state machine that could not be created while the server starts, and fails that start before its log is opened. If the
 * registry itself threw, Ratis would treat the server as never started, and its close would leave running threads that keep the JVM alive.
 */
final class FailedMachine extends BaseStateMachine {
    private final Throwable cause;

    FailedMachine(Throwable cause) {
        this.cause = cause;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) {
        throw new CompletionException(cause);
    }
}
