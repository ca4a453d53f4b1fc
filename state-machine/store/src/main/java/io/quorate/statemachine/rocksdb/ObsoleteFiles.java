package io.quorate.statemachine.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Removes the files that still hold deleted rows after a full compaction. The compaction's input stays while an iterator uses it. The
 * MANIFEST lists the first and last key of every table since the database was opened, and each checkpoint copies it.
 *
 * @param releaseIterators closes the iterators that the store only keeps for reuse
 */
record ObsoleteFiles(RocksDB db, Options options, Runnable releaseIterators) {
    private static final int POLLS = 250;
    private static final long POLL_NANOS = 20_000_000;

    /** RocksDB's default for {@code max_manifest_space_amp_pct}, which Java cannot read. */
    private static final int MANIFEST_GROWTH_PERCENT = 500;

    /** @throws IllegalStateException if a file stays */
    void remove() throws RocksDBException {
        Path manifest = currentManifest();
        replaceManifest();
        for (int poll = 0; poll < POLLS; poll++) {
            releaseIterators.run();
            if (Files.notExists(manifest) && hasOnlyLive("sst-files") && hasOnlyLive("blob-file")) {
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IllegalStateException("a query or a checkpoint still uses earlier files of the store; try again");
    }

    private boolean hasOnlyLive(String files) throws RocksDBException {
        return db.getLongProperty("rocksdb.total-" + files + "-size")
                == db.getLongProperty("rocksdb.live-" + files + "-size");
    }

    private Path currentManifest() {
        Path directory = Path.of(db.getName());
        try {
            return directory.resolve(
                    Files.readString(directory.resolve("CURRENT")).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** RocksDB starts a new MANIFEST at the first change of its tables after the limit. Rewriting one table is such a change. */
    private void replaceManifest() throws RocksDBException {
        limitManifest(1, 0);
        try (CompactRangeOptions range = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
            db.compactRange(db.getDefaultColumnFamily(), KeyLayout.position(), KeyLayout.position(), range);
        } finally {
            limitManifest(options.maxManifestFileSize(), MANIFEST_GROWTH_PERCENT);
        }
    }

    private void limitManifest(long maxBytes, int growthPercent) throws RocksDBException {
        MutableDBOptions change =
                RocksDbVersions.changeOfManifest(maxBytes, growthPercent).orElseThrow(ObsoleteFiles::unsupported);
        try {
            db.setDBOptions(change);
        } catch (RocksDBException e) {
            Status.Code code = e.getStatus() == null
                    ? Status.Code.Undefined
                    : e.getStatus().getCode();
            if (code == Status.Code.InvalidArgument || code == Status.Code.NotFound) {
                throw unsupported();
            }
            throw e;
        }
    }

    private static IllegalStateException unsupported() {
        return new IllegalStateException("rocksdbjni " + RocksDB.rocksdbVersion()
                + " cannot replace its MANIFEST, which may hold deleted keys; use the version that Quorate ships with");
    }
}
