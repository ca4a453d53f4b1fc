package io.quorate.statemachine.store.replica.outcome;

import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Holds the bytes of an {@link OutcomeJournal}. Only {@link #replaceDurably} syncs, or throws at a failure. One thread at a time uses it. */
public interface JournalFile {
    /** Returns 0 if there is no such file. */
    long length();

    /** Returns empty if the bytes cannot be read. */
    Optional<Bytes> read(long offset, int length);

    /** Returns false if the bytes could not be written. */
    boolean write(long offset, Bytes bytes);

    /** Returns why the last {@link #write} has failed, if it has. */
    Optional<String> writeFailure();

    void truncate(long length);

    /** Atomically replaces all before an offset with a header. Returns false if the file stays as it was. */
    boolean dropBefore(long offset, Bytes header);

    void replaceDurably(Bytes content);

    /** Closes the file until it is needed again. */
    void release();
}
