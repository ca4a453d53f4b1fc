package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A store in memory that counts what it is asked for, can be full or refuse deletions, and lets a test act before one of its calls. */
final class MemoryPlace implements ArchiveStore {
    interface Interruption {
        void happen() throws IOException;
    }

    final NavigableMap<String, Bytes> objects = new TreeMap<>();
    long uploadedBytes;
    long downloadedBytes;
    int calls;
    /** Even an empty object needs room. */
    long capacityBytes = Long.MAX_VALUE;

    boolean deletes = true;
    Interruption beforeEachCall = () -> {};
    Consumer<String> afterEachWrite = name -> {};

    private int callsLeft = -1;
    private Interruption interruption = () -> {};

    void beforeCall(int number, Interruption action) {
        callsLeft = number;
        interruption = action;
    }

    /** Cancels the interruption, and returns whether it has happened. */
    boolean wasInterrupted() {
        boolean happened = callsLeft < 0;
        callsLeft = -1;
        return happened;
    }

    long usedBytes() {
        return objects.values().stream()
                .mapToLong(content -> 1 + content.length())
                .sum();
    }

    void flipABit(String name) {
        byte[] content = objects.get(name).toArray();
        content[content.length / 2] ^= 1;
        objects.put(name, Bytes.wrap(content));
    }

    private void call() throws IOException {
        calls++;
        beforeEachCall.happen();
        if (callsLeft >= 0 && callsLeft-- == 0) {
            interruption.happen();
        }
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        call();
        if (capacityBytes < Long.MAX_VALUE
                && !objects.containsKey(name)
                && usedBytes() + content.length() >= capacityBytes) {
            throw new IOException("No space left on device");
        }
        uploadedBytes += content.length();
        boolean isNew = objects.putIfAbsent(name, Bytes.wrap(content.toArray())) == null;
        if (isNew) {
            afterEachWrite.accept(name);
        }
        return isNew;
    }

    @Override
    public Bytes get(String name) throws IOException {
        call();
        Bytes content = Optional.ofNullable(objects.get(name)).orElseThrow(() -> new NoSuchFileException(name));
        downloadedBytes += content.length();
        return content;
    }

    /** As in a directory or a bucket, a listing is not atomic: others may act between its two pages. */
    @Override
    public List<String> list(String prefix) throws IOException {
        call();
        List<String> all =
                List.copyOf(objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
        if (all.size() < 2) {
            return all;
        }
        String boundary = all.get(calls % all.size());
        List<String> names = new ArrayList<>(objects.subMap(prefix, boundary).keySet());
        beforeEachCall.happen();
        names.addAll(objects.subMap(boundary, prefix + Character.MAX_VALUE).keySet());
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        call();
        if (!deletes) {
            throw new IOException("AccessDenied");
        }
        objects.remove(name);
    }

    @Override
    public String toString() {
        return "/place";
    }
}
