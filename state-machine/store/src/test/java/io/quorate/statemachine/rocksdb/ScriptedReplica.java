package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.OwnedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Predicate;

/** The real apply path over a store, with an application that runs the code that a test gives for each entry. */
final class ScriptedReplica implements Application {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    private final StateStore store;
    private final ReplicaStateMachine machine;
    private final List<Command> commands = new ArrayList<>();
    private List<Bytes> hints = List.of();
    private int newest = -1;
    private boolean firstAttempt;

    /** What one entry does. */
    interface Command {
        ApplyResult apply(StateTransaction state);
    }

    ScriptedReplica(StateStore store) {
        this.store = store;
        this.machine = new ReplicaStateMachine(
                store,
                this,
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(new LogVersions(VersionSupport.OWNERSHIP, 1)),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    StateStore store() {
        return store;
    }

    ReplicaStateMachine machine() {
        return machine;
    }

    /** Returns false while an entry is applied again, because a later one has failed. */
    boolean isFirstAttempt() {
        return firstAttempt;
    }

    /** Applies the commands as one batch of the log. */
    void apply(Command... batch) {
        List<LogRecord> records = new ArrayList<>();
        for (Command command : batch) {
            records.add(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(Integer.toString(commands.size()))));
            commands.add(command);
        }
        apply(records);
    }

    private void apply(List<LogRecord> records) {
        machine.apply(1, machine.position().index() + 1, new EntryBatch(CLUSTER, Generation.FIRST, 1, records));
    }

    /** Commits the entry that drops the keys of other shards. */
    void trimTo(OwnedKeys.Rule rule) {
        KeysCommand command = new KeysCommand(KeysCommand.Operation.ASSIGN, Optional.of(rule));
        apply(List.of(LogRecord.sessionless(EntryKind.KEYS, command.encode())));
        machine.commit();
    }

    /** Sets the keys that every later command names for the prefetch. */
    void hint(List<Bytes> keys) {
        hints = keys;
    }

    @Override
    public List<Bytes> keysToRead(Bytes command) {
        return hints;
    }

    @Override
    public OptionalInt trimsSinceVersion() {
        return OptionalInt.of(1);
    }

    @Override
    public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction transaction) {
        States.all(transaction).keySet().stream().filter(keeps.negate()).forEach(transaction::delete);
        return Optional.empty();
    }

    void commit(Command... batch) {
        apply(batch);
        machine.commit();
    }

    @Override
    public String name() {
        return "scripted";
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        int number = Integer.parseInt(entry.payload().utf8());
        firstAttempt = number > newest;
        newest = Math.max(newest, number);
        return commands.get(number).apply(transaction);
    }

    @Override
    public Bytes query(Bytes query, StateView view) {
        return view.get(query).orElse(Bytes.EMPTY);
    }
}
