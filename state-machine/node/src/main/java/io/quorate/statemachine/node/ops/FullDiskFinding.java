package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.shard.lifecycle.HeldSpace;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Says what holds the space of a full disk, the largest part first, and names the step that frees each part. Pure. */
final class FullDiskFinding {
    private static final int NAMED_PARTS = 6;
    private static final long MEBIBYTE = 1 << 20;

    /** @param steps what an operator can do; empty if only the node frees this part */
    private record Part(long bytes, String name, List<NextAction> steps) {}

    private FullDiskFinding() {}

    static ClusterFinding of(NodeId node, HeldSpace usage) {
        List<Part> parts = partsOf(usage).stream()
                .filter(part -> part.bytes() >= MEBIBYTE)
                .sorted(Comparator.comparingLong(Part::bytes).reversed())
                .toList();
        List<Part> named = parts.subList(0, Math.min(NAMED_PARTS, parts.size()));
        long restBytes = parts.stream().skip(NAMED_PARTS).mapToLong(Part::bytes).sum();
        String holders = named.stream()
                .map(part -> part.bytes() / MEBIBYTE + " MiB of " + part.name())
                .collect(Collectors.joining("; "));
        String message = headline(node, usage.space())
                + (named.isEmpty() ? "" : ". It holds " + holders)
                + (restBytes == 0 ? "" : "; and " + restBytes / MEBIBYTE + " MiB in smaller parts");

        ClusterFinding usual = new ClusterFinding(Code.DISK_FULL, node.value(), "", message);
        List<NextAction> steps = new ArrayList<>(usual.actions());
        named.stream().flatMap(part -> part.steps().stream()).distinct().forEach(steps::add);
        return usual.withActions(steps);
    }

    private static String headline(NodeId node, DiskSpace space) {
        String free = "the disk of " + node + " is full: it has " + space.freeBytes() / MEBIBYTE + " MiB free";
        return space.spareBytes() < 0
                ? free + ", and takes writes again at " + 2 * space.reserveBytes() / MEBIBYTE + " MiB"
                : free + ", and a replica has run out of space";
    }

    private static List<Part> partsOf(HeldSpace usage) {
        List<Part> parts = new ArrayList<>();
        for (HeldSpace.Replica replica : usage.replicas()) {
            String shard = replica.shard().value();
            NextAction slots = NextAction.inspect(
                    "Let the readers of the slots catch up, or drop their slots.", "slots", "list", shard);
            parts.add(stateOf(replica));
            parts.add(new Part(replica.slotBytes(), "log for the slots of shard " + shard, List.of(slots)));
        }
        NextAction absent = NextAction.inspect("If a member is down, start or remove it, so that its log can go.");
        NextAction setAside =
                NextAction.inspect("Save and discard the replicas that were set aside.", "salvage", "list");
        NextAction other = NextAction.inspect("Delete the files of other programs, or striped files.");
        parts.add(new Part(usage.logBytes(), "consensus logs", List.of(absent)));
        parts.add(new Part(usage.setAsideBytes(), "replicas that were set aside", List.of(setAside)));
        parts.add(new Part(usage.otherBytes(), "other files, including striped ones", List.of(other)));
        return parts;
    }

    private static Part stateOf(HeldSpace.Replica replica) {
        List<NextAction> steps = new ArrayList<>();
        String name = "shard " + replica.shard();
        if (replica.hasMessages()) {
            name += ", with its pending events and messages and its journals";
            steps.add(
                    NextAction.inspect("Run the relays of the outboxes, and start the shards that messages wait for."));
        }
        if (!replica.shard().equals(ShardId.METADATA)) {
            steps.add(
                    NextAction.inspect(
                            "Move a replica to another node, or delete rows or keys until the rest of their shard fits into half of the free space."));
        }
        return new Part(replica.stateBytes(), name, steps);
    }
}
