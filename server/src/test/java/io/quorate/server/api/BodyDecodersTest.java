package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.HeapShares;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BodyDecodersTest {
    @Test
    void bodiesBeyondTheLimitWaitInOrderWithoutAThread() {
        List<Runnable> threads = new ArrayList<>();
        List<Integer> decoded = new ArrayList<>();
        Executor decoders = new BodyDecoders(new HeapShares(512 << 20)).on(threads::add);
        List.of(0, 1, 2, 3).forEach(body -> decoders.execute(() -> decoded.add(body)));
        assertThat(threads).hasSize(2);
        threads.forEach(Runnable::run);
        assertThat(decoded).containsExactly(0, 2, 3, 1);

        List.of(4, 5, 6).forEach(body -> decoders.execute(() -> decoded.add(body)));
        assertThat(threads).hasSize(4);
    }
}
