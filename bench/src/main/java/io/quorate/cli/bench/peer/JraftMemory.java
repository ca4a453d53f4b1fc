package io.quorate.cli.bench.peer;

/**
 * How SOFAJRaft's store spends its memory on a ledger.
 *
 * @param memtableBytes the size of each of the {@value #MEMTABLES} memtables
 * @param indexBytes what is set aside for the indexes and filters, which the open tables hold outside the block cache
 */
public record JraftMemory(long memtableBytes, long indexBytes, long blockCacheBytes) {
    /** One takes writes while the other is flushed. LedgerOptions in the module bench/peers has the same number. */
    public static final int MEMTABLES = 2;

    /** Divides the memory. An index and a filter take about 1/100 of a table, and the tables exceed the state by up to half. */
    public static JraftMemory of(long totalBytes, long stateBytes) {
        long memtableBytes = totalBytes / 12;
        long indexBytes = Math.min(stateBytes / 64, totalBytes / 2);
        return new JraftMemory(memtableBytes, indexBytes, totalBytes - MEMTABLES * memtableBytes - indexBytes);
    }
}
