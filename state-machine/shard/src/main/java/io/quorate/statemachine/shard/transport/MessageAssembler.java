package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/** Turns the frames of a {@link FrameQueue} back into messages, each in an array of its own that grows as they arrive. Not thread-safe. */
final class MessageAssembler {
    private static final int GROWTH = 4;

    private final byte[] header = new byte[Integer.BYTES];
    /** The message that is being filled; null between messages. */
    private byte[] message;

    private int length;
    private int filled;

    /**
     * Passes on each message that the frame completes.
     *
     * @return false if the frame was a ping
     * @throws CorruptFormatException if a length is cut off or out of range
     */
    boolean read(Frame frame, Consumer<Bytes> complete) throws IOException {
        InputStream in = frame.open();
        boolean any = false;
        while (message != null || begin(in)) {
            int read = fill(in);
            if (filled < length) {
                return any || read > 0;
            }
            Bytes whole = Bytes.wrap(message);
            message = null;
            any = true;
            complete.accept(whole);
        }
        return any;
    }

    private int fill(InputStream in) throws IOException {
        int before = filled;
        while (true) {
            filled += in.readNBytes(message, filled, message.length - filled);
            if (filled < message.length || filled == length) {
                return filled - before;
            }
            message = Arrays.copyOf(message, Math.min(length, GROWTH * filled));
        }
    }

    private boolean begin(InputStream in) throws IOException {
        int read = in.readNBytes(header, 0, header.length);
        if (read == 0) {
            return false;
        }
        if (read < header.length) {
            throw new CorruptFormatException("a frame ends within the length of a message");
        }
        length = ByteBuffer.wrap(header).getInt();
        if (length < 0 || length > EngineTransport.MAX_MESSAGE_BYTES) {
            throw new CorruptFormatException(
                    "a message announces " + length + " bytes; the limit is " + EngineTransport.MAX_MESSAGE_BYTES);
        }
        message = new byte[Math.min(length, FrameQueue.MAX_FRAME_BYTES)];
        filled = 0;
        return true;
    }
}
