package io.quorate.statemachine.client.concurrent;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Threads that keep no process alive, and can be told apart in a stack dump. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Names them by a prefix and their number. */
    public static ThreadFactory named(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return task -> unstarted(prefix + "-" + number.incrementAndGet(), task);
    }

    /** Creates one thread with exactly this name. The caller starts it. */
    public static Thread unstarted(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
