package io.quorate.tests.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.TableApplication;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** The state of a table application in a map, which a test can copy in order to take the shard back in time. */
final class ForkableShard implements StateTransaction {
    final TableApplication application;
    final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
    /** What the test has noted in this history. */
    final List<String> notes = new ArrayList<>();

    /** The commands and their times, if a test wants to replay them. */
    Optional<List<Map.Entry<Bytes, Long>>> commands = Optional.empty();

    UUID log = OneLogNetwork.LOG;
    int level = VersionSupport.SERVICES;
    int applyVersion = 1;
    Predicate<Bytes> keys = key -> true;
    private final List<Runnable> undo = new ArrayList<>();
    private int kept;
    private long lsn;
    private long timeline;
    private long numbering;
    private long epoch = 1;

    ForkableShard(TableApplication application) {
        this.application = application;
    }

    /** Returns what a disk image has. */
    ForkableShard image() {
        ForkableShard copy = new ForkableShard(application);
        copy.rows.putAll(rows);
        copy.notes.addAll(notes);
        copy.log = log;
        copy.level = level;
        copy.applyVersion = applyVersion;
        copy.keys = keys;
        copy.lsn = lsn;
        copy.timeline = timeline;
        copy.numbering = numbering;
        copy.epoch = epoch;
        return copy;
    }

    /** Begins the next leader's epoch. After a start on an image, that repeats an epoch of the other history. */
    void elect() {
        epoch++;
    }

    /** Returns the state of a leader that is cut off from its followers. This state continues under the leader that they elect. */
    ForkableShard cutOff() {
        ForkableShard leader = image();
        elect();
        return leader;
    }

    /** Returns a copy that continues in a new timeline, as a restore or a promotion does. */
    ForkableShard restored(long nowMillis) {
        ForkableShard copy = image();
        copy.timeline = nowMillis;
        copy.numbering = nowMillis << 20;
        return copy;
    }

    Lsn lsn() {
        return new Lsn(lsn);
    }

    private LogEntry next(Bytes command, long nowMillis) {
        undo.clear();
        kept = 0;
        return new LogEntry(
                new Lsn(++lsn), timeline + epoch, nowMillis, LogRecord.sessionless(EntryKind.USER, command));
    }

    AppendOutcome.Committed append(Bytes command, long nowMillis) {
        commands.ifPresent(all -> all.add(Map.entry(command, nowMillis)));
        ApplyResult result = application.apply(next(command, nowMillis), this);
        if (result.refused()) {
            kept = 0;
            undoChanges();
        }
        return new AppendOutcome.Committed(lsn(), result);
    }

    /** Deletes what belongs to other shards. */
    void trim(long nowMillis) {
        Optional<Bytes> from = Optional.of(Bytes.EMPTY);
        while (from.isPresent()) {
            from = application.trim(next(Bytes.EMPTY, nowMillis), keys, from.get(), this);
        }
    }

    void skip(Bytes command, long nowMillis) {
        application.skipped(next(command, nowMillis), this);
    }

    Bytes query(Bytes query) {
        application.useRenumbering(() -> numbering);
        return application.query(query, this);
    }

    MessageLedger ledger() {
        return MessageLedger.decode(query(MessageLedger.query()));
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(rows.get(key));
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        Map.Entry<Bytes, Bytes> row = rows.ceilingEntry(from);
        while (row != null
                && (to.isEmpty() || row.getKey().compareTo(to.get()) < 0)
                && visitor.visit(row.getKey(), row.getValue())) {
            row = rows.higherEntry(row.getKey());
        }
    }

    @Override
    public void put(Bytes key, Bytes value) {
        changed(key, rows.put(key, value));
    }

    @Override
    public void delete(Bytes key) {
        changed(key, rows.remove(key));
    }

    private void changed(Bytes key, Bytes old) {
        undo.add(() -> rows.compute(key, (any, now) -> old));
    }

    @Override
    public void keepChanges() {
        kept = undo.size();
    }

    @Override
    public void undoChanges() {
        while (undo.size() > kept) {
            undo.remove(undo.size() - 1).run();
        }
    }

    @Override
    public int applyVersion() {
        return applyVersion;
    }

    @Override
    public int featureLevel() {
        return level;
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return keys.test(routingKey);
    }

    @Override
    public long revisionOf(LogEntry entry) {
        return numbering + entry.lsn().value();
    }

    @Override
    public long timelineOf(LogEntry entry) {
        return timeline;
    }
}
