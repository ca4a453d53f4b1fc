package io.quorate.statemachine.rocksdb;

import io.quorate.wal.resource.HeapShares;
import java.util.Optional;

/** Opens the stores of a whole node. It is separate from {@link RocksDbStateStoreFactory}, whose constructors are stable. */
public final class NodeStores {
    private NodeStores() {}

    /** @param directIo empty to let only the checks for damage bypass the page cache */
    public static RocksDbStateStoreFactory open(
            RocksDbMemory memory, Optional<Boolean> directIo, RowCaching caching, HeapShares heap) {
        return new RocksDbStateStoreFactory(memory, directIo, caching, heap);
    }
}
