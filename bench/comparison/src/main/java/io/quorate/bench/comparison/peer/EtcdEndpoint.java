package io.quorate.bench.comparison.peer;

import io.quorate.bench.system.KeyValueTarget;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.InsecureChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.TlsChannelCredentials;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** A client of etcd's gRPC API, version 3. It needs so few fields that it addresses them by number. */
final class EtcdEndpoint implements PeerEndpoint {
    private static final MethodDescriptor<byte[], byte[]> PUT = method("KV/Put");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method("KV/Range");
    private static final MethodDescriptor<byte[], byte[]> STATUS = method("Maintenance/Status");
    private static final MethodDescriptor<byte[], byte[]> MOVE_LEADER = method("Maintenance/MoveLeader");

    private static final int REQUEST_KEY = 1;
    private static final int REQUEST_VALUE = 2;
    private static final int MOVE_TARGET = 1;
    private static final int RANGE_ENTRIES = 2;
    private static final int ENTRY_VALUE = 5;
    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER = 2;

    private final ManagedChannel channel;
    private final IntFunction<EtcdEndpoint> members;

    EtcdEndpoint(String host, int port, Optional<TlsFiles> tls, IntFunction<EtcdEndpoint> members) throws IOException {
        ChannelCredentials credentials = tls.isEmpty()
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(tls.get().trusted().toFile())
                        .keyManager(
                                tls.get().certificate().toFile(),
                                tls.get().privateKey().toFile())
                        .build();
        this.channel = Grpc.newChannelBuilderForAddress(host, port, credentials)
                .proxyDetector(address -> null)
                .directExecutor()
                .disableRetry()
                .build();
        this.members = members;
    }

    @Override
    public CompletableFuture<Void> put(long key, byte[] value) {
        byte[] name = KeyValueTarget.encode(key);
        byte[] request = new byte
                [CodedOutputStream.computeByteArraySize(REQUEST_KEY, name)
                        + CodedOutputStream.computeByteArraySize(REQUEST_VALUE, value)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(request);
            out.writeByteArray(REQUEST_KEY, name);
            out.writeByteArray(REQUEST_VALUE, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return call(PUT, request).thenAccept(header -> {});
    }

    @Override
    public CompletableFuture<byte[]> get(long key) {
        ByteString name = ByteString.copyFrom(KeyValueTarget.encode(key));
        return call(
                        RANGE,
                        message(REQUEST_KEY, UnknownFieldSet.Field.newBuilder().addLengthDelimited(name)))
                .thenApply(range -> bytes(bytes(range, RANGE_ENTRIES), ENTRY_VALUE));
    }

    @Override
    public CompletableFuture<?> confirmLeader() {
        return status().thenAccept(status -> {
            if (number(status, STATUS_LEADER) != memberId(status)) {
                throw new IllegalStateException("this member does not lead");
            }
        });
    }

    @Override
    public CompletableFuture<?> transferTo(int server) {
        return members.apply(server)
                .status()
                .thenCompose(status -> call(
                        MOVE_LEADER,
                        message(MOVE_TARGET, UnknownFieldSet.Field.newBuilder().addVarint(memberId(status)))));
    }

    private CompletableFuture<byte[]> status() {
        // Otherwise gRPC's backoff would hide a restarted member for seconds.
        channel.resetConnectBackoff();
        return call(STATUS, new byte[0]);
    }

    private static long memberId(byte[] status) {
        return number(bytes(status, STATUS_HEADER), HEADER_MEMBER);
    }

    private static byte[] message(int number, UnknownFieldSet.Field.Builder field) {
        return UnknownFieldSet.newBuilder()
                .addField(number, field.build())
                .build()
                .toByteArray();
    }

    private static byte[] bytes(byte[] message, int number) {
        return field(message, number).getLengthDelimitedList().stream()
                .findFirst()
                .orElse(ByteString.EMPTY)
                .toByteArray();
    }

    private static long number(byte[] message, int number) {
        return field(message, number).getVarintList().stream().findFirst().orElse(0L);
    }

    private static UnknownFieldSet.Field field(byte[] message, int number) {
        try {
            return UnknownFieldSet.parseFrom(message).getField(number);
        } catch (IOException e) {
            throw new UncheckedIOException("etcd sent a malformed answer", e);
        }
    }

    private CompletableFuture<byte[]> call(MethodDescriptor<byte[], byte[]> method, byte[] request) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(channel.newCall(method, CallOptions.DEFAULT), request, new StreamObserver<>() {
            @Override
            public void onNext(byte[] message) {
                answer.complete(message);
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        MethodDescriptor.Marshaller<byte[]> raw = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] message) {
                return new ByteArrayInputStream(message);
            }

            @Override
            public byte[] parse(InputStream message) {
                try {
                    return message.readNBytes(message.available());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        return MethodDescriptor.newBuilder(raw, raw)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
