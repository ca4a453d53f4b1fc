package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.AdminJson;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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
        return metadata.get(ShardRecord.key(name.value()))
                .map(ShardRecord::read)
                .filter(record ->
                        record.state() == ShardInfo.State.CREATING || record.state() == ShardInfo.State.ACTIVE)
                .map(ShardRecord::descriptor)
                .filter(shard -> shard.chunkGroupId().equals(chunkGroup));
    }

    private T decode(JsonNode json) {
        return AdminJson.read(json, type);
    }

    Optional<T> get(String name) {
        return metadata().get(prefix + name).map(this::decode);
    }

    /** Reads all notes linearizably. */
    List<T> current() {
        return list(metadata());
    }

    private List<T> list(MetadataShard metadata) {
        return metadata.list(prefix).values().stream().map(this::decode).toList();
    }

    /** Writes or deletes a note, and returns whether that changed anything. */
    synchronized boolean set(String name, Optional<T> wanted) {
        MetadataShard metadata = metadata();
        Optional<ObjectNode> stored = metadata.get(prefix + name);
        boolean changes = !stored.map(this::decode).equals(wanted);
        Optional<NoteKind<?>> kind = NoteKind.of(prefix);
        if (changes && wanted.isEmpty() && kind.isPresent()) {
            NoteBoard.settle(metadata, kind.get(), prefix + name, stored.orElseThrow());
        } else if (changes) {
            metadata.replace(prefix + name, stored, wanted.map(AdminJson::write));
        }
        return changes;
    }

    /** Changes a note if it is the expected one, and returns the note that is stored afterwards. */
    synchronized Optional<T> swap(String name, Optional<T> expected, Optional<T> next) {
        MetadataShard metadata = metadata();
        Optional<ObjectNode> stored = metadata.get(prefix + name);
        if (!stored.map(this::decode).equals(expected)) {
            return stored.map(this::decode);
        }
        metadata.replace(prefix + name, stored, next.map(AdminJson::write));
        return next;
    }

    /** Returns all notes on the metadata's leader, and none on other nodes. */
    List<T> all() {
        return shown.on(node);
    }
}
