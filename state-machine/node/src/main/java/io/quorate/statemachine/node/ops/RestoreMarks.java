package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps the progress of restores in the metadata, on its leader, and reports those that are unfinished. Thread-safe and blocking. */
final class RestoreMarks {
    static final String PREFIX = "restore/";

    private final LocalNode node;
    private final MetadataReading<ClusterFinding> findings = new MetadataReading<>(metadata ->
            unfinished(metadata).stream().map(UnfinishedRestore::finding).toList());

    RestoreMarks(LocalNode node) {
        this.node = node;
    }

    /** Returns none unless this node leads the metadata. */
    List<ClusterFinding> findings() {
        return findings.on(node);
    }

    private static List<UnfinishedRestore> unfinished(MetadataShard metadata) {
        return UnfinishedRestore.among(
                list(metadata).marks(),
                metadata.list(ShardRecord.PREFIX, ShardRecord.class).stream()
                        .collect(Collectors.toMap(record -> record.descriptor().shard(), record -> record)));
    }

    /** Returns the marks that unfinished restores need. A repeated restore must also recognize the shards that it has finished. */
    static List<Document<BackupOps.Mark>> open(MetadataShard metadata) {
        List<Document<BackupOps.Mark>> stored = metadata.documents(PREFIX, BackupOps.Mark.class);
        List<UnfinishedRestore> restores = stored.isEmpty() ? List.of() : unfinished(metadata);
        return stored.stream()
                .filter(mark -> restores.stream()
                        .anyMatch(restore -> restore.needs(mark.value().orElseThrow())))
                .toList();
    }

    /**
     * Makes a copy independent that an operator promotes before its restore has opened it. A promotion must not need the metadata's leader, so
     * this goes by the node's own replica of the metadata and by its outbox.
     */
    static void separateUnopenedCopy(LocalNode node, ManagedShard shard) {
        ShardView view = new HostedView(shard);
        node.lineage()
                .filter(keeper -> shard.descriptor().standby() && view.member().standby())
                .filter(keeper -> !keeper.neighborsOf(view).isAttached()
                        && keeper.neighborsOf(view).state() != SideState.HELD)
                .filter(keeper -> knownMarks(node).stream()
                        .anyMatch(mark -> mark.isOfUnopenedCopy()
                                && mark.group().equals(shard.descriptor().chunkGroupId())))
                .ifPresent(keeper -> keeper.adoption().separate(view, Optional.empty()));
    }

    private static List<BackupOps.Mark> knownMarks(LocalNode node) {
        try {
            return node.host()
                    .flatMap(host -> host.find(MetadataShard.ID))
                    .map(replica -> list(MetadataShard.local(replica)).marks())
                    .filter(marks -> !marks.isEmpty())
                    .orElseGet(node::copiedMarks);
        } catch (AdminException unreadable) {
            return node.copiedMarks();
        }
    }

    /** Gives a node's copy of a mark to recovered metadata, unless a later restore has the shard's name. */
    static void deliver(NoteKind.Leader leader, BackupOps.Mark mark) {
        try {
            leader.call(BackupOps.ADVANCE, mark);
        } catch (AdminException e) {
            if (e.kind() != AdminError.EXISTS) {
                throw e;
            }
        }
    }

    /** The marks go in one change, so that a repeated call finds the same restore. Without them, no later restore takes a kept shard for its own. */
    static BackupOps.Abandoned abandon(MetadataShard metadata, ShardId shard) {
        List<BackupOps.Mark> marks = unfinished(metadata).stream()
                .filter(restore -> restore.shards().contains(shard))
                .flatMap(restore -> restore.marks().stream())
                .toList();
        List<ShardId> removed = new ArrayList<>();
        List<ShardId> kept = new ArrayList<>();
        List<MetadataShard.Change> changes = new ArrayList<>();
        for (BackupOps.Mark mark : marks) {
            Document<ShardRecord> document = shardOf(metadata, mark);
            recordOf(document, mark).ifPresent(record -> {
                (record.awaitsState() ? removed : kept).add(mark.shard());
                if (record.awaitsState()) {
                    changes.add(document.to(removing(record)));
                } else {
                    changes.addAll(RestoreOmissions.ofAbort(metadata, mark, record));
                }
            });
            changes.add(metadata.document(PREFIX + mark.shard()).deleted());
        }
        if (!changes.isEmpty()) {
            metadata.replaceAll(changes);
        }
        return new BackupOps.Abandoned(removed, kept);
    }

    private static Document<ShardRecord> shardOf(MetadataShard metadata, BackupOps.Mark mark) {
        return metadata.document(ShardRecord.key(mark.shard().value()), ShardRecord.class);
    }

    private static ShardRecord removing(ShardRecord record) {
        return record.with(ShardRecord.State.REMOVING, Set.of());
    }

    static BackupOps.Marks list(MetadataShard metadata) {
        return new BackupOps.Marks(metadata.list(PREFIX, BackupOps.Mark.class));
    }

    static AdminOperation.Empty advance(MetadataShard metadata, BackupOps.Mark mark) {
        Document<BackupOps.Mark> before = metadata.document(PREFIX + mark.shard(), BackupOps.Mark.class);
        Optional<BackupOps.Mark> stored = before.value();
        if (stored.filter(other -> !other.isOfSameRestore(mark) && ownsShard(metadata, other))
                .isPresent()) {
            throw new AdminException(AdminError.EXISTS, "another restore has created shard " + mark.shard());
        }
        if (stored.filter(mark::isBefore).isEmpty()) {
            metadata.replace(before.to(mark));
        }
        return AdminOperation.EMPTY;
    }

    private static boolean ownsShard(MetadataShard metadata, BackupOps.Mark mark) {
        return !mark.shard().equals(MetadataShard.ID)
                && UnfinishedRestore.owns(mark, shardOf(metadata, mark).value());
    }

    private static Optional<ShardRecord> recordOf(Document<ShardRecord> document, BackupOps.Mark mark) {
        return document.value()
                .filter(record -> record.descriptor().chunkGroupId().equals(mark.group()));
    }

    static AdminOperation.Empty discard(MetadataShard metadata, BackupOps.Mark mark) {
        Document<ShardRecord> before = shardOf(metadata, mark);
        recordOf(before, mark)
                .filter(ShardRecord::awaitsState)
                .ifPresent(record -> metadata.replace(before.to(removing(record))));
        Document<BackupOps.Mark> stored = metadata.document(PREFIX + mark.shard(), BackupOps.Mark.class);
        stored.value()
                .filter(own -> own.isOfSameRestore(mark) && UnfinishedRestore.isYetToCreate(own, before.value()))
                .ifPresent(own -> metadata.replace(stored.deleted()));
        return AdminOperation.EMPTY;
    }

    static AdminOperation.Empty put(MetadataShard metadata, BackupOps.Mark mark) {
        metadata.replace(metadata.document(PREFIX + mark.shard()).to(mark));
        return AdminOperation.EMPTY;
    }
}
