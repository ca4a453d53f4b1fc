package io.quorate.wal.engine;

import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** What an engine has stored of a closed group, for a replica that is set aside. No call contacts another node. */
public sealed interface ClosedGroup {
    /** Copies or links all of it, damaged or not, to a path that does not exist. The caller syncs the copy. */
    void copyTo(Path target) throws IOException;

    /** A group with a leader. */
    non-sealed interface Ordered extends ClosedGroup {
        /**
         * Delivers the entries after an index, committed or not, and reports each gap in its place. A gap at the end may be only a
         * possibility: damaged bytes that could be further entries.
         */
        void replay(long afterIndex, LogSalvage.Entries into) throws IOException;
    }

    /** A group without a leader. */
    non-sealed interface Unordered extends ClosedGroup {
        /** Applies the logged writes that a store lacks, and returns how many writes the store holds then. */
        long replay(ReplicaStore into) throws IOException;

        /** Returns the log for a rebuild from several damaged replicas, if the engine can do that. */
        default Optional<CombinableLog> combinable() {
            return Optional.empty();
        }
    }
}
