package io.quorate.statemachine.rocksdb;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the free disk space among a node's stores that have left the default shape, so that they cannot fill the disk by compacting at
 * once. A closed store keeps its part until it is opened again or deleted. Thread-safe.
 */
final class ShapeRoom {
    private final Map<Path, Long> neededBytes = new HashMap<>();

    /** Returns {@link StoreShape#next} for the space that the other stores leave, and notes what that shape needs. */
    synchronized StoreShape next(
            Path store, StoreShape shape, StoreShape.Load load, long stateBytes, long bufferBytes, long freeBytes) {
        neededBytes.remove(store);
        if (othersBytes() > freeBytes / 2) {
            neededBytes.keySet().removeIf(Files::notExists);
        }
        StoreShape next = shape.next(load, stateBytes, bufferBytes, freeBytes - othersBytes());
        if (next.mergedTables() != StoreShape.DEFAULT_TABLES) {
            neededBytes.put(store, StoreShape.roomBytes(next.mergedTables(), stateBytes, bufferBytes));
        }
        return next;
    }

    private long othersBytes() {
        return neededBytes.values().stream().mapToLong(Long::longValue).sum();
    }
}
