package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.own.OwnSnapshot;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;

/**
 * Snapshots of a store at chosen indices, for comparisons that may take long. They are read in slices and end with their store, so they
 * delay neither a close nor the installation of a checkpoint. Thread-safe.
 */
public final class StatePins {
    private static final int SLICE_BYTES = 256 << 10;
    private static final int ROW_BYTES = 64;

    private final List<Pin> pins = new ArrayList<>();
    private Optional<StateStore> store = Optional.empty();

    /** Stays true while the store is replaced. */
    private volatile boolean keepsOwnState;

    /** The lowest index for which a pin waits. */
    private volatile long wanted = Long.MAX_VALUE;

    /** One snapshot, from the request for it until it is closed. */
    public final class Pin implements AutoCloseable {
        private final long index;
        private volatile Optional<StateSnapshot> snapshot = Optional.empty();
        private volatile long sliceBytes = SLICE_BYTES;
        private volatile boolean closing;

        private Pin(long index) {
            this.index = index;
        }

        /** Each slice seeks in every level of the store and begins its read-ahead again, so large slices are faster. */
        public void useSlicesOf(long bytes) {
            sliceBytes = bytes;
        }

        /** Returns empty until the store has reached the index, and after the close. */
        public Optional<Position> position() {
            return snapshot.map(StateSnapshot::position);
        }

        public synchronized Optional<Bytes> get(Keyspace keyspace, Bytes key) {
            return view(keyspace).get(key);
        }

        /** Scans the application's keys, and calls {@code pause} without any lock after each slice, with the slice's bytes and 64 more for each row. */
        public void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor, LongConsumer pause) {
            if (snapshot.orElse(null)
                    instanceof OwnSnapshot own) { // Its digest may take long, and outlasts a close safely.
                own.view(Keyspace.USER).scan(from, to, visitor::test);
                return;
            }
            Optional<Bytes> next = Optional.of(from);
            while (next.isPresent()) {
                Slice slice = new Slice(this, visitor);
                synchronized (this) {
                    view(Keyspace.USER).scan(next.get(), to, slice::visit);
                }
                pause.accept(slice.bytes);
                next = slice.next;
            }
        }

        private StateView view(Keyspace keyspace) {
            return snapshot.filter(open -> !closing)
                    .orElseThrow(() -> StateReader.unavailable("its state was closed or replaced meanwhile"))
                    .uncachedView(keyspace);
        }

        @Override
        public void close() {
            closing = true; // This ends the slice that holds the lock.
            synchronized (StatePins.this) {
                pins.remove(this);
                updateWanted();
                synchronized (this) {
                    snapshot.ifPresent(StateSnapshot::close);
                    snapshot = Optional.empty();
                }
            }
        }
    }

    private static final class Slice {
        private final Pin pin;
        private final BiPredicate<Bytes, Bytes> visitor;
        private Optional<Bytes> next = Optional.empty();
        private long bytes;

        Slice(Pin pin, BiPredicate<Bytes, Bytes> visitor) {
            this.pin = pin;
            this.visitor = visitor;
        }

        boolean visit(Bytes key, Bytes value) {
            if (bytes >= pin.sliceBytes || pin.closing) {
                next = Optional.of(Bytes.wrap(key.toArray()));
                return false;
            }
            bytes += key.length() + value.length() + ROW_BYTES;
            return visitor.test(key, value);
        }
    }

    public synchronized void opened(StateStore open) {
        store = Optional.of(open);
        keepsOwnState = open instanceof OwnStateStore;
    }

    public boolean keepsOwnState() {
        return keepsOwnState;
    }

    /** Returns the open store, if it has an application's own state. */
    public synchronized Optional<OwnStateStore> ownState() {
        return store.filter(OwnStateStore.class::isInstance).map(OwnStateStore.class::cast);
    }

    /** Closes all pins. Must be called before the store is closed. */
    public synchronized void closing() {
        List.copyOf(pins).forEach(Pin::close);
        store = Optional.empty();
    }

    /** Pins the state after the first batch at or after an index, or the current state if the store is that far already. */
    public synchronized Pin at(long index) {
        Pin pin = new Pin(index);
        pins.add(pin);
        updateWanted();
        try {
            takeDue();
        } catch (RuntimeException e) {
            pin.close();
            throw e;
        }
        return pin;
    }

    /** Returns the index of the store's last write. */
    public synchronized long index() {
        return open().position().index();
    }

    private StateStore open() {
        return store.orElseThrow(() -> StateReader.unavailable("its state is closed"));
    }

    /** Returns true if the batch at this index must be the last one of its write to the store. */
    boolean isWanted(long index) {
        return index >= wanted;
    }

    void written(long index) {
        if (isWanted(index)) {
            takeDue();
        }
    }

    private synchronized void takeDue() {
        for (Pin pin : pins) {
            if (pin.snapshot.isEmpty() && pin.index <= index()) {
                pin.snapshot = OwnStateStore.tryToCompare(open());
            }
        }
        updateWanted();
    }

    private void updateWanted() {
        wanted = pins.stream()
                .filter(pin -> pin.snapshot.isEmpty())
                .mapToLong(pin -> pin.index)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
