package io.quorate.wal.log;

import java.util.Objects;

/** What is wrong with a replica. Programs decide on the {@code kind}; the {@code text} is for people, and may be reworded. */
public record ReplicaProblem(Kind kind, String text) {
    /** How a problem affects the replica. Later versions may add kinds. */
    public enum Kind {
        /** It may take no part in the shard, and may not recover by itself. */
        FAILED,
        /** It has not finished opening, or its node no longer serves it. */
        CLOSED,
        /** It was stopped because it differs from the majority. */
        DIVERGED,
        /** A gossip replica has handed its writes over and takes no more, but has not been removed yet. */
        LEAVING,
        /** Its disk is below the reserve. It still logs a leader's entries, but takes no writes itself. */
        DISK_FULL,
        /** It differs from other replicas and no majority says which is right, so it serves. */
        DISPUTED,
        /** It serves, but needs an operator. */
        WARNING;

        /** Returns whether the replica serves reads and writes. */
        public boolean serves() {
            return this == WARNING || this == DISPUTED;
        }

        /** Returns whether the replica takes part in commits. */
        public boolean logs() {
            return serves() || this == DISK_FULL;
        }

        /** Returns whether the replica's log or state differs from that of another. */
        public boolean isDifference() {
            return this == DIVERGED || this == DISPUTED;
        }
    }

    public ReplicaProblem {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(text, "text");
    }

    /** Returns a problem that keeps the replica from taking part. */
    public static ReplicaProblem failed(String text) {
        return new ReplicaProblem(Kind.FAILED, text);
    }

    /** Returns a problem with which the replica serves. */
    public static ReplicaProblem warning(String text) {
        return new ReplicaProblem(Kind.WARNING, text);
    }

    /** Returns the problem of a disk that is below its reserve. */
    public static ReplicaProblem diskFull(String text) {
        return new ReplicaProblem(Kind.DISK_FULL, text);
    }
}
