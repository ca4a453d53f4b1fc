package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.store.apply.RequestFailures;
import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.ship.OwnedKeys;
import java.util.Optional;

/** Calls {@link Application#validate}, checks the keys that the application names, and turns whatever it throws into a rejection. Thread-safe. */
final class CommandCheck {
    private final Application application;
    private final RequestFailures failures;

    private CommandCheck(ShardId shard, Application application) {
        this.application = application;
        this.failures = new RequestFailures(shard, "check of commands");
    }

    /** Returns empty if the application has no check, so that its appends skip this step. */
    static Optional<CommandCheck> of(ShardId shard, Application application) {
        boolean checks = NamedKeys.overrides(application, "validate", Bytes.class, int.class)
                || NamedKeys.areNamedBy(application);
        return checks ? Optional.of(new CommandCheck(shard, application)) : Optional.empty();
    }

    Optional<String> failing(long nowNanos) {
        return failures.failing(nowNanos);
    }

    /** Gives a command the form in which it is logged, and checks it. Passes the records of sessions unchecked, and checks only the keys of a timer's. */
    Optional<Rejected> objection(PendingAppend append, LogVersions versions, OwnedKeys owned) {
        LogRecord record = append.record();
        if (record.kind() != EntryKind.USER) {
            return Optional.empty();
        }
        if (record.timer().isPresent()) {
            return NamedKeys.objectionToTimer(application, owned, record);
        }
        try {
            append.logAs(Inspectable.recordToLog(application, record, versions));
            Bytes command = append.record().payload();
            application.validate(command, versions.applyVersion());
            Optional<Rejected> objection = NamedKeys.objectionToCommand(application, owned, command);
            failures.succeeded();
            return objection;
        } catch (Exception | Error failure) { // A command that breaks the check might halt every replica in apply.
            return Optional.of(failures.ofCheck(failure));
        }
    }
}
