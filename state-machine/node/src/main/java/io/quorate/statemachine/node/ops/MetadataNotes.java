package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Records under one prefix of the metadata, which its leader shows in its status. Thread-safe; calls block. */
final class MetadataNotes<T extends Record> {
    private final LocalNode node;
    private final String prefix;
    private final Class<T> type;
    private final MetadataReading<T> shown = new MetadataReading<>(this::list);

    MetadataNotes(LocalNode node, String prefix, Class<T> type) {
        this.node = node;
        this.prefix = prefix;
        this.type = type;
    }

    static Optional<ManagedShard> ledBy(LocalNode node) {
        return node.host()
                .flatMap(host -> host.find(MetadataShard.ID))
                .filter(shard -> shard.status().leads());
    }

    private MetadataShard metadata() {
        return metadataLedBy(node);
    }

    static MetadataShard metadataLedBy(LocalNode node) {
        return ledBy(node)
                .map(MetadataShard::new)
                .orElseThrow(
                        () -> new AdminException(AdminError.NOT_LEADER, "this node does not lead the metadata shard"));
    }

    /** Returns the shard that a note is about, or nothing if that was removed, even if another has its name now. */
    static Optional<ShardDescriptor> shardOf(MetadataShard metadata, ShardId name, UUID chunkGroup) {
        return metadata.get(ShardRecord.key(name.value()), ShardRecord.class)
                .filter(record ->
                        record.state() == ShardInfo.State.CREATING || record.state() == ShardInfo.State.ACTIVE)
                .map(ShardRecord::descriptor)
                .filter(shard -> shard.chunkGroupId().equals(chunkGroup));
    }

    Optional<T> get(String name) {
        return metadata().get(prefix + name, type);
    }

    /** Reads all notes linearizably. */
    List<T> current() {
        return list(metadata());
    }

    private List<T> list(MetadataShard metadata) {
        return metadata.list(prefix, type);
    }

    /** Writes or deletes a note, and returns whether that changed anything. */
    synchronized boolean set(String name, Optional<T> wanted) {
        MetadataShard metadata = metadata();
        Document<T> stored = metadata.document(prefix + name, type);
        boolean changes = !stored.value().equals(wanted);
        Optional<NoteKind<?>> kind = NoteKind.of(prefix);
        if (changes && wanted.isEmpty() && kind.isPresent()) {
            NoteBoard.settle(metadata, kind.get(), stored);
        } else if (changes) {
            metadata.replace(stored.toOrDeleted(wanted));
        }
        return changes;
    }

    /** Changes a note if it is the expected one, and returns the note that is stored afterwards. */
    synchronized Optional<T> swap(String name, Optional<T> expected, Optional<T> next) {
        MetadataShard metadata = metadata();
        Document<T> stored = metadata.document(prefix + name, type);
        if (!stored.value().equals(expected)) {
            return stored.value();
        }
        metadata.replace(stored.toOrDeleted(next));
        return next;
    }

    /** Returns all notes on the metadata's leader, and none on other nodes. */
    List<T> all() {
        return shown.on(node);
    }
}
