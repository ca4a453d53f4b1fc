package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.SlicedStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Shows another thread whether a place hangs, and tells a failure of the place from one of the cluster. Thread-safe. */
final class WatchedStore implements SlicedStore {
    /** Opens a place, which may hang as well. */
    interface Opening {
        ArchiveStore open() throws IOException;
    }

    private interface Call<T> {
        T on(ArchiveStore store) throws IOException;
    }

    private final String name;
    private final Opening opening;
    private final Map<Thread, Long> waitingSinceNanos = new ConcurrentHashMap<>();
    private final Set<IOException> failures =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile Optional<ArchiveStore> opened = Optional.empty();

    WatchedStore(String name, Opening opening) {
        this.name = name;
        this.opening = opening;
    }

    /** Makes the next call open the place again, and so check that the node still allows it. */
    void reopen() {
        opened = Optional.empty();
    }

    ArchiveStore store() throws IOException {
        return watch(store -> store);
    }

    /** Returns for how long the oldest unanswered call has waited. */
    Duration longestWait() {
        long nowNanos = System.nanoTime();
        return Duration.ofNanos(waitingSinceNanos.values().stream()
                .mapToLong(since -> nowNanos - since)
                .max()
                .orElse(0));
    }

    /** Returns whether a failed call to the place is among the causes of a failure. */
    boolean hasCaused(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(failures::contains);
    }

    private <T> T watch(Call<T> call) throws IOException {
        waitingSinceNanos.put(Thread.currentThread(), System.nanoTime());
        try {
            Optional<ArchiveStore> store = opened;
            if (store.isEmpty()) {
                store = Optional.of(opening.open());
                opened = store;
            }
            return call.on(store.get());
        } catch (IOException e) {
            failures.add(e);
            throw e;
        } finally {
            waitingSinceNanos.remove(Thread.currentThread());
        }
    }

    @Override
    public boolean putIfAbsent(String object, Bytes content) throws IOException {
        return watch(store -> store.putIfAbsent(object, content));
    }

    @Override
    public Bytes get(String object) throws IOException {
        return watch(store -> store.get(object));
    }

    @Override
    public boolean putSlices(String object, List<Bytes> slices) throws IOException {
        return watch(store -> SlicedStore.put(store, object, slices));
    }

    @Override
    public List<Bytes> getSlices(String object) throws IOException {
        return watch(store -> SlicedStore.get(store, object));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return watch(store -> store.list(prefix));
    }

    @Override
    public void delete(String object) throws IOException {
        watch(store -> {
            store.delete(object);
            return object;
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
