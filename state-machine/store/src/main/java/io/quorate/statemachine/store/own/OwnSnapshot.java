package io.quorate.statemachine.store.own;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.ExternalState;
import io.quorate.wal.files.FileList;
import io.quorate.wal.files.FileRows;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A snapshot of Quorate's rows, in which other rows stand for the application's own state.
 *
 * @param user visits those rows in order
 * @param release runs at the close
 */
public record OwnSnapshot(
        Position position, Function<Keyspace, StateView> rows, Consumer<StateView.Visitor> user, Runnable release)
        implements StateSnapshot {
    /** Presents a tree of files in the form that {@link ExternalState#adoptCopy} reads. */
    public static StateSnapshot ofFiles(
            Position position, Function<Keyspace, StateView> rows, Path tree, FileList files, Runnable release) {
        StateBatch added = new StateBatch();
        added.put(Keyspace.SYSTEM, ExternalState.FILES_KEY, files.encode());
        Consumer<StateView.Visitor> content = visitor -> {
            try {
                FileRows.read(
                        files,
                        file -> tree.resolve(files.items().get(file).path()),
                        (file, offset, bytes) -> visitor.visit(FileRows.key(file, offset), bytes));
            } catch (IOException e) {
                throw new StateStoreException(e.getMessage(), e);
            }
        };
        return new OwnSnapshot(
                position, keyspace -> new BatchTransaction(rows.apply(keyspace), added, keyspace), content, release);
    }

    /** A view of rows that can only be visited from the first one on. */
    public record Sequential(Consumer<StateView.Visitor> rows) implements StateView {
        @Override
        public Optional<Bytes> get(Bytes key) {
            List<Bytes> found = new ArrayList<>();
            rows.accept((other, value) -> !(other.equals(key) && found.add(value)));
            return found.stream().findAny();
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, StateView.Visitor visitor) {
            rows.accept((key, value) -> key.compareTo(from) < 0
                    || (to.isEmpty() || key.compareTo(to.get()) < 0) && visitor.visit(key, value));
        }
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return keyspace == Keyspace.USER ? new Sequential(user) : rows.apply(keyspace);
    }

    @Override
    public void close() {
        release.run();
    }
}
