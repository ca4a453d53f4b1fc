package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The state of a witness: a position, and no data. A checkpoint is one file, {@code WITNESS}, with an encoded {@link Position}.
 *
 * <p>Invariant: it makes checkpoints only at entries that all voters with data hold durably. As anywhere the log goes only behind a checkpoint,
 * so it keeps whatever one of them lacks.
 */
public final class WitnessStore implements StateStore, StateView {
    public static final String NO_DATA = "this replica is a witness, and holds no data";

    public static final String FILE = "WITNESS";

    /** Of one replica, for as long as its group is open. */
    public static final class Factory implements StateStoreFactory {
        private final AtomicReference<Position> held = new AtomicReference<>(Position.START);

        /** The next checkpoint may be at an entry that was applied, since all voters with data hold it. */
        void heldByVoters(long term, long index) {
            advance(at(term, index));
        }

        private void advance(Position next) {
            held.updateAndGet(known -> next.index() > known.index() ? next : known);
        }

        @Override
        public StateStore open(Path live, Optional<Path> checkpoint) {
            Position opened = checkpoint.map(WitnessStore::read).orElse(Position.START);
            advance(opened);
            return new WitnessStore(held::get, opened);
        }

        @Override
        public void verify(Path checkpoint, LongConsumer bytesRead) {
            if (Files.notExists(checkpoint.resolve(FILE))) {
                String what = checkpoint.resolve(FILE) + " is missing";
                throw new StateStoreException(what, new CorruptFormatException(what));
            }
            read(checkpoint);
        }
    }

    private final Supplier<Position> held;
    private volatile Position position;

    private WitnessStore(Supplier<Position> held, Position opened) {
        this.held = held;
        this.position = opened;
    }

    private static Position read(Path checkpoint) {
        Path file = checkpoint.resolve(FILE);
        try {
            return Position.decode(Bytes.wrap(Files.readAllBytes(file)));
        } catch (IOException | CorruptFormatException e) {
            throw new StateStoreException(
                    file + " is no intact checkpoint of a witness; remove this peer and add it again: " + e, e);
        }
    }

    /** Returns what the checkpoint of a witness at an entry holds. */
    public static Position at(long term, long index) {
        return new Position(Lsn.ZERO, term, index, 0);
    }

    @Override
    public Position checkpoint(Path directory) {
        Position next = held.get();
        try {
            DurableFiles.createDirectories(directory);
            DurableFiles.writeAtomically(directory.resolve(FILE), next.encode().buffer());
        } catch (IOException e) {
            throw new StateStoreException("cannot write the checkpoint of a witness to " + directory, e);
        }
        return next;
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public void write(StateBatch batch, Position next) {
        position = next;
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return this;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.empty();
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        // there are no keys
    }

    @Override
    public StateSnapshot snapshot() {
        throw StateReader.unavailable(NO_DATA);
    }

    @Override
    public long diskBytes() {
        return 0;
    }

    @Override
    public void close() {
        // nothing is open
    }
}
