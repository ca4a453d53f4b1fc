package io.quorate.bench.comparison.trial;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The systems that can be compared. */
public enum ComparedSystem {
    RAFT,
    PAXOS,
    SOFAJRAFT,
    ETCD,
    /** Raft with {@code frames: false}; it runs only on request. */
    RAFT_GRPC,
    /** It runs only the ledger, in {@code bench figures}. */
    POSTGRESQL;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean supports(ComparedState state) {
        return switch (this) {
            case RAFT, PAXOS, RAFT_GRPC -> true;
            case SOFAJRAFT -> state != ComparedState.MEMORY;
            case ETCD -> state == ComparedState.ROCKSDB;
            case POSTGRESQL -> false;
        };
    }
}
