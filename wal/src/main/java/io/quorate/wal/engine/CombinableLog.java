package io.quorate.wal.engine;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The damaged log of a closed multi-master replica, whose gaps the logs of other replicas may fill. Calls block. */
public interface CombinableLog {
    /** The log of another replica. */
    @FunctionalInterface
    interface Other {
        /** Returns what {@link CombinableLog#answer} returns there. */
        Bytes ask(Bytes request) throws IOException;
    }

    /**
     * How far a checkpoint and some logs lead.
     *
     * @param writes the number of writes that can be applied in causal order
     * @param known the number of writes that are known to have existed
     * @param cut whether the end of this replica's log cannot be read, so that further writes may have existed
     */
    record Reach(long writes, long known, boolean cut) {}

    /** Returns the next intact writes for a replica that combines its log with this one. */
    Bytes answer(Bytes request) throws IOException;

    /**
     * Reads the logs, and changes nothing.
     *
     * @param checkpoint the position of this replica's newest intact checkpoint
     */
    Reach preview(Optional<Bytes> checkpoint, List<Other> others) throws IOException;

    /** Replaces this log durably by the combined one. The caller must have kept a copy. */
    Reach replace(Optional<Bytes> checkpoint, List<Other> others, PeerId self, ReplicaRoster roster) throws IOException;
}
