package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Messages that wait to be sent, taken out as frames without a copy. Not thread-safe.
 *
 * <pre>
 * stream = { length:int32 bytes }
 * </pre>
 *
 * The stream is cut into frames anywhere but inside a length, so small messages share a frame and a large one spans several. An empty
 * frame is a ping.
 */
final class FrameQueue {
    /** Well below the inbound limit of a node's server, which is about 1 MiB. */
    static final int MAX_FRAME_BYTES = 256 << 10;

    private final Queue<Bytes> messages = new ArrayDeque<>();
    /** How much of the first message was taken; -1 if not even its length was. */
    private int taken = -1;

    private long bytes;

    void add(Bytes message) {
        messages.add(message);
        bytes += Integer.BYTES + message.length();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    void clear() {
        messages.clear();
        taken = -1;
        bytes = 0;
    }

    Frame take() {
        List<Bytes> parts = new ArrayList<>();
        int room = MAX_FRAME_BYTES;
        while (!messages.isEmpty() && room > Integer.BYTES) {
            Bytes message = messages.element();
            if (taken < 0) {
                parts.add(Bytes.wrap(ByteBuffer.allocate(Integer.BYTES)
                        .putInt(message.length())
                        .array()));
                room -= Integer.BYTES;
                taken = 0;
            }
            int length = Math.min(room, message.length() - taken);
            parts.add(message.slice(taken, length));
            room -= length;
            taken += length;
            if (taken == message.length()) {
                messages.remove();
                taken = -1;
            }
        }
        bytes -= MAX_FRAME_BYTES - room;
        return Frame.of(parts);
    }
}
