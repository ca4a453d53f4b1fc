package io.quorate.gossip.replication;

import io.quorate.wal.merge.VersionVector;
import java.util.List;

/** What replicas send to each other. Any message may be lost, delayed, reordered or duplicated. */
public sealed interface Message {
    /**
     * What the sender has. It acknowledges writes, reveals gaps and advances the stability frontier.
     *
     * @param version of the replica set on its disk
     * @param joined it takes writes
     * @param floor its log may lack these writes
     * @param applied in its state and on its disk; every write that it has yet to take follows these
     * @param durable on its disk
     * @param accepted on its disk or on the way there
     * @param awaited the removed replicas whose writes it still takes, each with a deadline; see {@link AwaitedReplicas}. A removed
     *     replica names itself here to offer its writes
     */
    record Status(
            long version,
            boolean joined,
            VersionVector floor,
            VersionVector applied,
            VersionVector durable,
            VersionVector accepted,
            VersionVector awaited)
            implements Message {}

    /** New batches of the sender, which are on its disk. */
    record Push(List<WriteBatch> batches) implements Message {
        public Push {
            batches = List.copyOf(batches);
        }
    }

    /** Asks for the first batches, of any origin, that {@code have} lacks. */
    record Pull(long id, VersionVector have) implements Message {
        /** The id with which a member accepts a removed replica's offer. All of {@code have} is on its disk. */
        public static final long OFFER_ACCEPTED = 0;

        /** The id with which a member declines a removed replica's offer. All of {@code have} is on its disk. */
        public static final long OFFER_DECLINED = -1;
    }

    /** Answers the {@link Pull} with that id. */
    record Range(long id, LogRange range) implements Message {}

    /** Tells a replica of a newer replica set. */
    record Reconfigure(ReplicaSet replicas) implements Message {}
}
