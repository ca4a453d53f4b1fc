package io.quorate.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.system.KeyValueTarget;
import java.io.IOException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditedWriterTest {
    private final TreeMap<Long, byte[]> stored = new TreeMap<>();
    private Supplier<CompletableFuture<Void>> answer = () -> CompletableFuture.completedFuture(null);
    private final AuditedWriter writer = new AuditedWriter(new KeyValueTarget() {
        @Override
        public CompletableFuture<Void> put(long key, byte[] value) {
            return answer.get().thenRun(() -> stored.put(key, value));
        }

        @Override
        public CompletableFuture<byte[]> get(long key) {
            return CompletableFuture.completedFuture(stored.getOrDefault(key, new byte[0]));
        }
    });

    @Test
    void aDroppedWriteAndAWrongValueBothCountAsLost() throws InterruptedException {
        IntStream.range(0, 300).forEach(number -> writer.write());
        assertThat(writer.readBack()).isEqualTo(new LeaderChanges.ReadBack(300, 0));

        stored.put(stored.firstKey(), stored.pollLastEntry().getValue());

        assertThat(writer.readBack()).isEqualTo(new LeaderChanges.ReadBack(300, 2));
    }

    @Test
    void failedAndUnansweredWritesMayBeAbsent() throws InterruptedException {
        writer.write();
        answer = CompletableFuture::new;
        writer.write();
        answer = () -> CompletableFuture.failedFuture(new IOException("no leader"));
        writer.write();

        assertThat(writer.readBack()).isEqualTo(new LeaderChanges.ReadBack(1, 0));
        assertThat(writer.failed()).isOne();
    }
}
