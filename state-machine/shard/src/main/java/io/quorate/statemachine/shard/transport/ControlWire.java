package io.quorate.statemachine.shard.transport;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * The messages of {@link ControlStreams}. Another format would get another method name.
 *
 * <pre>
 * request  u64 id, text route, body
 * answer   u64 id, u8 1 and the body, or u8 0 if the caller must make the unary call
 * </pre>
 */
final class ControlWire {
    static final String SERVICE = "quorate.Control";

    static final MethodDescriptor<Bytes, Bytes> STREAM = MethodDescriptor.newBuilder(
                    EngineMethods.ANSWERS, EngineMethods.ANSWERS)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(SERVICE + "/Stream")
            .build();

    /** A larger body would delay heartbeats. This is enough for those of 2,700 groups. */
    static final int MAX_BODY_BYTES = 64 << 10;

    record Request(long id, String route, Bytes body) {
        Bytes encode() {
            return new Encoder().u64(id).text(route).raw(body).toBytes();
        }

        static Request decode(Bytes message) {
            return Decoder.decode("a control request", message, in -> new Request(in.u64(), in.text(), in.rest()));
        }
    }

    record Answer(long id, Optional<Bytes> body) {
        Bytes encode() {
            return new Encoder().u64(id).optional(body, Encoder::raw).toBytes();
        }

        static Answer decode(Bytes message) {
            return Decoder.decode("a control answer", message, in -> new Answer(in.u64(), in.optional(Decoder::rest)));
        }
    }

    private ControlWire() {}

    static boolean fits(Bytes body) {
        return body.length() <= MAX_BODY_BYTES;
    }
}
