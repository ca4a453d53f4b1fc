package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Ends an apply thread that has failed while its division was being closed. The closing thread waits until all committed entries are
 * applied. If Ratis then cannot write a configuration, as on a full disk, the apply thread applies nothing more, but spins until it has
 * reached that index ({@code StateMachineUpdater.run} and {@code stopAndJoin}). So the index is taken back.
 */
public final class FailedUpdater {
    private static final PrivateMember STATE = PrivateMember.field("State", "StateMachineUpdater", "state");
    private static final PrivateMember FAILED = PrivateMember.field("State", "StateMachineUpdater$State", "EXCEPTION");
    private static final PrivateMember STOP_INDEX =
            PrivateMember.field("AtomicReference", "StateMachineUpdater", "stopIndex");

    static final List<Requirement> REQUIRED = List.of(STATE, FAILED, STOP_INDEX);

    private FailedUpdater() {}

    /** Does nothing to any other division. Nothing tells of such a failure, so this is called repeatedly. */
    @SuppressWarnings("unchecked") // Reflection cannot check the type argument.
    public static void release(RaftServer.Division division) {
        if (!UpdaterSignal.hasUpdater(division)) {
            return;
        }
        Object updater = UpdaterSignal.updaterOf(division);
        if (STATE.get(updater) == FAILED.get(null)) {
            ((AtomicReference<Long>) STOP_INDEX.get(updater))
                    .updateAndGet(index -> index == null ? null : Long.valueOf(RaftLog.INVALID_LOG_INDEX));
        }
    }
}
