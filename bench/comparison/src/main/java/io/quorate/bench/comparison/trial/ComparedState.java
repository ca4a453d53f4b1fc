package io.quorate.bench.comparison.trial;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What the servers apply entries to. etcd always uses its own store, and is listed with {@link #ROCKSDB}. */
public enum ComparedState {
    ROCKSDB,
    NONE,
    /** A hash map as an application's own state; only Quorate runs it. */
    MEMORY;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
