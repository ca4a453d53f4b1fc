package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.Place;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkException;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Writes chunks of an object to several places at once. A place that fails is left out from then on, and the others go on. For one thread.
 */
final class ChunkTargets {
    private static final int MOST_UNDER_WAY = 8;
    private static final int LEAST_UNDER_WAY = 2;
    /** To all places together, as far as those bounds allow. */
    private static final int BYTES_UNDER_WAY = 24 << 20;

    private final ChunkNodes nodes;
    /** By seat: those that have not failed. */
    private final Map<Integer, Target> targets = new TreeMap<>();

    private final List<Target> all;
    private final int window;
    private final Map<NodeId, String> failures = new TreeMap<>();

    private static final class Target {
        final NodeId node;
        final ChunkFile file;
        final Queue<CompletableFuture<Bytes>> underWay = new ArrayDeque<>();
        /** Chunks that the node had already or was sent, from the first on. */
        long had;

        Target(NodeId node, ChunkFile file) {
            this.node = node;
            this.file = file;
        }
    }

    /**
     * @param places for seats of the object
     * @param stripes that each is to have room for, and that somebody may have written there before
     */
    ChunkTargets(UUID group, ChunkNodes nodes, StripedObject object, Map<Integer, Place> places, long stripes) {
        this.nodes = nodes;
        long stripeBytes = (long) places.size() * object.form().chunkBytes();
        this.window =
                (int) Math.max(LEAST_UNDER_WAY, Math.min(MOST_UNDER_WAY, BYTES_UNDER_WAY / Math.max(1, stripeBytes)));
        places.forEach((seat, place) ->
                targets.put(seat, new Target(place.node(), ChunkFile.of(group, object, seat, place.epoch()))));
        this.all = List.copyOf(targets.values());
        askAll(target -> ChunkRequest.of(Operation.BEGIN, target.file, stripes))
                .forEach((seat, answer) -> targets.get(seat).had = answer.longAt(0));
    }

    /** Asks all of them at once; those that fail are left out. */
    private Map<Integer, Bytes> askAll(Function<Target, ChunkRequest> question) {
        Map<Integer, CompletableFuture<Bytes>> asked = new TreeMap<>();
        targets.forEach((seat, target) -> asked.put(seat, nodes.call(target.node, question.apply(target))));
        Map<Integer, Bytes> answers = new TreeMap<>();
        asked.forEach((seat, answer) -> {
            if (await(seat, answer)) {
                answers.put(seat, answer.join());
            }
        });
        return answers;
    }

    private boolean await(int seat, CompletableFuture<Bytes> answer) {
        try {
            answer.join();
            return true;
        } catch (CompletionException e) {
            ChunkException failure = StripeSource.asChunkException(e);
            Target lost = targets.remove(seat);
            if (lost != null) {
                failures.put(lost.node, failure.getMessage());
            }
            return false;
        }
    }

    /**
     * How many chunks are on their way to each place when {@link #write} returns, at most. Each is in memory twice, here and in the
     * transport, so there are fewer of wide stripes and large chunks.
     */
    int window() {
        return window;
    }

    /** How many have not failed. */
    int left() {
        return targets.size();
    }

    /** What is wrong with those that have. */
    Map<NodeId, String> failures() {
        return failures;
    }

    /** The first stripe that one of them lacks. */
    long firstMissing() {
        return targets.values().stream().mapToLong(target -> target.had).min().orElse(0);
    }

    /**
     * Writes those chunks of a stripe that are for these places.
     *
     * @param seats of the stripe, by chunk
     * @return bytes written
     */
    long write(Stripe stripe, long number, List<Integer> seats) {
        long bytes = 0;
        for (int chunk = 0; chunk < seats.size(); chunk++) {
            Target target = targets.get(seats.get(chunk));
            if (target != null && number >= target.had) {
                ChunkRequest request =
                        ChunkRequest.of(Operation.WRITE, target.file, stripe.frame(target.file, number, chunk));
                target.underWay.add(nodes.call(target.node, request));
                target.had = number + 1;
                bytes += request.frame().length();
                if (target.underWay.size() > window) {
                    await(seats.get(chunk), target.underWay.remove());
                }
            }
        }
        return bytes;
    }

    /** Waits until no chunk is on its way. */
    void awaitWritten() {
        Map.copyOf(targets).forEach((seat, target) -> {
            target.underWay.forEach(answer -> await(seat, answer));
            target.underWay.clear();
        });
    }

    /**
     * Makes what was written durable.
     *
     * @return seats whose chunks are, all of them
     */
    Set<Integer> finish(long stripes) {
        awaitWritten();
        return askAll(target -> ChunkRequest.of(Operation.FINISH, target.file, stripes))
                .keySet();
    }

    /** Removes what was begun, as far as nodes answer; does not wait for that. */
    void discard() {
        all.forEach(target -> nodes.call(target.node, ChunkRequest.of(Operation.DELETE, target.file, 0)));
    }
}
