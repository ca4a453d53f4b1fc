package io.quorate.failover.arbiter;

import java.util.List;
import java.util.concurrent.Executor;

/** The periodic work of one replica under one guard. */
interface GuardDuty extends AutoCloseable {
    /** Starts the work that is due, without blocking. One thread at a time calls this. */
    void tick(Executor workers);

    /** Returns what stands in the way of an automatic promotion. Any thread may call this. */
    List<String> problems();

    @Override
    void close();
}
