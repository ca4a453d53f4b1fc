package io.quorate.wal.archive;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;

/**
 * A store that can move an object of records without holding it in one array. In a small heap, G1 allocates an array of some MiB
 * outside the young generation, and a stream of those keeps its concurrent cycles running. The static methods work with any store.
 */
public interface SlicedStore extends ArchiveStore {
    /** As {@link #putIfAbsent}, for the concatenation of the slices. */
    boolean putSlices(String name, List<Bytes> slices) throws IOException;

    /** As {@link #get}, in slices that each begin with a record if the object is intact. */
    List<Bytes> getSlices(String name) throws IOException;

    /** Calls {@link #putSlices} if the store has it, and otherwise joins the slices. */
    static boolean put(ArchiveStore store, String name, List<Bytes> slices) throws IOException {
        return store instanceof SlicedStore sliced
                ? sliced.putSlices(name, slices)
                : store.putIfAbsent(name, join(slices));
    }

    /** Returns the concatenation, and copies nothing if there is one slice. */
    static Bytes join(List<Bytes> slices) {
        if (slices.size() == 1) {
            return slices.get(0);
        }
        Encoder whole = new Encoder(slices.stream().mapToInt(Bytes::length).sum());
        slices.forEach(whole::raw);
        return whole.view();
    }

    /** Calls {@link #getSlices} if the store has it, and otherwise returns one slice. */
    static List<Bytes> get(ArchiveStore store, String name) throws IOException {
        return store instanceof SlicedStore sliced ? sliced.getSlices(name) : List.of(store.get(name));
    }
}
