package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.SenderHeader;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Paxos shard and a Raft shard on three nodes with TLS and roles. Node n3 has frames turned off. */
@Tag("integration")
class SecuredFramesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final AccessPolicy POLICY = AccessPolicy.builder()
            .certificate("n*", AccessRole.NODE)
            .certificate("writer", AccessRole.WRITER)
            .build();
    private static final List<QuorateNode> NODES = new ArrayList<>();
    private static final List<String> ADDRESSES = new ArrayList<>();
    /** The receiver, service and sender of the messages that came in frames. */
    private static final Set<String> FRAMED = ConcurrentHashMap.newKeySet();

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;

    private record Observer(String node) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String stream =
                    node + " " + call.getMethodDescriptor().getServiceName() + " " + headers.get(SenderHeader.KEY);
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (StackWalker.getInstance()
                            .walk(stack ->
                                    stack.anyMatch(frame -> frame.getClassName().endsWith(".FrameSocket")))) {
                        FRAMED.add(stream);
                    }
                    super.onMessage(message);
                }
            };
        }
    }

    @BeforeAll
    static void start() throws Exception {
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3");
        try (LocalCluster ports = LocalCluster.daemons(directory)) {
            IntStream.rangeClosed(1, 3).mapToObj(ports::address).forEach(ADDRESSES::add);
        }
        for (String address : ADDRESSES) {
            String name = "n" + (NODES.size() + 1);
            NodeBuilder builder = QuorateNode.builder(name, address, directory.resolve(name))
                    .bootstrap(ADDRESSES)
                    .initialShard("data", "kv", new Consensus("paxos", Map.of()))
                    .initialShard("raft", "kv")
                    .tls(credentials.certificate(name))
                    .access(POLICY)
                    .raft(RatisSettings.manyShards().withFrames(!name.equals("n3")));
            NodeModules.intercept(builder, new Observer(name));
            NODES.add(builder.start());
        }
        for (QuorateNode node : NODES) {
            node.awaitFormed(TIMEOUT);
        }
        CommandRun.run("leader transfer data n1 --server " + ADDRESSES.get(0) + credentials.certificateOptions("n1"));
    }

    @AfterAll
    static void stop() throws IOException {
        for (QuorateNode node : NODES) {
            node.close();
        }
    }

    @Test
    void aWriterAndTheEngineMoveToFramesWhereRolesStillApply() {
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(ADDRESSES.get(0)).withTls(credentials.certificate("writer")))) {
            Supplier<AppendOutcome> put = () -> client.shard(new ShardId("data"))
                    .append(
                            KvCommand.put(Bytes.utf8("key"), Bytes.utf8("value"))
                                    .encode(),
                            WriteConcern.ALL,
                            TIMEOUT)
                    .join();
            await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(put.get()).isInstanceOf(Committed.class);
                assertThat(FRAMED)
                        .contains("n1 quorate.v1.Client null", "n1 quorate.Engine n2", "n2 quorate.Engine n1");
            });
            assertThat(FRAMED).noneMatch(stream -> stream.contains("n3"));

            NODES.get(0)
                    .access()
                    .update(AccessPolicy.builder()
                            .certificate("n*", AccessRole.NODE)
                            .build());
            assertThat(put.get())
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
        } finally {
            NODES.get(0).access().update(POLICY);
        }
    }

    @Test
    void raftEntriesOfAllSizesMoveToFramesAndStopWhenTheLeaderLosesItsRole() {
        CommandRun.run("leader transfer raft n1 --server " + ADDRESSES.get(0) + credentials.certificateOptions("n1"));
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(ADDRESSES.get(0)).withTls(credentials.certificate("writer")))) {
            BiFunction<Integer, Duration, Committed> put =
                    (length, timeout) -> (Committed) client.shard(new ShardId("raft"))
                            .append(
                                    KvCommand.put(Bytes.utf8("key"), Bytes.wrap(new byte[length]))
                                            .encode(),
                                    WriteConcern.ALL,
                                    timeout)
                            .join();
            await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).untilAsserted(() -> {
                FRAMED.clear();
                assertThat(put.apply(1, TIMEOUT).missing()).isEmpty();
                assertThat(FRAMED).anyMatch(stream -> stream.startsWith("n2 ratis."));
            });
            for (int length = 1; length <= 1 << 17; length *= 2) {
                assertThat(put.apply(length, TIMEOUT).missing()).isEmpty();
            }

            NODES.get(1)
                    .access()
                    .update(AccessPolicy.builder()
                            .certificate("n2", AccessRole.NODE)
                            .certificate("n3", AccessRole.NODE)
                            .build());
            assertThat(put.apply(1, Duration.ofSeconds(2)).missing())
                    .anyMatch(peer -> peer.toString().startsWith("n2"));
            NODES.get(1).access().update(POLICY);
            assertThat(put.apply(1, TIMEOUT).missing()).isEmpty();
        } finally {
            NODES.get(1).access().update(POLICY);
        }
    }

    @ParameterizedTest
    @CsvSource({"writer, 2", "reader, -1"})
    void aTicketIsValidOnlyWithTheCertificateOfItsCall(String holder, int firstByte) throws Exception {
        ManagedChannel channel = GrpcWiring.connect(ADDRESSES.get(0), Optional.of(credentials.certificate("writer")));
        NodeAddress node = NodeAddress.parse(ADDRESSES.get(0));
        TlsFiles files = credentials.certificate(holder);
        SSLContext context = SSLContext.getInstance(TlsFiles.PROTOCOL);
        context.init(new KeyManager[] {TlsManagers.keys(files)}, new TrustManager[] {TlsManagers.trust(files)}, null);
        byte[] ticket = ticket(channel).getBytes(StandardCharsets.US_ASCII);
        try (Socket plain = new Socket(node.host(), node.port())) {
            plain.setSoTimeout((int) TIMEOUT.toMillis());
            plain.getOutputStream().write(0xF1);
            Socket secured = context.getSocketFactory().createSocket(plain, node.host(), node.port(), true);
            secured.getOutputStream()
                    .write(ByteBuffer.allocate(5 + ticket.length)
                            .put((byte) 1)
                            .putInt(ticket.length)
                            .put(ticket)
                            .array());
            assertThat(secured.getInputStream().read()).isEqualTo(firstByte);
        } finally {
            channel.shutdownNow();
        }
    }

    private static String ticket(ManagedChannel channel) throws Exception {
        CompletableFuture<Metadata> answer = new CompletableFuture<>();
        Metadata request = new Metadata();
        request.put(Metadata.Key.of("quorate-frames", Metadata.ASCII_STRING_MARSHALLER), "1");
        channel.newCall(QuorateMethods.STREAM, CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onHeaders(Metadata headers) {
                                answer.complete(headers);
                            }
                        },
                        request);
        return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .get(Metadata.Key.of("quorate-frames-ticket", Metadata.ASCII_STRING_MARSHALLER));
    }
}
