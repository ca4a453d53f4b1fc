package io.quorate.tests.apply;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;

/** Each command schedules a timer whose id is the command, and whose routing key is its last letter. */
final class Reminders implements Application {
    @Override
    public String name() {
        return "reminders";
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        Bytes id = entry.payload();
        if (entry.record().timer().isEmpty()) {
            state.timers().schedule(id, 10, id, id.slice(id.length() - 1, 1));
        }
        return ApplyResult.OK;
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return query;
    }
}
