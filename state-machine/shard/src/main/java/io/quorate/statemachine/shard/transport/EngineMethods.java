package io.quorate.statemachine.shard.transport;

import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * The gRPC service. Both methods name the cluster and the engine in their headers, and take {@linkplain FrameQueue frames}. {@code
 * Stream} answers with empty acknowledgements, which show that the connection works. {@code Call} takes one message and answers once.
 * Another wire format would get other method names.
 */
final class EngineMethods {
    static final String SERVICE = "quorate.Engine";
    static final Metadata.Key<String> CLUSTER = Metadata.Key.of("quorate-cluster", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> ENGINE = Metadata.Key.of("quorate-engine", Metadata.ASCII_STRING_MARSHALLER);

    /** One gRPC message. A received frame reads from the network's buffers, so it is valid only during its callback. */
    interface Frame {
        Frame PING = of(List.of());

        InputStream open();

        static Frame of(List<Bytes> parts) {
            return () -> new PartsStream(parts);
        }
    }

    private static final MethodDescriptor.Marshaller<Frame> FRAMES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Frame frame) {
            return frame.open();
        }

        @Override
        public Frame parse(InputStream stream) {
            return () -> stream;
        }
    };

    static final MethodDescriptor.Marshaller<Bytes> ANSWERS = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Bytes answer) {
            return new PartsStream(List.of(answer));
        }

        @Override
        public Bytes parse(InputStream stream) {
            try {
                return Bytes.wrap(stream.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read a peer's answer", e);
            }
        }
    };

    static final MethodDescriptor<Frame, Bytes> STREAM = method("Stream", MethodDescriptor.MethodType.BIDI_STREAMING);
    static final MethodDescriptor<Frame, Bytes> CALL = method("Call", MethodDescriptor.MethodType.CLIENT_STREAMING);

    private EngineMethods() {}

    static Metadata headers(ClusterId cluster, String engine) {
        Metadata headers = new Metadata();
        headers.put(CLUSTER, cluster.toString());
        headers.put(ENGINE, engine);
        return headers;
    }

    private static MethodDescriptor<Frame, Bytes> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.newBuilder(FRAMES, ANSWERS)
                .setType(type)
                .setFullMethodName(SERVICE + "/" + name)
                .build();
    }
}
