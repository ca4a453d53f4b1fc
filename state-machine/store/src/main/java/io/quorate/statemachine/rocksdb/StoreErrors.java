package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.identity.Rebuilding;
import io.quorate.wal.log.CorruptFormatException;
import java.nio.file.Path;
import java.util.Locale;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** What went wrong, where, and what to do, in the words of an operator. */
final class StoreErrors {
    private StoreErrors() {}

    /**
     * An error of RocksDB or of the file system while doing something. Damage that RocksDB finds may be in a file that checkpoints share.
     */
    static StateStoreException failed(String doing, Path directory, Exception cause) {
        String message = doing + " " + directory + " failed: " + cause.getMessage();
        if (isDiskFull(cause)) {
            message += "; the disk is full: make room on the file system of " + directory + ", then reopen the shard";
        } else if (isCorruption(cause)) {
            return new StateStoreException(
                    message + "; the running state is damaged. " + Rebuilding.STEPS
                            + ". A restart helps only if the file is newer than the last checkpoint",
                    new CorruptFormatException(message, cause));
        }
        return new StateStoreException(message, cause);
    }

    /** A file of a checkpoint that is not as it was written. */
    static StateStoreException damaged(Path file, String what) {
        return damaged(file, what, new CorruptFormatException(file + " " + what));
    }

    static StateStoreException damaged(Path file, String what, Exception cause) {
        return new StateStoreException(damageMessage(file, what), cause);
    }

    private static String damageMessage(Path file, String what) {
        return "checkpoint file " + file + " " + what + ". " + Rebuilding.STEPS;
    }

    private static boolean isDiskFull(Exception cause) {
        if (cause instanceof RocksDBException rocks
                && rocks.getStatus() != null
                && rocks.getStatus().getSubCode() == Status.SubCode.NoSpace) {
            return true;
        }
        return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains("no space left");
    }

    private static boolean isCorruption(Exception cause) {
        return cause instanceof RocksDBException rocks
                && rocks.getStatus() != null
                && rocks.getStatus().getCode() == Status.Code.Corruption;
    }
}
