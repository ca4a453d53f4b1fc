package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardDirectory;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.BindableService;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** Takes what primaries send to the standbys of this node: over gRPC, or by whoever calls {@link #take}. Thread-safe. */
public final class ShipService implements BindableService {
    /** For a standby's group to commit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Batches of up to this size, which include those of the default size, never wait for others. */
    private static final int SMALL_BYTES = 512 << 10;

    private final int maxUncompressedBytes;
    /** One permit for each uncompressed byte that is being decoded, since the objects take many times that. */
    private final Semaphore decoding;

    private final ShardDirectory shards;
    private final Function<ShardId, List<String>> members;
    private final Function<ShipRequest, Optional<ShipAnswer>> preloads;

    private final Optional<Notes> notes;
    private final BiFunction<ManagedShard, LogRecord, Optional<Rejected>> admission;

    /** What a node knows of logs beyond the replicas that it has. */
    public interface Notes {
        /** Answers the text of a {@link NoteLink}. It may block. */
        ShipAnswer answer(ShardId shard, String text);

        /** Returns the history of the newest promotion that is known under a shard's name, or {@link LogHistory#NONE}. */
        LogHistory lastPromotion(ShardId shard);
    }

    /**
     * @param preloads take what is for a shard that is not founded yet; empty if there is no such shard
     * @param members returns the addresses of a shard's members, so that a primary finds a standby that has moved to other nodes
     * @param notes if empty, notes are refused
     * @param admission returns why a standby must not take a record. It may block
     */
    public ShipService(
            ShardDirectory shards,
            StreamLimits limits,
            Function<ShipRequest, Optional<ShipAnswer>> preloads,
            Function<ShardId, List<String>> members,
            Optional<Notes> notes,
            BiFunction<ManagedShard, LogRecord, Optional<Rejected>> admission) {
        this.admission = admission;
        this.notes = notes;
        this.maxUncompressedBytes = limits.maxInboundBytes();
        this.decoding = new Semaphore(maxUncompressedBytes, true);
        this.members = members;
        this.shards = Objects.requireNonNull(shards, "shards");
        this.preloads = Objects.requireNonNull(preloads, "preloads");
    }

    /** What becomes of a request; of several calls, one after the other, in their order. Blocks while a preload applies it. */
    public CompletableFuture<ShipAnswer> take(ShipRequest request) {
        int bytes = request.uncompressedBytes();
        if (bytes > maxUncompressedBytes) {
            return CompletableFuture.completedFuture(ShipAnswer.refused(
                    RejectReason.TOO_LARGE,
                    "a batch of " + bytes + " uncompressed bytes is above the limit of " + maxUncompressedBytes));
        }
        if (bytes <= SMALL_BYTES) {
            return deliver(request);
        }
        decoding.acquireUninterruptibly(bytes);
        try {
            return deliver(request);
        } finally {
            decoding.release(bytes);
        }
    }

    private CompletableFuture<ShipAnswer> deliver(ShipRequest request) {
        Optional<String> note = NoteLink.textOf(request);
        if (note.isPresent() && notes.isPresent()) {
            return CompletableFuture.completedFuture(notes.get().answer(request.shard(), note.get()));
        }
        Optional<ManagedShard> shard = shards.find(request.shard());
        if (shard.filter(found -> found.ordering() == Ordering.PER_ORIGIN).isPresent()) {
            return CompletableFuture.completedFuture(ShipAnswer.refused(
                    RejectReason.INVALID,
                    "shard " + request.shard() + " is a gossip shard, which cannot be a standby"));
        }
        Optional<Rejected> refusal = shard.flatMap(standby -> admission.apply(standby, request.record()));
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(
                    ShipAnswer.refused(refusal.get().reason(), refusal.get().message()));
        }
        return shard.isPresent()
                ? shard.get().shipping().follow(request, TIMEOUT)
                : CompletableFuture.completedFuture(preloads.apply(request).orElseGet(() -> notHere(request.shard())));
    }

    /** Names a random member, because any one may be down. The history fences a primary whose successor has moved or was removed. */
    private ShipAnswer notHere(ShardId shard) {
        List<String> others = members.apply(shard);
        String next =
                others.isEmpty() ? "" : others.get(ThreadLocalRandom.current().nextInt(others.size()));
        return new ShipAnswer(
                Optional.of(RejectReason.UNKNOWN_SHARD),
                "no shard '" + shard + "' on this node",
                next,
                Lsn.ZERO,
                0,
                false,
                notes.map(known -> known.lastPromotion(shard)).orElse(LogHistory.NONE));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(QuorateMethods.SHIP_SERVICE)
                .addMethod(QuorateMethods.SHIP, (call, headers) -> new ShipStream(call, this))
                .build();
    }
}
