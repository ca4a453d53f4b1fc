package io.quorate.wal.log;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** How an append ended. There is no fifth way, and no exception stands for one of these. */
@Stable
public sealed interface AppendOutcome {
    /**
     * In the log for good.
     *
     * @param lsn its place
     * @param result the application's answer
     * @param missing names of the voters that a concern above MAJORITY still waited for when its time was over; empty if the
     *     concern was met
     * @param revision the version of what it wrote, and a token for {@link ReadConsistency.After}. It equals the LSN until the shard is
     *     restored, recovered or promoted; unlike the LSN, it is not used again after that
     */
    record Committed(Lsn lsn, ApplyResult result, Set<String> missing, long revision) implements AppendOutcome {
        /** An entry whose revision is its LSN. */
        public Committed(Lsn lsn, ApplyResult result, Set<String> missing) {
            this(lsn, result, missing, Objects.requireNonNull(lsn, "lsn").value());
        }

        public Committed {
            Objects.requireNonNull(lsn, "lsn");
            Objects.requireNonNull(result, "result");
            missing = missing.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(missing));
        }

        /** Committed, and on the disk of everybody that was asked for. */
        public Committed(Lsn lsn, ApplyResult result) {
            this(lsn, result, Set.of());
        }
    }

    /**
     * On the leader's disk; answered to concern ONE only, and may still be lost with the leader, or where the shard becomes a standby at
     * that moment.
     *
     * @param epoch term in which it was submitted
     * @param index consensus index of its batch
     */
    record LeaderDurable(long epoch, long index) implements AppendOutcome {}

    /**
     * Certainly not applied, and never will be.
     *
     * @param owner for {@link RejectReason#WRONG_SHARD}, the shard that the key went to
     */
    record Rejected(RejectReason reason, String message, Optional<ShardId> owner) implements AppendOutcome {
        /** A rejection that names no other shard. */
        public Rejected(RejectReason reason, String message) {
            this(reason, message, Optional.empty());
        }

        public Rejected {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(message, "message");
        }
    }

    /**
     * May or may not be, or become, part of the log, also later. The same record again, in its writer session, would settle it; that is
     * what a client does by itself until the deadline. Another append of the same command is another entry, unless both have the same
     * {@link IdempotencyKey}.
     *
     * @param forgotten true if the shard has dropped, or may have dropped, the first answer to the append's idempotency key. This
     *     attempt changed nothing, and a client does not repeat it
     */
    record Indeterminate(String message, boolean forgotten) implements AppendOutcome {
        /** An outcome that a further attempt may settle. */
        public Indeterminate(String message) {
            this(message, false);
        }

        public Indeterminate {
            Objects.requireNonNull(message, "message");
        }

        /** Returns the message, followed by what it means for the caller. */
        public String explanation() {
            return message
                    + (forgotten
                            ? "; sending it again as a new write may apply it twice"
                            : "; it may have been applied or may still be");
        }
    }
}
