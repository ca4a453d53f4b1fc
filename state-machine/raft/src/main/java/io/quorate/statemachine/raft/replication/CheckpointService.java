package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.shard.apply.AppliedState;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.transfer.CheckpointRequest;
import io.quorate.wal.transfer.CheckpointSender;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the checkpoints of a node's Raft groups to a {@link CheckpointFetch}. A request names the apply versions that its sender has, so
 * that no checkpoint is copied in vain. Thread-safe.
 *
 * <pre>
 * oldest:4 newest:4 {@link CheckpointRequest}
 * </pre>
 */
public final class CheckpointService implements PeerTransport.Receiver {
    private static final Logger log = LoggerFactory.getLogger(CheckpointService.class);

    private final Function<UUID, Optional<AppliedState>> states;
    private final Executor disk;
    private final CheckpointSender sender;
    private volatile boolean used;

    /** @param links a directory of its own, on the file system of the checkpoints */
    public CheckpointService(Path links, Function<UUID, Optional<AppliedState>> states, Executor disk)
            throws IOException {
        this.states = states;
        this.disk = disk;
        this.sender = new CheckpointSender(
                links,
                group -> new Described(
                        stateOf(group)
                                .checkpoints()
                                .newest()
                                .orElseThrow(() -> new IOException("it has no checkpoint")),
                        Bytes.EMPTY));
    }

    static Bytes request(VersionRange supported, Bytes step) {
        return new Encoder()
                .i32(supported.oldest())
                .i32(supported.newest())
                .raw(step)
                .toBytes();
    }

    private AppliedState stateOf(UUID group) throws IOException {
        return states.apply(group)
                .filter(state -> !state.isWitness())
                .orElseThrow(() -> new IOException("it has no data of group " + group));
    }

    @Override
    public void receive(Bytes message) {
        throw new IllegalArgumentException("the Raft engine takes no messages on this transport");
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        used = true;
        return CompletableFuture.supplyAsync(
                () -> Decoder.decode(
                        "a request for a checkpoint",
                        request,
                        in -> answer(new VersionRange(in.i32(), in.i32()), CheckpointRequest.decode(in.rest()))),
                disk);
    }

    private Bytes answer(VersionRange supported, CheckpointRequest request) {
        try {
            if (request.step() == CheckpointRequest.Step.BEGIN) {
                int version = stateOf(request.group()).checkpointVersion();
                if (!supported.contains(version)) {
                    throw new IOException("its checkpoint is of apply version " + version);
                }
            }
            return sender.answer(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Ends abandoned transfers in the background. */
    public void expire() {
        if (used) {
            disk.execute(() -> {
                try {
                    sender.expire(System.nanoTime());
                } catch (IOException e) {
                    log.warn("cannot delete the links of an abandoned checkpoint transfer", e);
                }
            });
        }
    }
}
