package io.quorate.statemachine.client.net.frames;

import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.io.netty.buffer.AbstractByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;

/** Lets all plaintext sockets of a thread read into one buffer, which each empties at once. Netty's pool is costly to compile. */
final class ReadBuffer extends AbstractByteBufAllocator {
    static final ReadBuffer INSTANCE = new ReadBuffer();

    private static final ThreadLocal<ByteBuf> BUFFER =
            ThreadLocal.withInitial(() -> Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(128 << 10)));

    private ReadBuffer() {}

    @Override
    public ByteBuf ioBuffer(int sizeBytes) {
        return BUFFER.get().clear().retain();
    }

    @Override
    protected ByteBuf newHeapBuffer(int initial, int max) {
        return Unpooled.buffer(initial, max);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initial, int max) {
        return ByteBufAllocator.DEFAULT.directBuffer(initial, max);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return ByteBufAllocator.DEFAULT.isDirectBufferPooled();
    }
}
