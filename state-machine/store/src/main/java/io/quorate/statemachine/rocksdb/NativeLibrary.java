package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.io.TemporaryDirectory;
import java.io.IOException;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native code. Left alone, RocksDB unpacks 15 MB into the temporary directory at every start and removes them
 * at an orderly exit only: a process that is killed often would fill the disk. Here the file is removed as soon as it is loaded,
 * since the kernel keeps it for as long as it is mapped.
 */
public final class NativeLibrary {
    /** RocksDB's own variable: a directory to unpack into and to leave alone. */
    private static final String GIVEN_DIRECTORY = "ROCKSDB_SHAREDLIB_DIR";

    /** Guarded by the class. */
    private static boolean unpacked;

    private NativeLibrary() {}

    /**
     * Loads it once; a second call does nothing.
     *
     * @throws StateStoreException if it cannot be unpacked or loaded, or its version is not supported
     */
    public static synchronized void load() {
        try {
            if (!unpacked && System.getenv(GIVEN_DIRECTORY) == null) {
                unpackAndRemove();
            }
            RocksDB.loadLibrary();
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new StateStoreException(
                    "RocksDB's native library could not be loaded from " + System.getProperty("java.io.tmpdir")
                            + ": let -Djava.io.tmpdir name a directory with 16 MB of room that allows execution",
                    e);
        }
        RocksDbVersions.check();
    }

    private static void unpackAndRemove() throws IOException {
        try (TemporaryDirectory directory = TemporaryDirectory.create()) {
            NativeLibraryLoader.getInstance().loadLibrary(directory.path().toString());
        }
        unpacked = true;
    }
}
