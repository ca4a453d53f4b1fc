package io.quorate.statemachine.rocksdb;

import java.util.concurrent.atomic.LongAdder;

/** Counts the reads of the application's keys that reach RocksDB. Thread-safe. */
final class ReadMix {
    private final LongAdder lookups = new LongAdder();
    private final LongAdder scans = new LongAdder();

    void lookedUp() {
        lookups.increment();
    }

    void scanned() {
        scans.increment();
    }

    long lookups() {
        return lookups.sum();
    }

    long scans() {
        return scans.sum();
    }
}
