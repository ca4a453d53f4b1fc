package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

class ClusterCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final LogOps.Of META = new LogOps.Of(ShardId.METADATA);
    private static final String HELLO =
            "{'featureLevels':{'oldest':1,'newest':13},'node':'n1','peer':'n1.0000000000000001','address':'n1:1'}";

    /** A command that may have changed something ends as indeterminate, and {@code log tail --follow} does not retry then. */
    @Test
    void checksOfTheLogDoNotCountAsChanges() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) -> {
                    throw new AdminException("BEHIND", "not applied yet");
                }))
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        try (ClusterCalls calls = new ClusterCalls(List.of(address), Optional.empty(), TIMEOUT, TIMEOUT, line -> {})) {
            for (AdminOperation<?, ?> operation :
                    List.of(LogOps.OUTCOMES, LogOps.FORK, LogOps.SLOTS, LogOps.CHECK_ARCHIVE, ShardOps.OPEN)) {
                assertThatThrownBy(() -> calls.send(address, operation, DescriptorJson.object(), TIMEOUT))
                        .hasMessageContaining("not applied yet");
                assertThat(calls.mayHaveChanged()).as(operation.name()).isEqualTo(operation == ShardOps.OPEN);
            }
        } finally {
            server.shutdownNow();
        }
    }

    /** The newest feature level of release 0.8 is 12, and that of 0.9 is 13. */
    @Test
    void aNodeBeforeReleaseNineIsRefusedByNameAndOneOfThatReleasePasses() throws IOException {
        AtomicReference<String> reply = new AtomicReference<>(HELLO.replace("13", "12"));
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) ->
                        CompletableFuture.completedFuture(Bytes.utf8(reply.get().replace('\'', '"')))))
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        String refusal = "the node at " + address + " runs a release before Quorate 0.9; upgrade all nodes";
        try (ClusterCalls calls = new ClusterCalls(List.of(address), Optional.empty(), TIMEOUT, TIMEOUT, line -> {})) {
            assertThatThrownBy(() -> calls.call(address, NodeOps.HELLO, AdminOperation.EMPTY))
                    .hasMessageContaining(refusal);
            assertThatThrownBy(() -> calls.locateLeader(ShardId.METADATA, List.of()))
                    .hasMessageContaining(refusal);

            reply.set(HELLO);
            assertThat(calls.call(address, NodeOps.HELLO, AdminOperation.EMPTY)
                            .node()
                            .value())
                    .isEqualTo("n1");
            assertThat(calls.call(address, StatusRequest.STATUS, StatusRequest.ALL)
                            .node()
                            .value())
                    .isEqualTo("n1");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aNodeThatIsStartingOrDoesNotTellItsLevelsIsNotTakenForAnOldOne() throws IOException {
        AtomicReference<String> reply =
                new AtomicReference<>(HELLO.replace("'node'", "'problem':'it is starting','node'"));
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) ->
                        CompletableFuture.completedFuture(Bytes.utf8(reply.get().replace('\'', '"')))))
                .build()
                .start();
        String address = "127.0.0.1:" + server.getPort();
        try (ClusterCalls calls = new ClusterCalls(List.of(address), Optional.empty(), TIMEOUT, TIMEOUT, line -> {})) {
            assertThat(calls.call(address, NodeOps.HELLO, AdminOperation.EMPTY).problem())
                    .contains("it is starting");

            reply.set(HELLO.replace("'featureLevels':{'oldest':1,'newest':13},", ""));
            assertThat(calls.call(address, StatusRequest.STATUS, StatusRequest.ALL)
                            .featureLevels())
                    .isEmpty();
        } finally {
            server.shutdownNow();
        }
    }

    /** The checkpoint ends only when the caller reports that it is waiting, which is several timeouts after the start. */
    @Test
    void aLongCallOutlastsItsDeadlineOnlyWhileItsNodeAnswers() throws IOException {
        CompletableFuture<Bytes> reported = new CompletableFuture<>();
        AtomicBoolean frozen = new AtomicBoolean();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) -> {
                    if (frozen.get()) {
                        throw new AdminException(AdminClient.NO_ANSWER, "frozen");
                    }
                    frozen.compareAndSet(false, operation.equals("digest"));
                    return switch (operation) {
                        case "checkpoint" ->
                            reported.thenApply(line -> Bytes.utf8(json.utf8().replace("timeoutMillis", "lsn")));
                        case "digest" -> new CompletableFuture<>();
                        default -> CompletableFuture.completedFuture(Bytes.utf8(HELLO.replace('\'', '"')));
                    };
                }))
                .build()
                .start();
        Peer peer = new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:" + server.getPort(), Role.VOTER);
        try (ClusterCalls calls = new ClusterCalls(
                List.of(peer.address()),
                Optional.empty(),
                Duration.ofSeconds(1),
                TIMEOUT,
                line -> reported.complete(Bytes.utf8(line)))) {
            calls.binding().bind(new ClusterId(new UUID(1, 1)));
            assertThatThrownBy(() -> calls.callLong(peer, LogOps.CHECKPOINT, META, calls.deadline()))
                    .hasMessageContaining("does not answer");

            calls.followProgress();
            assertThat(calls.callLong(peer, LogOps.CHECKPOINT, META, calls.deadline())
                            .lsn()
                            .value())
                    .as("the timeout that the node was given")
                    .isEqualTo(AdminProtocol.MOST_TIMEOUT.toMillis());
            assertThat(reported.join().utf8()).isEqualTo("waiting for n1 to finish 'checkpoint'");
            assertThatThrownBy(() -> calls.callLong(peer, LogOps.DIGEST, META, calls.deadline()))
                    .hasMessage("frozen");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aCallerDoesNotGiveUpAfterOneUnansweredSearch() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminService((operation, json, principal) -> {
                    throw new AdminException(AdminClient.NO_ANSWER, "frozen");
                }))
                .build()
                .start();
        List<String> seeds = List.of("127.0.0.1:" + server.getPort());
        try (ClusterCalls calls = new ClusterCalls(seeds, Optional.empty(), TIMEOUT, Duration.ZERO, line -> {})) {
            for (String error : List.of("UNREACHABLE", "NO_NODE")) {
                assertThatThrownBy(calls::cluster)
                        .isInstanceOfSatisfying(
                                AdminException.class, e -> assertThat(e.error()).isEqualTo(error));
            }
        } finally {
            server.shutdownNow();
        }
    }
}
