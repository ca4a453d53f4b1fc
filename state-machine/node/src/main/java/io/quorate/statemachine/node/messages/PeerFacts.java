package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Makes the couriers' blocking calls on threads of its own: those for facts that no shard's state has, and the reports of losses. Thread-safe. */
final class PeerFacts {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int THREADS = 2;

    private final ModuleContext node;
    private final Executor threads;
    private final JournalLimits journals;

    PeerFacts(ModuleContext node) {
        this.node = node;
        this.threads = node.threads().pool(node.self().node() + "-message-peers", THREADS, ThreadOwner.Stop.INTERRUPT);
        NodeOps.SpaceFor any = new NodeOps.SpaceFor(ShardId.METADATA);
        this.journals = new JournalLimits(
                address -> ask(calls -> calls.call(address, NodeOps.SPACE, any, TIMEOUT)), System::nanoTime);
    }

    /** As {@link JournalLimits#of}. */
    long journalLimitBytes(List<Peer> members) {
        return journals.of(members);
    }

    CompletableFuture<Optional<UUID>> logOf(ShardId shard) {
        return ask(calls -> {
            HandOverOps.LogState state = calls.onLeader(HandOverOps.STATE, new LogOps.Of(shard));
            return LogHistory.decode(state.history()).lives().stream()
                    .filter(any -> state.featureLevel() >= VersionSupport.SERVICES)
                    .map(LogLife::group)
                    .findFirst();
        });
    }

    /** A slot that was invalidated serves no standby any more. */
    CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId shard) {
        return ask(calls -> calls.onLeader(LogOps.SLOTS, new LogOps.Of(shard)).slots().stream()
                .filter(slot -> !slot.target().isEmpty()
                        && !ArchiveTarget.isOne(slot.target())
                        && !slot.condition().equalsIgnoreCase(Slot.Condition.INVALIDATED.name()))
                .map(slot -> new Lsn(slot.confirmed()))
                .min(Comparator.naturalOrder()));
    }

    CompletableFuture<Void> reportLoss(ShardId shard, UUID id, String description) {
        PossibleLoss loss = new PossibleLoss(
                MessageSender.lossId(id),
                shard,
                Optional.empty(),
                Optional.empty(),
                description,
                System.currentTimeMillis());
        return CompletableFuture.runAsync(() -> node.losses().record(loss), threads);
    }

    private <T> CompletableFuture<T> ask(Function<ClusterCalls, T> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (ClusterCalls calls =
                            node.connector().openShared(List.of(node.address()), TIMEOUT, line -> {})) {
                        return call.apply(calls);
                    }
                },
                threads);
    }
}
