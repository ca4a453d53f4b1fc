package io.quorate.statemachine.raft.compat;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Lets Ratis' thread that applies the entries of a group sleep while there are none. It is told of each, and looks ten times a second
 * all the same ({@code StateMachineUpdater.waitForCommit}, 3.3.1): a hundred idle groups come to a thousand wake-ups a second, and under
 * load these threads stand in line before those that have something to do.
 *
 * <p>Ratis has no setting for it, so the signal that the thread waits for is replaced in its private field.
 */
public final class UpdaterSignal {
    private static final PrivateMember STATE = PrivateMember.field("ServerState", "RaftServerImpl", "state");
    private static final PrivateMember UPDATER =
            PrivateMember.field("MemoizedSupplier", "ServerState", "stateMachineUpdater");
    private static final PrivateMember SIGNAL =
            PrivateMember.field("AwaitForSignal", "StateMachineUpdater", "awaitForSignal");

    static final List<Requirement> REQUIRED = List.of(STATE, UPDATER, SIGNAL);

    /** For what nobody foresaw; nothing is known to rest on it. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    private UpdaterSignal() {}

    /** Returns false for a division that has not been started so far, and whose updater must not be asked for. */
    static boolean hasUpdater(RaftServer.Division division) {
        return ((MemoizedSupplier<?>) UPDATER.get(STATE.get(division))).isInitialized();
    }

    static Object updaterOf(RaftServer.Division division) {
        return ((Supplier<?>) UPDATER.get(STATE.get(division))).get();
    }

    /** Has the thread of this group wait for a {@link StickySignal}; a no-op if it does. */
    public static void replace(RaftServer.Division division) {
        Object updater = updaterOf(division);
        if (!(SIGNAL.get(updater) instanceof StickySignal)) {
            StickySignal sticky = new StickySignal(updater, LOOK);
            SIGNAL.set(updater, sticky);
            sticky.signal(); // the old one may have been signalled a moment ago
        }
    }
}
