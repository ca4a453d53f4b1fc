package io.quorate.statemachine.shard.transport;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;

/** A sequence of slices that gRPC copies straight into its network buffer. */
final class PartsStream extends InputStream implements Drainable, KnownLength {
    private final List<Bytes> parts;
    private int part;
    private int offset;
    private int remaining;

    PartsStream(List<Bytes> parts) {
        this.parts = parts;
        for (Bytes each : parts) {
            remaining += each.length();
        }
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        int drained = remaining;
        for (; part < parts.size(); part++) {
            Bytes next = parts.get(part);
            next.slice(offset, next.length() - offset).writeTo(target);
            offset = 0;
        }
        remaining = 0;
        return drained;
    }

    @Override
    public int available() {
        return remaining;
    }

    @Override
    public int read() {
        if (remaining == 0) {
            return -1;
        }
        while (offset == parts.get(part).length()) {
            part++;
            offset = 0;
        }
        remaining--;
        return Byte.toUnsignedInt(parts.get(part).at(offset++));
    }
}
