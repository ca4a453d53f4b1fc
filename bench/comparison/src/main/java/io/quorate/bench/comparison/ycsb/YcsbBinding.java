package io.quorate.bench.comparison.ycsb;

import io.quorate.bench.system.KeyValueTarget;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/**
 * Binds YCSB to any key-value store, and times the requests. All threads share one instance.
 *
 * <p>The record {@code userN} is stored under the key N. Its value is its ten fields of 100 bytes in order, so every write must give all
 * of them. A request that fails throws, because YCSB's workload ignores the status of reads and updates.
 */
final class YcsbBinding extends DB {
    private static final List<String> FIELDS =
            IntStream.range(0, 10).mapToObj(field -> "field" + field).toList();
    private static final int FIELD_BYTES = 100;
    private static final int RECORD_BYTES = FIELDS.size() * FIELD_BYTES;
    /** This is longer than the clients retry, so that their own errors come first. */
    private static final long TIMEOUT_SECONDS = 120;

    private final KeyValueTarget store;
    private final Histogram readNanos = new ConcurrentHistogram(3);
    private final Histogram writeNanos = new ConcurrentHistogram(3);

    YcsbBinding(KeyValueTarget store) {
        this.store = store;
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        byte[] value = timed(readNanos, key, store::get);
        // YCSB verifies only the fields that it is given, but rejects an empty result.
        if (value.length != RECORD_BYTES) {
            return value.length == 0 ? Status.NOT_FOUND : Status.UNEXPECTED_STATE;
        }
        for (int field = 0; field < FIELDS.size(); field++) {
            result.put(FIELDS.get(field), new ByteArrayByteIterator(value, field * FIELD_BYTES, FIELD_BYTES));
        }
        return Status.OK;
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        ByteBuffer value = ByteBuffer.allocate(RECORD_BYTES);
        FIELDS.forEach(field -> value.put(values.get(field).toArray()));
        timed(writeNanos, key, number -> store.put(number, value.array()));
        return Status.OK;
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        return insert(table, key, values);
    }

    @Override
    public Status scan(
            String table, String start, int count, Set<String> fields, Vector<HashMap<String, ByteIterator>> result) {
        throw new UnsupportedOperationException("workloads A, B, C and F do not scan");
    }

    @Override
    public Status delete(String table, String key) {
        throw new UnsupportedOperationException("workloads A, B, C and F do not delete");
    }

    YcsbPhase.Requests reads() {
        return YcsbPhase.Requests.of(readNanos);
    }

    YcsbPhase.Requests writes() {
        return YcsbPhase.Requests.of(writeNanos);
    }

    private static <T> T timed(Histogram nanos, String key, LongFunction<CompletableFuture<T>> request) {
        long number = Long.parseLong(key.substring("user".length()));
        long start = System.nanoTime();
        try {
            T answer = request.apply(number).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            nanos.recordValue(System.nanoTime() - start);
            return answer;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request for " + key + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "a request for " + key + " had no answer within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a request for " + key + " was interrupted", e);
        }
    }
}
