package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The answer of a multi-master shard. In the answer to a query, {@code applied} is the set of writes that the replica had applied. */
public sealed interface MergeResult {
    /** Returns the bytes to send. */
    default Bytes encode() {
        return MergeCodec.encode(this);
    }

    /** @throws CorruptFormatException if the bytes are not a result of a known version */
    static MergeResult decode(Bytes bytes) {
        return Decoder.decode("a multi-master result", bytes, MergeCodec::readResult);
    }

    /**
     * A command was carried out at this origin. Its sequence number is the LSN of the append.
     *
     * @param onSecondReplica whether a write that waited for a second replica, if one was reachable, has reached it. It is false for
     *     every other concern, whose callers may not know its encoding
     */
    record Written(Origin origin, boolean onSecondReplica) implements MergeResult {
        public Written(Origin origin) {
            this(origin, false);
        }

        public Written {
            Objects.requireNonNull(origin, "origin");
        }
    }

    /** The state of one key, if it exists. */
    record Found(VersionVector applied, Optional<KeyState> state) implements MergeResult {
        public Found {
            Objects.requireNonNull(applied, "applied");
            Objects.requireNonNull(state, "state");
        }
    }

    /** Keys in order. The scan continues at {@code next} if that is present, even if this page is empty. */
    record Page(VersionVector applied, List<KeyState> states, Optional<Bytes> next) implements MergeResult {
        public Page {
            Objects.requireNonNull(applied, "applied");
            states = List.copyOf(states);
            next.ifPresent(MergeCodec::checkKey);
        }
    }

    /**
     * Counts and a checksum of a replica's state. Replicas that applied the same writes differ at most in {@code tombstones}.
     *
     * @param applied the writes that were applied
     * @param keys the keys that exist
     * @param conflicts the keys that are stored with several values or types, before any merge function
     * @param tombstones the keys with a deletion that has not been collected
     * @param digest a 64-bit checksum, which is not cryptographic
     */
    record Summary(VersionVector applied, long keys, long conflicts, long tombstones, long digest)
            implements MergeResult {
        public Summary {
            Objects.requireNonNull(applied, "applied");
        }
    }
}
