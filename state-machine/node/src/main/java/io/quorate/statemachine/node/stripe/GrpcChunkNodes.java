package io.quorate.statemachine.node.stripe;

import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.raft.NodeChannels;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.ChunkService;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.TaskThreads;
import io.quorate.wal.stripe.chunk.ChunkAnswer;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Nodes of a cluster that hold chunks, reached at the port on which they serve clients. Thread-safe. */
public final class GrpcChunkNodes implements ChunkNodes, AutoCloseable {
    /** What a slow disk reads, where all of a file has to be read. */
    private static final long READ_BYTES_PER_SECOND = 20 << 20;

    private static final long READ_ALL_SECONDS = 60;

    /** A chunk waits behind some 24 MiB of others, and now and then for a sync; one that fails ends a file of any length. */
    private static final long WRITE_SECONDS = 30;
    /** Readers ask for another chunk long before. */
    private static final long READ_SECONDS = 15;

    private static final long OTHERWISE_SECONDS = 5;
    private static final long PAUSE_MILLIS = 20;

    private final Supplier<ClusterId> cluster;
    private final Supplier<Map<NodeId, ChunkHost>> hosts;
    private final NodeChannels channels;

    /**
     * @param cluster that of the caller, not that of whoever answers at some address; asked for with each call
     * @param hosts all nodes that may hold chunks, now
     */
    public GrpcChunkNodes(Supplier<ClusterId> cluster, Supplier<Map<NodeId, ChunkHost>> hosts, Optional<TlsFiles> tls) {
        this(cluster, hosts, new NodeChannels(tls, Optional.empty()));
    }

    /** The same over given channels, which this instance closes. */
    public GrpcChunkNodes(Supplier<ClusterId> cluster, Supplier<Map<NodeId, ChunkHost>> hosts, NodeChannels channels) {
        this.cluster = cluster;
        this.hosts = hosts;
        this.channels = channels;
    }

    @Override
    public Set<NodeId> all() {
        return hosts.get().keySet();
    }

    @Override
    public String zone(NodeId node) {
        ChunkHost host = hosts.get().get(node);
        return host == null ? "" : host.zone();
    }

    @Override
    public Map<NodeId, ChunkUse> setAside() {
        Map<NodeId, ChunkUse> uses = new TreeMap<>();
        hosts.get().forEach((node, host) -> uses.put(node, host.use()));
        uses.values().removeIf(ChunkUse.NORMAL::equals);
        return uses;
    }

    @Override
    public CompletableFuture<Bytes> call(NodeId node, ChunkRequest request) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        ChunkHost host = hosts.get().get(node);
        if (host == null) {
            answer.completeExceptionally(
                    new ChunkException(Problem.UNREACHABLE, "node " + node + " is not part of the cluster any more"));
            return answer;
        }
        long seconds = patienceSeconds(request);
        new Attempt(node, host.address(), request, System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds), answer)
                .start();
        return answer;
    }

    private static long patienceSeconds(ChunkRequest request) {
        ChunkFile file = request.file();
        long readAll = READ_ALL_SECONDS + request.number() * file.chunkBytes() / READ_BYTES_PER_SECOND;
        return switch (request.operation()) {
            // in the first place of an object there is nothing yet
            case BEGIN -> file.epoch().equals(file.version()) ? READ_ALL_SECONDS : readAll;
            case FINISH -> readAll;
            case WRITE, REPAIR -> WRITE_SECONDS;
            case READ -> READ_SECONDS;
            default -> OTHERWISE_SECONDS;
        };
    }

    /** One try of a call; a node that is busy is tried again until the deadline. */
    private final class Attempt extends ClientCall.Listener<WireMessage> {
        private final NodeId node;
        private final String address;
        private final ChunkRequest request;
        private final long deadline;
        private final CompletableFuture<Bytes> answer;
        private boolean reached;

        Attempt(NodeId node, String address, ChunkRequest request, long deadline, CompletableFuture<Bytes> answer) {
            this.node = node;
            this.address = address;
            this.request = request;
            this.deadline = deadline;
            this.answer = answer;
        }

        void start() {
            ClientCall<WireMessage, WireMessage> call = channels.to(address)
                    .newCall(
                            QuorateMethods.CHUNKS,
                            CallOptions.DEFAULT.withDeadlineAfter(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            call.start(this, ChunkService.meantFor(cluster.get(), node));
            call.request(2);
            call.sendMessage(WireMessage.of(List.of(request.encodeHeader(), request.frame())));
            call.halfClose();
        }

        @Override
        public void onHeaders(Metadata headers) {
            reached = true;
        }

        @Override
        public void onMessage(WireMessage message) {
            try {
                answer.complete(ChunkAnswer.read(message.joined()));
            } catch (ChunkException e) {
                if (e.problem() == Problem.BUSY && deadline - System.nanoTime() > 0) {
                    TaskThreads.after(Duration.ofMillis(PAUSE_MILLIS))
                            .execute(() -> new Attempt(node, address, request, deadline, answer).start());
                } else {
                    answer.completeExceptionally(e);
                }
            } catch (CorruptFormatException e) {
                answer.completeExceptionally(new ChunkException(Problem.REFUSED, e.getMessage(), e));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                channels.reconnect(address);
                String why = ConnectionProblem.of(status, reached).text();
                answer.completeExceptionally(
                        new ChunkException(Problem.UNREACHABLE, "node at " + address + ": " + why));
            }
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
