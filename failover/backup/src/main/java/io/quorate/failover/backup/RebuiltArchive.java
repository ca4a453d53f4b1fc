package io.quorate.failover.backup;

import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Presents a layered state as an archive, which is what a restore loads. It keeps only the archive's manifest, and rebuilds each object
 * from the layers when it is read. An object is one part, so that nothing is copied together. That is fast if each thread reads the objects in order. Thread-safe.
 */
final class RebuiltArchive implements ArchiveStore {
    private static final String STATE_OBJECTS = "state/";

    private final ArchiveStore place;
    private final LayeredState state;
    private final Map<String, Bytes> manifests = new ConcurrentHashMap<>();
    private final Map<String, Integer> objectNumbers = new ConcurrentHashMap<>();
    private final ThreadLocal<Cursor> cursors = new ThreadLocal<>();

    private RebuiltArchive(ArchiveStore place, LayeredState state) {
        this.place = place;
        this.state = state;
    }

    /** Reads and checks the whole state, and shows each part to a visitor. */
    static Archive of(
            ArchiveStore place,
            LayeredState state,
            ShardDescriptor shard,
            Consumer<ShippedState> visitor,
            LongConsumer progress)
            throws IOException {
        RebuiltArchive store = new RebuiltArchive(place, state);
        Archive archive = Archive.open(store, shard.shard(), ShardBackup.applicationOf(shard));
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.STATE, "rebuilt");
        Cursor cursor = store.new Cursor();
        long sizeBytes = 0;
        while (cursor.copy.isEmpty()) {
            Bytes object = cursor.next(visitor);
            piece.put(object);
            sizeBytes += object.length();
            progress.accept(sizeBytes);
        }
        piece.finish(StateDownload.contentOf(cursor.copy.get()));
        return archive;
    }

    private final class Cursor {
        private final LayerReader parts;
        private int number;
        /** Comes with the last object. */
        private Optional<ShippedState.Copy> copy = Optional.empty();

        Cursor() throws IOException {
            parts = new LayerReader(place, state);
        }

        Bytes next(Consumer<ShippedState> visitor) throws IOException {
            ShippedState part = parts.next();
            visitor.accept(part);
            copy = part.last() ? Optional.of(part.copy()) : Optional.empty();
            number++;
            return part.toRecord(Compression.NONE).encoded();
        }
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) {
        return name.startsWith(STATE_OBJECTS)
                ? objectNumbers.putIfAbsent(name, objectNumbers.size()) == null
                : manifests.putIfAbsent(name, content) == null;
    }

    @Override
    public Bytes get(String name) throws IOException {
        if (!objectNumbers.containsKey(name)) {
            return Optional.ofNullable(manifests.get(name)).orElseThrow(() -> new NoSuchFileException(name));
        }
        int wanted = objectNumbers.get(name);
        Cursor cursor = cursors.get();
        cursors.remove(); // A cursor that fails is not used again.
        if (cursor == null || cursor.number > wanted) {
            cursor = new Cursor();
        }
        Bytes object = cursor.next(part -> {});
        while (cursor.number <= wanted) {
            object = cursor.next(part -> {});
        }
        if (cursor.copy.isEmpty()) {
            cursors.set(cursor);
        }
        return object;
    }

    @Override
    public List<String> list(String prefix) {
        return Stream.concat(manifests.keySet().stream(), objectNumbers.keySet().stream())
                .filter(name -> name.startsWith(prefix))
                .sorted()
                .toList();
    }

    @Override
    public void delete(String name) {
        manifests.remove(name);
    }
}
