package io.quorate.statemachine.kv;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.Timers;
import io.quorate.wal.log.LogEntry;
import java.time.Duration;

/**
 * Expires keys. A key's timer has the key as its id, and deletes it only if it still has the same version. A plain put therefore does not
 * have to look for a timer.
 */
final class KvExpiry {
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private KvExpiry() {}

    static Duration check(Duration ttl) {
        if (ttl.compareTo(SHORTEST) < 0 || ttl.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("the time to live " + ttl + " is not within 1 ms to 36,500 days");
        }
        return Duration.ofMillis(ttl.plus(SHORTEST).minusNanos(1).toMillis());
    }

    /** Schedules the expiry of a write that has a time to live, and otherwise cancels that of its key. */
    static void update(KvCommand.Write write, LogEntry entry, ApplyContext context) {
        Timers timers = context.timers();
        if (write instanceof KvCommand.Put put && put.ttl().isPresent()) {
            KvCommand expiry = KvCommand.transaction()
                    .ifVersionIs(put.key(), context.revisionOf(entry))
                    .delete(put.key())
                    .build();
            timers.schedule(put.key(), entry.timestampMillis() + put.ttl().get().toMillis(), expiry.encode());
        } else {
            timers.cancel(write.key());
        }
    }

    static boolean expires(KvCommand.Write write) {
        return write instanceof KvCommand.Put put && put.ttl().isPresent();
    }
}
