package io.quorate.statemachine.raft.sync;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Metadata;

/**
 * A follower's word that its disk has no room for the log. It ends the stream of entries as a trailer.
 *
 * <pre>
 * version:1 index:8 receivableBytes:8
 * </pre>
 *
 * @param index of the first entry that was refused
 * @param receivableBytes the size of the largest checkpoint that the follower would take
 */
public record RoomRefusal(long index, long receivableBytes) implements Serializable {
    private static final Metadata.Key<byte[]> KEY =
            Metadata.Key.of("quorate-no-room-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final byte VERSION = 1;
    private static final int BYTES = 1 + 2 * Long.BYTES;

    /** Returns nothing for a stream that ended for another reason, or with an unknown version. */
    public static Optional<RoomRefusal> in(Metadata trailers) {
        return Optional.ofNullable(trailers.get(KEY))
                .filter(bytes -> bytes.length == BYTES && bytes[0] == VERSION)
                .map(bytes -> ByteBuffer.wrap(bytes, 1, BYTES - 1))
                .map(in -> new RoomRefusal(in.getLong(), in.getLong()));
    }

    Metadata toTrailers() {
        Metadata trailers = new Metadata();
        trailers.put(
                KEY,
                ByteBuffer.allocate(BYTES)
                        .put(VERSION)
                        .putLong(index)
                        .putLong(receivableBytes)
                        .array());
        return trailers;
    }

    /** Returns true if a checkpoint fits, and takes the follower past the refused entry. */
    public boolean isEndedBy(long checkpointIndex, long checkpointBytes) {
        return checkpointIndex >= index && checkpointBytes <= receivableBytes;
    }
}
