package io.quorate.cli.bench.compare;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The systems that can be compared. */
public enum ComparedSystem {
    RAFT,
    PAXOS,
    SOFAJRAFT,
    ETCD;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean supports(ComparedState state) {
        return switch (this) {
            case RAFT, PAXOS -> true;
            case SOFAJRAFT -> state != ComparedState.MEMORY;
            case ETCD -> state == ComparedState.ROCKSDB;
        };
    }
}
