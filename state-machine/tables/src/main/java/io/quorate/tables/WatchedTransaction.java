package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.Timers;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The transaction of one call of a handler, which notes what the store throws. A failure of the store happens on one replica only, so it must
 * halt that replica whatever its class is, and even if the handler has wrapped or swallowed it.
 */
final class WatchedTransaction implements StateTransaction, Timers {
    private final StateTransaction store;
    private Optional<RuntimeException> ofStore = Optional.empty();
    private Optional<RuntimeException> ofVisitor = Optional.empty();

    WatchedTransaction(StateTransaction store) {
        this.store = store;
    }

    /** @throws MustHaltException if the store has thrown */
    void checkStore() {
        if (ofStore.isPresent()) {
            throw new MustHaltException("the store has failed: " + ofStore.get(), ofStore.get());
        }
    }

    private <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            throw noted(e);
        }
    }

    private void run(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            throw noted(e);
        }
    }

    private RuntimeException noted(RuntimeException failure) {
        if (ofStore.isEmpty() && !ofVisitor.equals(Optional.of(failure))) {
            ofStore = Optional.of(failure);
        }
        return failure;
    }

    /** A visitor is the handler's code, whose exceptions only pass through the store. */
    private Visitor watched(Visitor visitor) {
        return (key, value) -> {
            try {
                return visitor.visit(key, value);
            } catch (RuntimeException e) {
                ofVisitor = Optional.of(e);
                throw e;
            }
        };
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return call(() -> store.get(key));
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        run(() -> store.scan(from, to, watched(visitor)));
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        run(() -> store.scanReverse(from, to, watched(visitor)));
    }

    @Override
    public void put(Bytes key, Bytes value) {
        run(() -> store.put(key, value));
    }

    @Override
    public void delete(Bytes key) {
        run(() -> store.delete(key));
    }

    @Override
    public void deleteRange(Bytes from, Optional<Bytes> to) {
        run(() -> store.deleteRange(from, to));
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return call(() -> store.owns(routingKey));
    }

    @Override
    public boolean ownsEveryKey() {
        return store.ownsEveryKey();
    }

    @Override
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        return call(() -> store.ownsAll(from, to));
    }

    @Override
    public int applyVersion() {
        return call(() -> store.applyVersion());
    }

    @Override
    public int featureLevel() {
        return call(() -> store.featureLevel());
    }

    @Override
    public long revisionOf(LogEntry entry) {
        return call(() -> store.revisionOf(entry));
    }

    @Override
    public long timelineOf(LogEntry entry) {
        return call(() -> store.timelineOf(entry));
    }

    @Override
    public long wallClockMillis(LogEntry entry) {
        return call(() -> store.wallClockMillis(entry));
    }

    @Override
    public void forgetKeyIfRefused() {
        run(() -> store.forgetKeyIfRefused());
    }

    @Override
    public Timers timers() {
        return this;
    }

    @Override
    public boolean isAvailable() {
        return call(() -> store.timers().isAvailable());
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command) {
        run(() -> store.timers().schedule(id, dueMillis, command));
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey) {
        run(() -> store.timers().schedule(id, dueMillis, command, routingKey));
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey, Optional<TraceParent> trace) {
        run(() -> store.timers().schedule(id, dueMillis, command, routingKey, trace));
    }

    @Override
    public boolean cancel(Bytes id) {
        return call(() -> store.timers().cancel(id));
    }

    @Override
    public void repeatIfRefused(long dueMillis) {
        run(() -> store.timers().repeatIfRefused(dueMillis));
    }
}
