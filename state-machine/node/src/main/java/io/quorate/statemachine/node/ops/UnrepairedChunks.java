package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Serves the {@link ScrubOps} on the metadata's leader, whose status has a finding for each stored note. Thread-safe. */
public final class UnrepairedChunks {
    private final LocalNode node;
    private final MetadataNotes<ScrubOps.Outcome> notes;

    UnrepairedChunks(LocalNode node) {
        this.node = node;
        this.notes = new MetadataNotes<>(node, ScrubOps.PREFIX, ScrubOps.Outcome.class);
    }

    void addTo(NodeOperations operations) {
        operations.serve(ScrubOps.NOTE, outcome -> {
            notes.set(outcome.shard().value(), outcome.unrepaired().map(any -> outcome));
            return AdminOperation.EMPTY;
        });
        operations
                .status()
                .report(() -> notes.all().stream()
                        .filter(this::isOfPresentShard)
                        .map(UnrepairedChunks::findingOf)
                        .toList());
    }

    /** Serves {@link ScrubOps#POST} on any node, and reports the notes that its outbox has not delivered. */
    public static void addOutbox(
            NodeOperations operations, Consumer<ScrubOps.Outcome> outbox, Supplier<List<ScrubOps.Outcome>> unsent) {
        operations.serve(ScrubOps.POST, outcome -> {
            outbox.accept(outcome);
            return AdminOperation.EMPTY;
        });
        operations
                .status()
                .report(() ->
                        unsent.get().stream().map(UnrepairedChunks::findingOf).toList());
    }

    private boolean isOfPresentShard(ScrubOps.Outcome note) {
        try {
            return node.host()
                    .flatMap(host -> host.find(MetadataShard.ID))
                    .flatMap(metadata -> MetadataShard.local(metadata)
                            .get(ShardRecord.key(note.shard().value()), ShardRecord.class))
                    .filter(shard -> shard.state() == ShardInfo.State.ACTIVE
                            && shard.descriptor().chunkGroupId().equals(note.chunkGroup()))
                    .isPresent();
        } catch (AdminException unreadable) {
            return true;
        }
    }

    private static ClusterFinding findingOf(ScrubOps.Outcome note) {
        String shard = note.shard().value();
        String node = note.unrepaired().orElseThrow().value();
        NextAction scrub = NextAction.run("raid", "scrub", shard);
        NextAction move = NextAction.run("raid", "rebuild", shard, "--without", node);
        return new ClusterFinding(
                ClusterFinding.Code.STRIPES_DEGRADED,
                node,
                shard,
                "shard " + shard + ": a scrub could not rewrite a damaged chunk on " + node,
                List.of(
                        scrub.explained("Repair the node's disk, and scrub again."),
                        move.explained("If you cannot, move the chunks to other nodes."),
                        scrub,
                        NextAction.run("nodes", "add", "{address}").explained("If there are too few nodes, add one."),
                        move,
                        scrub));
    }
}
