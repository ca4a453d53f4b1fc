package io.quorate.statemachine.node;

import io.quorate.statemachine.node.EvacuationReport.Move;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What an evacuation has decided and done, and which step follows from it. It holds only what the cluster cannot say again. Pure.
 *
 * @param chunkUse the node's setting before the evacuation; present once its checks have passed
 * @param begun the moves that may have changed a shard's members and have not finished, oldest first
 * @param locks the shards of those moves
 */
public record EvacuationState(
        Optional<ChunkUse> chunkUse,
        Optional<PeerId> newcomer,
        List<Begun> begun,
        List<String> locks,
        List<Move> moves,
        List<ShardId> chunkShards,
        long chunkBytes) {
    public static final EvacuationState NEW =
            new EvacuationState(Optional.empty(), Optional.empty(), List.of(), List.of(), List.of(), List.of(), 0);

    /** A move, and the members for which it was chosen. Each of its changes is conditional on those. */
    public record Begun(Move move, ShardMembers before) {}

    /** The kinds of step, in the order in which they are taken. */
    enum Kind {
        CLOSE,
        MOVE,
        DELETE_LEFTOVER,
        CHOOSE,
        MOVE_CHUNKS,
        CHECK_FOR_NEW_SHARDS,
        REMOVE_NODE
    }

    /** A step for the whole node names the metadata shard. */
    record Step(Kind kind, ShardId shard) {
        static Step of(Kind kind) {
            return new Step(kind, ShardId.METADATA);
        }
    }

    /** The shards in which a survey has found a removed replica of the node, its membership, and room for its chunks. */
    record Found(List<ShardId> leftovers, List<ShardId> replicas, List<ShardId> active) {}

    public EvacuationState {
        begun = List.copyOf(begun);
        locks = List.copyOf(locks);
        moves = List.copyOf(moves);
        chunkShards = List.copyOf(chunkShards);
    }

    /** Returns the lock that excludes other operations from a shard. */
    public static String lockOf(ShardId shard) {
        return "shard " + shard;
    }

    /**
     * Returns the next step, or nothing at the end.
     *
     * @param tried the steps that this runner has taken; a failed one is left to the report, or to the next runner
     * @param removes whether the node is to be removed, and nothing was left undone so far
     */
    Optional<Step> next(Found found, Set<Step> tried, boolean removes) {
        Set<ShardId> decided = new HashSet<>();
        begun.forEach(it -> decided.add(it.move().shard()));
        moves.forEach(it -> decided.add(it.shard()));
        List<Step> steps = new ArrayList<>(List.of(Step.of(Kind.CLOSE)));
        begun.forEach(it -> steps.add(new Step(Kind.MOVE, it.move().shard())));
        found.leftovers().stream()
                .filter(shard -> begunIn(shard).isEmpty())
                .forEach(shard -> steps.add(new Step(Kind.DELETE_LEFTOVER, shard)));
        found.replicas().stream()
                .filter(shard -> !decided.contains(shard))
                .forEach(shard -> steps.add(new Step(Kind.CHOOSE, shard)));
        found.active().forEach(shard -> steps.add(new Step(Kind.MOVE_CHUNKS, shard)));
        steps.add(Step.of(Kind.CHECK_FOR_NEW_SHARDS));
        if (removes && begun.isEmpty()) {
            steps.add(Step.of(Kind.REMOVE_NODE));
        }
        return steps.stream().filter(step -> !tried.contains(step)).findFirst();
    }

    Optional<Begun> begunIn(ShardId shard) {
        return begun.stream().filter(it -> it.move().shard().equals(shard)).findFirst();
    }

    EvacuationState checked(ChunkUse before, Optional<PeerId> successor) {
        return new EvacuationState(Optional.of(before), successor, begun, locks, moves, chunkShards, chunkBytes);
    }

    EvacuationState beginning(Begun move) {
        return with(plus(begun, move), moves);
    }

    EvacuationState dropping(ShardId shard) {
        return with(
                begun.stream().filter(it -> !it.move().shard().equals(shard)).toList(), moves);
    }

    EvacuationState finishing(Move move) {
        return with(dropping(move.shard()).begun, plus(moves, move));
    }

    EvacuationState withChunks(ShardId shard, long bytes) {
        List<ShardId> shards = chunkShards.contains(shard) ? chunkShards : plus(chunkShards, shard);
        return new EvacuationState(chunkUse, newcomer, begun, locks, moves, shards, chunkBytes + bytes);
    }

    private EvacuationState with(List<Begun> open, List<Move> finished) {
        List<String> held = open.stream().map(it -> lockOf(it.move().shard())).toList();
        return new EvacuationState(chunkUse, newcomer, open, held, finished, chunkShards, chunkBytes);
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
