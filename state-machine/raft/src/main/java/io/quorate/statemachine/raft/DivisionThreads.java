package io.quorate.statemachine.raft;

import java.util.function.Predicate;
import org.apache.ratis.util.Daemon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parent of the thread groups that Ratis gives its divisions.
 *
 * <p>Ratis closes a division without waiting for the threads of its last role, which may then fail on the closed log. Such a failure is
 * harmless. It must not reach the application's handler of uncaught exceptions, which might end the process.
 */
final class DivisionThreads extends ThreadGroup {
    private static final Logger log = LoggerFactory.getLogger(DivisionThreads.class);

    private volatile Predicate<ThreadGroup> isOpen;

    /** Creates the group. {@code isOpen} says whether a thread group belongs to a division that is not being closed. */
    DivisionThreads(String name, Predicate<ThreadGroup> isOpen) {
        super(name);
        this.isOpen = isOpen;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (thread instanceof Daemon && failure instanceof RuntimeException && !isOpen.test(thread.getThreadGroup())) {
            log.debug("{} failed after its division was closed", thread, failure);
        } else {
            super.uncaughtException(thread, failure);
        }
    }

    /** Lets go of the server after it has closed, because a thread that outlives it keeps this group reachable. */
    void release() {
        isOpen = group -> false;
    }
}
