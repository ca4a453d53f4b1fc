package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.chunk.ChunkAnswer;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.NodeChunks;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.ratis.thirdparty.io.grpc.BindableService;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * Holds chunks of striped objects for others. Called by threads of the server's own pool, which wait for the disk; who asks for more than
 * {@link #MOST_AT_ONCE} things at a time is told to come again. A request names the cluster and the node that it is meant for, and
 * anybody else refuses it: an address may have passed on to another node, of any cluster.
 */
public final class ChunkService implements BindableService {
    private static final int MOST_AT_ONCE = 32;

    private static final Metadata.Key<String> MEANT = Metadata.Key.of("quorate-node", Metadata.ASCII_STRING_MARSHALLER);

    private final String self;
    private final NodeChunks chunks;
    private final Semaphore free = new Semaphore(MOST_AT_ONCE);

    public ChunkService(ServedNode node, NodeChunks chunks) {
        this.self = name(node.cluster(), node.self().node());
        this.chunks = Objects.requireNonNull(chunks, "chunks");
    }

    /** Headers of a request to a node, whichever life of its disk it is in: chunks are rebuilt on a new one. */
    public static Metadata meantFor(ClusterId cluster, NodeId node) {
        Metadata headers = new Metadata();
        headers.put(MEANT, name(cluster, node));
        return headers;
    }

    private static String name(ClusterId cluster, NodeId node) {
        return cluster + "/" + node;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(QuorateMethods.CHUNK_SERVICE)
                .addMethod(
                        QuorateMethods.CHUNKS,
                        (call, headers) -> new UnaryListener(
                                call,
                                message -> CompletableFuture.completedFuture(
                                        answer(headers, ChunkRequest.decode(message)))))
                .build();
    }

    private WireMessage answer(Metadata headers, ChunkRequest request) {
        String meant = Objects.requireNonNullElse(headers.get(MEANT), "nobody");
        ChunkAnswer answer;
        if (!meant.equals(self)) {
            answer = ChunkAnswer.failed(new ChunkException(
                    Problem.REFUSED,
                    "the request is meant for " + meant + ", and node " + self + " is at that address"));
        } else if (!free.tryAcquire()) {
            answer = ChunkAnswer.failed(new ChunkException(Problem.BUSY, "this node has enough to do with chunks"));
        } else {
            try {
                answer = ChunkAnswer.of(chunks.handle(request));
            } catch (ChunkException e) {
                answer = ChunkAnswer.failed(e);
            } finally {
                free.release();
            }
        }
        return WireMessage.of(List.of(Bytes.wrap(new byte[] {answer.code()}), answer.value()));
    }
}
