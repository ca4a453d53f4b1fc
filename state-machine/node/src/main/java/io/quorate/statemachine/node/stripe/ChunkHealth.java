package io.quorate.statemachine.node.stripe;

import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.store.Survey;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The chunks that a shard's objects should have, less those that a survey has found. Pure.
 *
 * @param shortfalls the objects that lacked chunks
 */
record ChunkHealth(List<Shortfall> shortfalls) {
    /** Bounds the size of a node's status. */
    private static final int MAX_LOST_NAMED = 10;

    /**
     * An object with the seats that were not found.
     *
     * @param gone the seats whose node lacks the chunks, or has been removed from the cluster
     * @param silent the seats whose node may still return with them
     */
    record Shortfall(StripedObject object, Set<Integer> gone, Set<Integer> silent) {
        /** Leaves out the seats that were rebuilt after the survey, and the whole object if it was deleted or replaced. */
        Optional<Shortfall> asOf(Listing now) {
            return now.find(object.name())
                    .filter(current -> current.version().equals(object.version()))
                    .map(current -> new Shortfall(current, unmoved(gone, current), unmoved(silent, current)))
                    .filter(Shortfall::lacksChunks);
        }

        private Set<Integer> unmoved(Set<Integer> seats, StripedObject current) {
            return seats.stream()
                    .filter(seat -> current.seats()
                            .get(seat)
                            .place()
                            .equals(object.seats().get(seat).place()))
                    .collect(Collectors.toSet());
        }

        boolean lacksChunks() {
            return !gone.isEmpty() || !silent.isEmpty();
        }

        boolean isLost() {
            Set<Integer> left = IntStream.range(0, object.seats().size())
                    .filter(seat -> !gone.contains(seat))
                    .boxed()
                    .collect(Collectors.toSet());
            return object.length() > 0 && !object.form().redundancy().isRecoverable(left);
        }

        Stream<NodeId> nodes() {
            return Stream.concat(gone.stream(), silent.stream())
                    .map(seat -> object.seats().get(seat).place().node());
        }
    }

    /** @param removed tells whether a node is known to have left the cluster */
    static ChunkHealth of(Survey survey, Predicate<NodeId> removed) {
        List<Shortfall> shortfalls = new ArrayList<>();
        for (StripedObject object : survey.objects().published()) {
            Set<Integer> gone = new HashSet<>();
            Set<Integer> silent = new HashSet<>();
            for (int seat = 0; seat < object.seats().size(); seat++) {
                Condition condition = survey.condition(object, seat);
                NodeId node = object.seats().get(seat).place().node();
                if (condition == Condition.LOST || condition == Condition.SILENT && removed.test(node)) {
                    gone.add(seat);
                } else if (condition == Condition.SILENT) {
                    silent.add(seat);
                }
            }
            Optional.of(new Shortfall(object, gone, silent))
                    .filter(Shortfall::lacksChunks)
                    .ifPresent(shortfalls::add);
        }
        return new ChunkHealth(shortfalls);
    }

    int goneSeats() {
        return shortfalls.stream()
                .mapToInt(shortfall -> shortfall.gone().size())
                .sum();
    }

    static ClusterFinding unverified(ShardId shard) {
        return new ClusterFinding(
                Code.STRIPES_DEGRADED,
                "",
                shard.value(),
                "shard " + shard + ": its leader has not surveyed the chunks of its striped files yet",
                List.of(WAIT, NextAction.inspect("Read the leader's log.", "raid", "status", shard.value())));
    }

    /** Returns the findings that still hold for the shard's present objects and slots. */
    List<ClusterFinding> findings(ShardId shard, Listing now, List<Slot> slots) {
        Map<Boolean, List<Shortfall>> byLoss = shortfalls.stream()
                .flatMap(shortfall -> shortfall.asOf(now).stream())
                .collect(Collectors.partitioningBy(Shortfall::isLost));
        List<Shortfall> lost = byLoss.get(true);
        List<ClusterFinding> findings = new ArrayList<>();
        lost.stream().limit(MAX_LOST_NAMED).forEach(one -> findings.add(lost(shard, one, lost.size(), slots)));
        if (!byLoss.get(false).isEmpty()) {
            findings.add(degraded(shard, byLoss.get(false)));
        }
        return findings;
    }

    private static ClusterFinding degraded(ShardId shard, List<Shortfall> degraded) {
        String nodes = names(degraded.stream().flatMap(Shortfall::nodes));
        String name = shard.value();
        return new ClusterFinding(
                        Code.STRIPES_DEGRADED,
                        "",
                        name,
                        "shard " + shard + ": striped file '"
                                + degraded.get(0).object().name() + "'"
                                + (degraded.size() == 1 ? " lacks" : " and " + (degraded.size() - 1) + " more lack")
                                + " redundancy, because chunks on " + nodes + " are missing or out of reach")
                .with("{nodes}", nodes);
    }

    /** The leader deletes an old segment as soon as no slot needs it. */
    private static ClusterFinding lost(ShardId shard, Shortfall lost, int all, List<Slot> slots) {
        String file = lost.object().name();
        List<NextAction> actions = ColdSegment.of(file)
                .map(segment -> Stream.concat(
                                slots.stream()
                                        .filter(slot -> slot.holdsBack()
                                                && slot.confirmed().compareTo(segment.last()) < 0)
                                        .map(
                                                slot -> giveUp("slots", "drop", shard.value(), slot.name())
                                                        .explained(
                                                                "Unless you can bring back a disk with its chunks, give up the reader that needs it.")),
                                Stream.of(WAIT))
                        .toList())
                .orElseGet(() -> List.of(giveUp("raid", "delete", shard.value(), file)
                        .explained("Unless you can bring back a disk with its chunks, delete the file.")));
        return new ClusterFinding(
                Code.STRIPES_LOST,
                "",
                shard.value(),
                "shard " + shard + ": striped file '" + file + "'"
                        + (all > MAX_LOST_NAMED ? ", one of " + all + "," : "")
                        + " is lost, because " + lost.object().form().redundancy() + " cannot do without the chunks on "
                        + names(lost.nodes()),
                actions);
    }

    private static String names(Stream<NodeId> nodes) {
        return nodes.map(NodeId::value).distinct().sorted().collect(Collectors.joining(","));
    }
}
