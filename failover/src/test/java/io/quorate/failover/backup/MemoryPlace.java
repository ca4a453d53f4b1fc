package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A store in memory that counts uploads, and lets a test act before one of its calls. */
final class MemoryPlace implements ArchiveStore {
    interface Interruption {
        void happen() throws IOException;
    }

    final NavigableMap<String, Bytes> objects = new TreeMap<>();
    long uploadedBytes;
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

    private void call() throws IOException {
        if (callsLeft >= 0 && callsLeft-- == 0) {
            interruption.happen();
        }
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        call();
        uploadedBytes += content.length();
        return objects.putIfAbsent(name, content) == null;
    }

    @Override
    public Bytes get(String name) throws IOException {
        call();
        return Optional.ofNullable(objects.get(name)).orElseThrow(() -> new NoSuchFileException(name));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        call();
        return List.copyOf(objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }

    @Override
    public void delete(String name) throws IOException {
        call();
        objects.remove(name);
    }
}
