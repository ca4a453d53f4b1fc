package io.quorate.statemachine.shard.address;

import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.topology.PeerId;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files whose content a node can learn again from any other node. */
public final class SharedFiles {
    private static final Logger log = LoggerFactory.getLogger(SharedFiles.class);

    private SharedFiles() {}

    /** Renames those that are damaged, so that the node starts without them. */
    public static void dropDamaged(Path directory, PeerId self) throws IOException {
        try {
            AddressTable.read(directory.resolve(AddressExchange.FILE), self);
        } catch (DataDirectoryException e) {
            drop(directory.resolve(AddressExchange.FILE), e);
        }
        try {
            new FactStore(directory).load();
        } catch (DataDirectoryException e) {
            drop(directory.resolve(FactStore.FILE), e);
        }
    }

    private static void drop(Path file, DataDirectoryException damage) throws IOException {
        if (!DiskErrors.isPermanentDamage(damage)) {
            throw damage;
        }
        log.warn(
                "{} is damaged, and will be learned again from the other nodes: {}",
                file,
                damage.getCause().getMessage());
        DurableFiles.move(file, file.resolveSibling(file.getFileName() + ".damaged"));
    }
}
