package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.replication.Invitation.Reply;
import io.quorate.statemachine.raft.storage.RatisCheckpoints;
import io.quorate.statemachine.raft.sync.SnapshotInstallSync.Check;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.engine.TransferBudget.Permit;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.transfer.CheckpointDownload;
import io.quorate.wal.transfer.CheckpointReceiver;
import io.quorate.wal.transfer.CheckpointReceiver.Order;
import io.quorate.wal.transfer.CheckpointRequest;
import io.quorate.wal.transfer.CheckpointSender;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and fetches the checkpoints of a node's Raft groups. A request is an {@link Invitation}, or a step of a download. The latter names
 * the apply versions that its sender accepts, so that no checkpoint is copied in vain. Thread-safe.
 *
 * <pre>
 * oldest:4 newest:4 {@link CheckpointRequest}
 * </pre>
 */
public final class CheckpointService implements PeerTransport.Receiver {
    private static final Logger log = LoggerFactory.getLogger(CheckpointService.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    /** An open Raft group. */
    public interface Group {
        AppliedState state();

        InvitedFetch invited();

        LogProgress progress();
    }

    /** The member from which a checkpoint is fetched, with its recorded address. */
    record Sender(PeerId id, String address) {}

    private final HostContext host;
    private final Function<UUID, Optional<? extends Group>> groups;
    private final Executor threads;
    private final CheckpointSender sender;
    private final CheckpointReceiver receiver;
    private final ChunkBuffers.Pool buffers = new ChunkBuffers.Pool();
    private volatile boolean used;

    /** @param threads runs the downloads, and must not queue */
    public CheckpointService(HostContext host, Function<UUID, Optional<? extends Group>> groups, Executor threads)
            throws IOException {
        this.host = host;
        this.groups = groups;
        this.threads = threads;
        this.sender = new CheckpointSender(host.outgoingCheckpoints(), new Checkpoints(), host.transfers());
        this.receiver = new CheckpointReceiver(host.incomingCheckpoints(), host.self(), host.transfers(), threads);
    }

    private final class Checkpoints implements CheckpointSender.Source {
        @Override
        public Described newest(UUID group) throws IOException {
            Optional<StateCheckpoint> newest = stateOf(group).checkpoints().newest();
            return new Described(newest.orElseThrow(() -> new IOException("it has no checkpoint")), Bytes.EMPTY);
        }

        /** Ratis needs the checkpoint's last entry in the log, unless the checkpoint is the newest. */
        @Override
        public Optional<Described> retain(UUID group, long index) throws IOException {
            LogProgress progress = groups.apply(group).map(Group::progress).orElse(LogProgress.NONE);
            if (progress.equals(LogProgress.NONE)) {
                throw new IOException("its replica is not open yet");
            }
            return progress.first() < 0 || progress.first() > index
                    ? Optional.empty()
                    : stateOf(group).checkpoints().retain(index).map(found -> new Described(found, Bytes.EMPTY));
        }

        @Override
        public Map<String, Integer> checksumsOf(Path checkpoint) throws IOException {
            return host.checksumsOf(checkpoint);
        }

        @Override
        public boolean omits(String file) {
            return RatisCheckpoints.isSidecar(file);
        }

        @Override
        public boolean isUrgent(UUID group) {
            return groups.apply(group).filter(open -> isMetadata(open.state())).isPresent();
        }

        @Override
        public void sending(UUID group, long index, long sizeBytes) {
            groups.apply(group).ifPresent(open -> open.state().checkpoints().sending(index, sizeBytes));
        }

        @Override
        public void abandoned(UUID group, long index) {
            groups.apply(group).ifPresent(open -> open.state().checkpoints().abandon(index));
        }
    }

    private static boolean isMetadata(AppliedState state) {
        return state.descriptor().shard().equals(ShardId.METADATA);
    }

    private AppliedState stateOf(UUID group) throws IOException {
        return groups.apply(group)
                .map(Group::state)
                .filter(state -> !state.isWitness())
                .orElseThrow(() -> new IOException("it has no data of group " + group));
    }

    @Override
    public void receive(Bytes message) {
        throw new IllegalArgumentException("the Raft engine takes no messages on this transport");
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        if (Invitation.isIn(request)) {
            return answer(Invitation.decode(request)).thenApply(Reply::encode);
        }
        used = true;
        return Decoder.decode(
                "a request for a checkpoint",
                request,
                in -> answer(new VersionRange(in.i32(), in.i32()), CheckpointRequest.decode(in.rest())));
    }

    /** Never fails, because the leader would conclude that this node cannot fetch. */
    private CompletableFuture<Reply> answer(Invitation invitation) {
        return CompletableFuture.supplyAsync(
                        () -> groups.apply(invitation.group()), host.executors().workers())
                .thenCompose(group -> group.map(open -> open.invited().answer(invitation))
                        .orElseGet(() -> CompletableFuture.completedFuture(Reply.failed("its replica is not open"))))
                .exceptionally(failure -> Reply.failed(String.valueOf(failure.getMessage())));
    }

    private CompletableFuture<Bytes> answer(VersionRange supported, CheckpointRequest request) {
        try {
            if (request.step() == CheckpointRequest.Step.BEGIN) {
                int version = stateOf(request.group()).checkpointVersion();
                if (!supported.contains(version)) {
                    throw new IOException("its checkpoint is of apply version " + version);
                }
            }
            return sender.answer(request, host.executors().readers());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    CompletableFuture<Reply> invite(String address, Invitation invitation) {
        return host.transport().call(address, invitation.encode(), CALL_TIMEOUT).thenApply(Reply::decode);
    }

    /** Fetches a checkpoint, and checks that it may replace the replica's state. */
    CheckpointDownload<StateCheckpoint> fetch(
            ReplicaDriver driver, Sender from, long minIndex, VersionRange accepted, CopyRoom room, Check lastCheck) {
        Function<Bytes, CompletableFuture<Bytes>> peer = step -> {
            Encoder request = new Encoder().i32(accepted.oldest()).i32(accepted.newest());
            String address = host.addresses().addressOf(from.id(), from.address());
            return host.transport().call(address, request.raw(step).toBytes(), CALL_TIMEOUT);
        };
        AppliedState state = driver.state();
        Order order = new Order(state.descriptor().groupId(), minIndex, isMetadata(state), peer, room);
        return receiver.start(order, (received, filesChecked) -> {
            driver.verify(received.checkpoint(), filesChecked);
            lastCheck.accept(received.checkpoint().directory());
            return received.checkpoint();
        });
    }

    void giveBack(UUID group, StateCheckpoint unused) {
        receiver.giveBack(group, unused.directory());
    }

    /** Deletes what a deleted group has received. */
    public void discard(UUID group) {
        receiver.discard(group);
    }

    /** Returns a permit for a checkpoint that Ratis pushes, if one is free. */
    Optional<Permit> tryToPush(AppliedState state) {
        return host.transfers().sending().tryAcquire(isMetadata(state));
    }

    ChunkBuffers.Pool buffers() {
        return buffers;
    }

    boolean isDamaged(UUID group) {
        return host.hasDamagedCheckpoints(group);
    }

    /** Ends abandoned transfers in the background. */
    public void expire() {
        try {
            receiver.expire(System.nanoTime(), host.room().isShort());
        } catch (IOException e) {
            log.warn("cannot delete the parts of an abandoned checkpoint transfer", e);
        }
        if (used) {
            threads.execute(() -> {
                try {
                    sender.expire(System.nanoTime(), host.room().isShort());
                    sender.limitReplaced(host.room().pinnableBytes());
                } catch (IOException e) {
                    log.warn("cannot delete the links of an abandoned checkpoint transfer", e);
                }
            });
        }
    }
}
