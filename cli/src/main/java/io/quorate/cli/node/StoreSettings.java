package io.quorate.cli.node;

import io.quorate.cli.setting.Keywords;
import io.quorate.cli.setting.NumberText;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RowCaching;
import io.quorate.wal.resource.HeapShares;
import java.util.Optional;
import java.util.function.Function;

/**
 * The keys of a node's file that size its memory and configure RocksDB. A key is empty for {@code auto}, which follows the machine.
 *
 * @param memoryBytes the caches and write buffers of all shards together
 * @param heapBudgetBytes as {@link io.quorate.statemachine.node.NodeBuilder#heapBudgetBytes}
 * @param backgroundThreads for the flushes and compactions of all shards
 * @param directIo as {@link io.quorate.statemachine.node.NodeBuilder#directIo}
 * @param rowCache as {@link io.quorate.statemachine.node.NodeBuilder#rowCache}
 */
public record StoreSettings(
        Optional<Long> memoryBytes,
        Optional<Long> heapBudgetBytes,
        Optional<Integer> backgroundThreads,
        Optional<Boolean> directIo,
        RowCaching rowCache) {
    /** The line of a configuration file for a node that shares a developer's machine. */
    public static final String MODEST = "memory: 512MiB";

    static final String AUTO = "auto";

    private static final String VERIFY = "verify";
    private static final long MIN_MEMORY_BYTES = 32L << 20;
    private static final long MAX_MEMORY_BYTES = 1L << 40;
    private static final int MIN_THREADS = 2;
    private static final int MAX_THREADS = 256;

    static StoreSettings read(ConfigSection root) {
        return new StoreSettings(
                unlessAuto(root, "memory", SizeText.within(MIN_MEMORY_BYTES, MAX_MEMORY_BYTES)),
                unlessAuto(root, "heapBudget", SizeText.within(HeapShares.MIN_BYTES, MAX_MEMORY_BYTES)),
                unlessAuto(root, "backgroundThreads", StoreSettings::threads),
                unlessAuto(root, "directIo", Keywords::flag),
                root.optional("rowCache", StoreSettings::caching).orElse(RowCaching.ON));
    }

    private static RowCaching caching(String text) {
        if (Keywords.normalize(text).equals(VERIFY)) {
            return RowCaching.VERIFY;
        }
        try {
            return Keywords.flag(text) ? RowCaching.ON : RowCaching.OFF;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is not true, false or " + VERIFY, e);
        }
    }

    String rowCacheText() {
        return rowCache == RowCaching.VERIFY ? VERIFY : String.valueOf(rowCache == RowCaching.ON);
    }

    static <T> Optional<T> unlessAuto(ConfigSection root, String key, Function<String, T> parser) {
        return root.optional(
                        key,
                        text -> Optional.of(text)
                                .filter(word -> !Keywords.normalize(word).equals(AUTO))
                                .map(word -> parse(word, parser)))
                .flatMap(value -> value);
    }

    private static <T> T parse(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; '" + AUTO + "' chooses the default", e);
        }
    }

    private static int threads(String text) {
        return (int) NumberText.within(text, MIN_THREADS, MAX_THREADS)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not a number within " + MIN_THREADS + " and " + MAX_THREADS));
    }

    /** Returns the budget on this machine. Overwritten rows stay in the row cache, so a large explicit size goes mostly to that. */
    RocksDbMemory budget(Preset preset) {
        RocksDbMemory machine = RocksDbMemory.forDaemon();
        long writes = memoryBytes
                .map(bytes -> Math.max(bytes / 4, Math.min(bytes / 7 * 4, machine.writeBuffersBytes())))
                .orElse(machine.writeBuffersBytes());
        return new RocksDbMemory(
                memoryBytes.orElse(machine.totalBytes()),
                writes,
                Math.min(preset.shardWriteBufferBytes(), writes / 4),
                backgroundThreads.orElse(machine.backgroundThreads()));
    }
}
