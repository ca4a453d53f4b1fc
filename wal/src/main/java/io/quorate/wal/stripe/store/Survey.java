package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.wal.stripe.Seat;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.chunk.HeldChunks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What lies on nodes, against what a shard's log says should: the log was asked, then all files were listed, then the log was asked again.
 *
 * @param group consensus group of the shard
 * @param before objects by the log, before the files were listed
 * @param objects the same afterwards
 * @param held files of chunks, of nodes that answered
 * @param silent what is wrong with the others
 * @param setAside nodes that are spare, or are to hold no chunks
 */
public record Survey(
        UUID group,
        Listing before,
        Listing objects,
        Map<NodeId, Map<ChunkFile, HeldChunks>> held,
        Map<NodeId, String> silent,
        Map<NodeId, ChunkUse> setAside) {
    /** How it is with the chunks of a seat. */
    public enum Condition {
        /** There. */
        HELD,
        /** The node answers and does not have them, or not all of them. */
        LOST,
        /** The node does not answer. */
        SILENT
    }

    static Survey take(ObjectLog log, ChunkNodes nodes) throws IOException {
        Listing before = log.objects();
        Map<NodeId, CompletableFuture<Map<ChunkFile, HeldChunks>>> asked = new TreeMap<>();
        Set<NodeId> named = new TreeSet<>(nodes.all());
        before.published()
                .forEach(object -> named.addAll(object.nodes())); // they may not be part of the cluster any more
        for (NodeId node : named) {
            asked.put(node, list(log.group(), nodes, node, ChunkFile.before(log.group()), new HashMap<>()));
        }
        Map<NodeId, Map<ChunkFile, HeldChunks>> held = new TreeMap<>();
        Map<NodeId, String> silent = new TreeMap<>();
        asked.forEach((node, answer) -> {
            try {
                held.put(node, answer.join());
            } catch (CompletionException e) {
                silent.put(node, StripeSource.asChunkException(e).getMessage());
            }
        });
        return new Survey(log.group(), before, log.objects(), held, silent, new TreeMap<>(nodes.setAside()));
    }

    private static CompletableFuture<Map<ChunkFile, HeldChunks>> list(
            UUID group, ChunkNodes nodes, NodeId node, ChunkFile behind, Map<ChunkFile, HeldChunks> soFar) {
        return nodes.call(node, ChunkRequest.of(Operation.LIST, behind, 0)).thenCompose(answer -> {
            List<HeldChunks> more = HeldChunks.decode(group, answer);
            more.forEach(chunks -> soFar.put(chunks.file(), chunks));
            return more.size() < HeldChunks.MOST
                    ? CompletableFuture.completedFuture(soFar)
                    : list(group, nodes, node, more.get(more.size() - 1).file(), soFar);
        });
    }

    /** How it is with a seat. Whether each chunk is intact only a scrub tells. */
    public Condition condition(StripedObject object, int seat) {
        NodeId node = object.seats().get(seat).place().node();
        if (!object.seats().get(seat).held()) {
            return Condition.LOST;
        }
        Map<ChunkFile, HeldChunks> there = held.get(node);
        if (there == null) {
            return Condition.SILENT;
        }
        HeldChunks chunks = there.get(ChunkFile.of(group, object, seat));
        boolean held = chunks != null && chunks.finished() && chunks.bytes() >= ChunkFile.bytesOf(object);
        return held || !wasThere(object, seat) ? Condition.HELD : Condition.LOST;
    }

    /** Whether a seat had its place before files were listed; else what was missing then may have come since. */
    private boolean wasThere(StripedObject object, int seat) {
        return before.find(object.name())
                .filter(known -> known.version().equals(object.version()))
                .filter(known -> known.seats()
                        .get(seat)
                        .place()
                        .equals(object.seats().get(seat).place()))
                .isPresent();
    }

    /** How many seats of an object are in a condition. */
    public int count(StripedObject object, Condition condition) {
        return (int) IntStream.range(0, object.seats().size())
                .filter(seat -> condition(object, seat) == condition)
                .count();
    }

    /** Files that no object wants, nor ever will: what writers that died, rebuilds and deleted objects left behind. */
    public Map<NodeId, List<HeldChunks>> unwanted() {
        Set<ChunkFile> wanted = Stream.concat(
                        objects.published().stream(), objects.drafts().stream().map(draft -> draft.object()))
                .flatMap(this::filesOf)
                .collect(Collectors.toSet());
        Map<NodeId, List<HeldChunks>> unwanted = new TreeMap<>();
        held.forEach((node, there) -> {
            List<HeldChunks> left = new ArrayList<>(there.values());
            left.removeIf(chunks -> wanted.contains(chunks.file()));
            if (!left.isEmpty()) {
                unwanted.put(node, left);
            }
        });
        return unwanted;
    }

    private Stream<ChunkFile> filesOf(StripedObject object) {
        return IntStream.range(0, object.seats().size()).boxed().flatMap(number -> {
            Seat seat = object.seats().get(number);
            return Stream.concat(Stream.of(seat.place()), seat.next().stream())
                    .map(place -> ChunkFile.of(group, object, number, place.epoch()));
        });
    }

    /** Which chunks a node is given. */
    public ChunkUse use(NodeId node) {
        return setAside.getOrDefault(node, ChunkUse.NORMAL);
    }

    /** Bytes of chunks that a node has; 0 if it does not answer. */
    public long bytesOn(NodeId node) {
        return held.getOrDefault(node, Map.of()).values().stream()
                .mapToLong(HeldChunks::bytes)
                .sum();
    }
}
