package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LazyWriteBuffersTest {
    private static final int BYTES = 200_000;

    @TempDir
    Path directory;

    @Test
    void buffersDoNotSeeEachOtherAndOutliveTheirFile() throws IOException {
        ByteBuffer one;
        ByteBuffer other;
        try (LazyWriteBuffers buffers = new LazyWriteBuffers(directory.resolve("zeros"))) {
            one = buffers.map(BYTES).put(0, (byte) 1).put(BYTES - 1, (byte) 1);
            other = buffers.map(BYTES).put(0, (byte) 2);
        }
        assertThat(directory).isEmptyDirectory();
        assertThat(new byte[] {one.get(0), one.get(BYTES - 1), other.get(0), other.get(BYTES - 1)})
                .containsExactly(1, 1, 2, 0);
        assertThat(other.remaining()).isEqualTo(BYTES);
    }

    @Test
    void anInterruptedCallerDoesNotBreakLaterOnes() throws IOException {
        try (LazyWriteBuffers buffers = new LazyWriteBuffers(directory.resolve("zeros"))) {
            ByteBuffer earlier = buffers.map(BYTES).put(0, (byte) 1);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> buffers.map(BYTES)).isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(buffers.map(BYTES).get(0)).isZero();
            assertThat(earlier.get(0)).isOne();
        }
    }
}
