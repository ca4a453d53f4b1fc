package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ForwardingApplication;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Records each entry with its outcome. An entry at which the application throws counts as refused, so that later ones are read too. */
record RecordingApplication(Application application, SalvageLines lines, Set<Lsn> failed, boolean ownState)
        implements ForwardingApplication {

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        if (failed.contains(entry.lsn())) {
            return Optional.empty();
        }
        try {
            return application.trim(entry, keeps, from, transaction);
        } catch (StateStoreException e) {
            throw e;
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            if (ownState) {
                failed.add(entry.lsn());
                throw e;
            }
            return Optional.empty(); // What it has deleted so far belongs to other shards.
        }
    }

    /** A step that fails has no effect, so the salvaged state's migration is unfinished. */
    @Override
    public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
        if (failed.contains(entry.lsn())) {
            return Optional.of(from);
        }
        BatchTransaction writes = (BatchTransaction) transaction;
        writes.savepoint();
        try {
            return application.migrate(entry, from, transaction);
        } catch (StateStoreException e) {
            throw e;
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            if (ownState) {
                failed.add(entry.lsn());
                throw e;
            }
            writes.rollback();
            return Optional.of(from);
        }
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        if (failed.contains(entry.lsn())) {
            lines.entry(entry, "failed");
            return ApplyResult.refusal("the application failed at this entry");
        }
        ApplyResult result;
        boolean tookEffect;
        try {
            result = application.apply(entry, state);
            tookEffect = !result.refused() && application.tookEffect(result);
        } catch (StateStoreException e) {
            throw e; // The entry is not at fault, and a state without it would be wrong.
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            if (ownState) {
                failed.add(entry.lsn());
                throw e;
            }
            lines.entry(entry, "failed");
            return ApplyResult.refusal(e.toString());
        }
        lines.entry(entry, tookEffect ? "applied" : "refused");
        return result;
    }

    @Override
    public Bytes query(Bytes query, StateView state) {
        return application.query(query, state);
    }
}
