package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Opens a damaged gossip replica again, on its newest intact checkpoint and the intact parts of all replicas' logs. Thread-safe; calls block.
 *
 * <pre>
 * request  version:1 group:uuid request:bytes, as in {@link CombinableLog#answer}
 * </pre>
 */
final class MultiMasterRebuild implements PeerTransport.Receiver {
    private static final int VERSION = 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HostResources host;
    private final ShardLives lives;
    private final ReadableLogs readable;
    private final PeerTransport transport;

    MultiMasterRebuild(HostResources host, ShardLives lives, ReadableLogs readable) {
        this.host = host;
        this.lives = lives;
        this.readable = readable;
        this.transport = host.transportOf("combine");
        transport.serve(this);
    }

    /** As {@link ReplicaRecovery#combine}. */
    Optional<CombinableLog.Reach> run(ShardDescriptor shard, List<String> addresses, Optional<ReplicaRoster> roster)
            throws IOException {
        List<CombinableLog.Other> others = addresses.stream()
                .<CombinableLog.Other>map(address -> request -> ask(address, shard.groupId(), request))
                .toList();
        if (roster.isEmpty()) {
            return lives.previewRebuild(
                    shard, log -> log.preview(positionOf(shard, readable.intactCheckpoint(shard)), others));
        }
        return lives.rebuild(shard, log -> {
            Optional<StateCheckpoint> checkpoint = readable.intactCheckpoint(shard);
            CombinableLog.Reach reach = log.replace(positionOf(shard, checkpoint), others, host.self(), roster.get());
            deleteOthers(shard, checkpoint);
            return reach;
        });
    }

    private Optional<Bytes> positionOf(ShardDescriptor shard, Optional<StateCheckpoint> checkpoint) throws IOException {
        Path scratch = host.directory().live(shard.groupId());
        try (StateStore store = host.settings().stores().open(scratch, checkpoint.map(StateCheckpoint::directory))) {
            return CheckpointedStore.viewOf(store).position();
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /** The new log continues only this checkpoint. The set-aside copy has links to the others. */
    private void deleteOthers(ShardDescriptor shard, Optional<StateCheckpoint> intact) throws IOException {
        Path checkpoints = host.directory().checkpointsOf(shard);
        for (StateCheckpoint checkpoint : new CheckpointStorage(checkpoints).list()) {
            if (!Optional.of(checkpoint).equals(intact)) {
                DurableFiles.deleteTree(checkpoint.directory());
                DurableFiles.syncDirectory(checkpoints);
            }
        }
    }

    private Bytes ask(String address, UUID group, Bytes request) throws IOException {
        try {
            return transport
                    .call(
                            address,
                            new Encoder().u8(VERSION).uuid(group).bytes(request).toBytes(),
                            TIMEOUT)
                    .join();
        } catch (CompletionException e) {
            throw new IOException(
                    "the log at " + address + " cannot be read: " + e.getCause().getMessage(), e);
        }
    }

    @Override
    public void receive(Bytes message) {
        throw new CorruptFormatException("the protocol that combines logs has only calls");
    }

    /** It takes no lock, so that two nodes may ask each other. A log that is deleted meanwhile only yields fewer batches. */
    @Override
    public CompletableFuture<Bytes> answer(Bytes message) {
        Map.Entry<UUID, Bytes> request = Decoder.decode("a read of a damaged log", message, in -> {
            in.version(VERSION);
            return Map.entry(in.uuid(), in.bytes());
        });
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return lives.damagedLog(request.getKey())
                                .orElseThrow(() -> new IOException("its replica is no longer closed"))
                                .answer(request.getValue());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                host.executors().readers());
    }
}
