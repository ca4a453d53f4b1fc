package io.quorate.bench.quorate;

import io.quorate.bench.system.LoadTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One client for each replica of a multi-master shard. A writer always uses the same replica. */
record SpreadTarget(List<QuorateTarget> replicas) implements LoadTarget {
    @Override
    public CompletableFuture<Void> append(int writer, long sequence, byte[] value) {
        return replicas.get(writer % replicas.size()).append(writer, sequence, value);
    }

    @Override
    public CompletableFuture<Void> read(int reader, long sequence) {
        throw new UnsupportedOperationException("reads of a multi-master shard are not measured");
    }

    @Override
    public void close() {
        replicas.forEach(QuorateTarget::close);
    }
}
