package io.quorate.statemachine.raft.compat;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Ratis' thread that applies the entries of a group sleep while there are none. It is told of each, and looks ten times a second
 * all the same ({@code StateMachineUpdater.waitForCommit}, 3.3.0): a hundred idle groups come to a thousand wake-ups a second, and under
 * load these threads stand in line before those that have something to do.
 *
 * <p>Ratis has no setting for it, so the signal that the thread waits for is replaced in its private field. With a release that is built
 * otherwise the thread goes on as it was, and the log says so once.
 */
public final class UpdaterSignal {
    private static final Logger log = LoggerFactory.getLogger(UpdaterSignal.class);

    /** For what nobody foresaw; nothing is known to rest on it. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    private static volatile boolean unknown;

    private UpdaterSignal() {}

    /** Has the thread of this group wait for a {@link StickySignal}; a no-op if it does. Returns true if it does now. */
    public static boolean replace(RaftServer.Division division) {
        if (unknown) {
            return false;
        }
        try {
            Object state = field(division, "state").get(division);
            Object updater = ((Supplier<?>) field(state, "stateMachineUpdater").get(state)).get();
            Field signal = field(updater, "awaitForSignal");
            if (!(signal.get(updater) instanceof StickySignal)) {
                StickySignal sticky = new StickySignal(updater, LOOK);
                signal.set(updater, sticky);
                sticky.signal(); // the old one may have been signalled a moment ago
            }
            return true;
        } catch (ReflectiveOperationException | InaccessibleObjectException | ClassCastException e) {
            unknown = true;
            log.warn("Ratis is built otherwise than known: each group looks for entries ten times a second", e);
            return false;
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
