package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;

/** The timers of a transaction that belongs to no shard. */
enum UnavailableTimers implements Timers {
    INSTANCE;

    @Override
    public boolean isAvailable() {
        return false;
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command) {
        throw new UnsupportedOperationException("this transaction belongs to no shard, so it has no timers");
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey) {
        schedule(id, dueMillis, command);
    }

    @Override
    public boolean cancel(Bytes id) {
        return false;
    }
}
