package io.quorate.statemachine.client.net.frames;

import java.io.ByteArrayInputStream;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;

/** A received message. Reading all of it at once hands over the array without a copy. */
public final class ReceivedBytes extends ByteArrayInputStream implements KnownLength {
    ReceivedBytes(byte[] bytes) {
        super(bytes);
    }

    @Override
    public synchronized byte[] readAllBytes() {
        if (pos > 0) {
            return super.readAllBytes();
        }
        pos = count;
        return buf;
    }
}
