package io.quorate.tests.kit;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.Timers;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;
import java.util.function.Consumer;

/** A transaction that tells when it is used outside of the call it was given to. */
final class GuardedTransaction implements StateTransaction, Timers {
    private final StateTransaction transaction;
    private final Consumer<String> onMisuse;
    private final Thread owner = Thread.currentThread();
    private volatile boolean over;
    private boolean readWallClock;
    private Optional<RuntimeException> reported = Optional.empty();

    GuardedTransaction(StateTransaction transaction, Consumer<String> onMisuse) {
        this.transaction = transaction;
        this.onMisuse = onMisuse;
    }

    void end() {
        over = true;
    }

    boolean readWallClock() {
        return readWallClock;
    }

    /** Returns the first bug that the application has caught and reported. */
    Optional<RuntimeException> reported() {
        return reported;
    }

    private StateTransaction checked(String use) {
        if (over || Thread.currentThread() != owner) {
            String problem = over ? "after its call to apply was over" : "by thread " + Thread.currentThread();
            onMisuse.accept(use + " " + problem);
            throw new IllegalStateException("transaction used " + problem);
        }
        return transaction;
    }

    @Override
    public int applyVersion() {
        return checked("apply version").applyVersion();
    }

    @Override
    public int featureLevel() {
        return checked("feature level").featureLevel();
    }

    @Override
    public long revisionOf(LogEntry entry) {
        return checked("revision").revisionOf(entry);
    }

    /** Runs ahead of cluster time, as after an hour's outage before each entry. */
    @Override
    public long wallClockMillis(LogEntry entry) {
        readWallClock = true;
        return checked("wall clock").wallClockMillis(entry) + entry.lsn().value() * 3_600_000;
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return checked("owns").owns(routingKey);
    }

    @Override
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        return checked("owns").ownsAll(from, to);
    }

    @Override
    public long timelineOf(LogEntry entry) {
        return checked("timeline").timelineOf(entry);
    }

    @Override
    public void keepChanges() {
        checked("keepChanges").keepChanges();
    }

    @Override
    public void undoChanges() {
        checked("undoChanges").undoChanges();
    }

    @Override
    public void reportFailure(RuntimeException failure) {
        checked("reportFailure").reportFailure(failure);
        reported = reported.or(() -> Optional.of(failure));
    }

    @Override
    public void forgetKeyIfRefused() {
        checked("forgetKeyIfRefused").forgetKeyIfRefused();
    }

    @Override
    public void put(Bytes key, Bytes value) {
        checked("put").put(key, value);
    }

    @Override
    public void delete(Bytes key) {
        checked("delete").delete(key);
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return checked("get").get(key);
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        checked("scan").scan(from, to, visitor);
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        checked("scan").scanReverse(from, to, visitor);
    }

    @Override
    public void deleteRange(Bytes from, Optional<Bytes> to) {
        checked("delete").deleteRange(from, to);
    }

    @Override
    public Timers timers() {
        return this;
    }

    @Override
    public boolean isAvailable() {
        return checked("timers").timers().isAvailable();
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command) {
        checked("schedule").timers().schedule(id, dueMillis, command);
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey) {
        checked("schedule").timers().schedule(id, dueMillis, command, routingKey);
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey, Optional<TraceParent> trace) {
        checked("schedule").timers().schedule(id, dueMillis, command, routingKey, trace);
    }

    @Override
    public boolean cancel(Bytes id) {
        return checked("cancel").timers().cancel(id);
    }

    @Override
    public void repeatIfRefused(long dueMillis) {
        checked("repeatIfRefused").timers().repeatIfRefused(dueMillis);
    }
}
