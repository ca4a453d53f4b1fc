package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;

/** Drives {@link StoredAnswers} as a replica does. The test chooses where batches end. */
final class AnswerReplica implements AutoCloseable {
    static final LogRecord UNKEYED = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);

    private final StateStoreFactory factory;
    private final Path directory;
    private final long maxBytes;
    private StateStore store;
    private StoredAnswers answers;
    private StateBatch batch;
    private int level = VersionSupport.SAFE_DEFAULTS;
    private long lsn;
    private long nowMillis;

    AnswerReplica(StateStoreFactory factory, Path directory, long maxBytes) {
        this.factory = factory;
        this.directory = directory;
        this.maxBytes = maxBytes;
        open(Optional.empty());
    }

    static LogRecord keyed(String key, String command) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(command)).keyedBy(new IdempotencyKey(key));
    }

    private void open(Optional<Path> checkpoint) {
        store = factory.open(directory.resolve("live"), checkpoint);
        answers = new StoredAnswers(store, false, maxBytes, () -> level);
        begin();
    }

    private void begin() {
        batch = new StateBatch();
        answers.begin(batch);
    }

    StoredAnswers answers() {
        return answers;
    }

    StateStore store() {
        return store;
    }

    long lsn() {
        return lsn;
    }

    void setLevel(int featureLevel) {
        level = featureLevel;
    }

    /** @param result what the application returns if the record is applied */
    AppendOutcome append(LogRecord record, long atMillis, ApplyResult result) {
        nowMillis = atMillis;
        return answers.admit(record, atMillis).orElseGet(() -> {
            answers.applied(new LogEntry(new Lsn(++lsn), 1, atMillis, record), result);
            return new Committed(new Lsn(lsn), result);
        });
    }

    /** Applies all steps of an erasure, and returns their number. */
    int erase(long upToMillis) {
        int steps = 0;
        Optional<ResultErasure> step = Optional.of(ResultErasure.startingAt(upToMillis));
        for (; step.isPresent(); steps++) {
            step = answers.erase(ResultErasure.decode(step.get().encode()));
        }
        return steps;
    }

    void commit() {
        answers.drain();
        store.write(batch, new Position(new Lsn(lsn), 1, store.position().index() + 1, nowMillis));
        begin();
    }

    void restart() {
        commit();
        Path checkpoint = directory.resolve("checkpoint-" + store.position().index());
        store.checkpoint(checkpoint);
        store.close();
        open(Optional.of(checkpoint));
    }

    TreeMap<Bytes, Bytes> rows() {
        commit();
        TreeMap<Bytes, Bytes> rows = new TreeMap<>();
        store.view(Keyspace.SYSTEM).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            rows.put(key, value);
            return true;
        });
        return rows;
    }

    @Override
    public void close() {
        store.close();
    }
}
