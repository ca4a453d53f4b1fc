package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.topology.Zones;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * Chooses nodes for chunks: of those that answer one in a zone that has the fewest others of the object; of these a spare; of these the one that
 * holds the least of the shard, what it was given meanwhile included. Among equals the lot decides, so that shards do not all begin with the same.
 * Thread-safe.
 */
final class NodeChoice {
    private final Map<NodeId, Long> bytes = new TreeMap<>();
    private final Survey survey;
    private final Function<NodeId, String> zone;
    private final Set<ChunkUse> uses;

    /**
     * @param zone of a node
     * @param uses of the nodes that may be chosen
     */
    NodeChoice(Survey survey, Function<NodeId, String> zone, Set<ChunkUse> uses) {
        this.survey = survey;
        this.zone = zone;
        this.uses = uses;
        survey.held().keySet().stream()
                .filter(node -> uses.contains(survey.use(node)))
                .forEach(node -> bytes.put(node, survey.bytesOn(node)));
    }

    /** Nodes that can be chosen. */
    synchronized Set<NodeId> nodes() {
        return new TreeSet<>(bytes.keySet());
    }

    /**
     * Takes one.
     *
     * @param name of the object
     * @param preferred taken before any other
     * @param excluded not taken
     * @param others that hold chunks of the same object
     * @param added what it will hold more from now on
     */
    synchronized Optional<NodeId> take(
            String name,
            Collection<NodeId> preferred,
            Collection<NodeId> excluded,
            Collection<NodeId> others,
            long added) {
        Optional<NodeId> chosen = bytes.keySet().stream()
                .filter(node -> !excluded.contains(node))
                .min(Comparator.<NodeId, Boolean>comparing(node -> !preferred.contains(node))
                        .thenComparing(Zones.apartFrom(others, zone))
                        .thenComparing(node -> survey.use(node) != ChunkUse.SPARE)
                        .thenComparing(bytes::get)
                        .thenComparing(node -> lot(name, node)));
        chosen.ifPresent(node -> bytes.merge(node, added, Long::sum));
        return chosen;
    }

    /** A hash: the same for whoever draws it. */
    private UUID lot(String name, NodeId node) {
        return UUID.nameUUIDFromBytes((survey.group() + " " + name + " " + node).getBytes(StandardCharsets.UTF_8));
    }

    /** For a message that says how many answer: those that do not, if any. */
    String textOfSilent() {
        return survey.silent().isEmpty() ? "" : "; these do not: " + survey.silent();
    }

    /** For the end of a message that there are too few: the nodes that their use keeps from being chosen, if any. */
    String textOfSetAside() {
        Map<NodeId, ChunkUse> aside = new TreeMap<>(survey.setAside());
        aside.keySet().removeIf(node -> uses.contains(survey.use(node)));
        return aside.isEmpty() ? "" : "; these are set aside ('quorate nodes chunks'): " + aside;
    }
}
