package io.quorate.statemachine.store.replica;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Supplier;

/** A store that is paired with an application's own state, whose changes cannot be rolled back. */
public interface ExternalState {
    /** The system row that lists the files of a copied state. Their bytes are its user rows. */
    Bytes FILES_KEY = Bytes.utf8("own-files");

    /** Runs a change of both parts while nothing reads either. If it fails, the application's state is never used again. */
    <T> T change(Supplier<T> change);

    /** Returns the digest by which replicas are compared, or empty if there is none. It may be called within a change. */
    Optional<Bytes> comparedDigest();

    /** Tells the application's state the apply version, unless it knows it already. It is called within a change. */
    void useVersion(int applyVersion);

    /** Replaces the application's state with the files of a complete copy, and deletes their rows. It is called within a change. */
    void adoptCopy();
}
