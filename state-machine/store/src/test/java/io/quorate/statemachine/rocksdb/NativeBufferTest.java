package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NativeBufferTest {
    private static final int LARGE_BYTES = 256 << 20;

    @Test
    void anyThreadMayFreeItAndThenItCannotBeRead() {
        NativeBuffer memory = new NativeBuffer(128);
        assertThat(memory.bytes()).isEqualTo(ByteBuffer.allocate(128));

        CompletableFuture.runAsync(memory::close).join();
        memory.close();

        assertThatIllegalStateException().isThrownBy(() -> memory.bytes().get(0));
    }

    @Test
    void itLeavesTheLimitOfDirectBuffersToTheNetwork() {
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        long before = direct.getTotalCapacity();

        try (NativeBuffer memory = new NativeBuffer(LARGE_BYTES)) {
            assertThat(direct.getTotalCapacity() - before)
                    .isLessThan(memory.bytes().capacity());
        }
    }
}
