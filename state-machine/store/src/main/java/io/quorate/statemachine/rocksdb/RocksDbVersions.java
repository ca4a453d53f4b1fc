package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStoreException;
import java.lang.reflect.Constructor;
import java.util.Optional;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;

/**
 * The versions of {@code rocksdbjni} that an embedding program may bring. Nodes send each other their tables, so each of these versions must
 * open what the others write.
 */
final class RocksDbVersions {
    /** The newest format that every supported version reads. Later versions default to a newer one. */
    static final int TABLE_FORMAT = 6;

    private static final int OLDEST_MAJOR = 8;
    private static final int OLDEST_MINOR = 8;
    private static final int NEWEST_MAJOR = 11;

    private RocksDbVersions() {}

    /**
     * Checks the library once it is loaded, before any store is opened.
     *
     * @throws StateStoreException if its version is not supported
     */
    static void check() {
        try {
            RocksDB.Version found = RocksDB.rocksdbVersion();
            check(found.getMajor(), found.getMinor(), found.getPatch());
        } catch (NoSuchMethodError e) {
            throw unsupported("of a version before 7");
        }
    }

    static void check(int major, int minor, int patch) {
        if (major < OLDEST_MAJOR || (major == OLDEST_MAJOR && minor < OLDEST_MINOR) || major > NEWEST_MAJOR) {
            throw unsupported(major + "." + minor + "." + patch);
        }
    }

    private static StateStoreException unsupported(String version) {
        return new StateStoreException("the class path has rocksdbjni " + version + " ("
                + RocksDB.class.getResource("RocksDB.class") + "), but Quorate works with " + OLDEST_MAJOR + "."
                + OLDEST_MINOR + " to " + NEWEST_MAJOR
                + ".x and ships with 11.14.0; pin org.rocksdb:rocksdbjni to one of these");
    }

    /**
     * Returns a change of the options for new tables, if this version can make it on an open database. Java has no setter for these, and
     * versions before 9.8 refuse them.
     *
     * @param options in RocksDB's text form
     */
    static Optional<MutableColumnFamilyOptions> changeOfTables(String options) {
        RocksDB.Version version = RocksDB.rocksdbVersion();
        if (version.getMajor() < 9 || version.getMajor() == 9 && version.getMinor() < 8) {
            return Optional.empty();
        }
        try {
            Constructor<MutableColumnFamilyOptions> fromText =
                    MutableColumnFamilyOptions.class.getDeclaredConstructor(String[].class, String[].class);
            fromText.setAccessible(true);
            return Optional.of(
                    fromText.newInstance(new String[] {"block_based_table_factory"}, new String[] {options}));
        } catch (ReflectiveOperationException | RuntimeException notInThisVersion) {
            return Optional.empty();
        }
    }

    /**
     * Returns a change of the size at which an open database replaces its MANIFEST. Java has no setter for it, and RocksDB 10 and earlier may
     * refuse it.
     *
     * @param growthPercent how much the file may grow beyond its first size, even if that exceeds the limit
     */
    static Optional<MutableDBOptions> changeOfManifest(long maxBytes, int growthPercent) {
        try {
            Constructor<MutableDBOptions> fromText =
                    MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
            fromText.setAccessible(true);
            return Optional.of(fromText.newInstance(
                    new String[] {"max_manifest_file_size", "max_manifest_space_amp_pct"},
                    new String[] {Long.toString(maxBytes), Integer.toString(growthPercent)}));
        } catch (ReflectiveOperationException | RuntimeException notInThisVersion) {
            return Optional.empty();
        }
    }

    /** Returns the checksum that RocksDB made while it wrote a table, or no bytes if there is none or this version cannot tell it. */
    static byte[] checksumOf(LiveFileMetaData table) {
        try {
            return table.fileChecksum();
        } catch (NoSuchMethodError e) {
            return new byte[0];
        }
    }
}
