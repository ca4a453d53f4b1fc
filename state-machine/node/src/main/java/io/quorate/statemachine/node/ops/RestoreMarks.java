package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.Optional;
import java.util.Set;

/** Keeps the progress of restores in the metadata, on its leader. Blocking. */
final class RestoreMarks {
    private static final String PREFIX = "restore/";

    private RestoreMarks() {}

    static BackupOps.Marks list(MetadataShard metadata) {
        return new BackupOps.Marks(metadata.list(PREFIX).values().stream()
                .map(json -> AdminJson.read(json, BackupOps.Mark.class))
                .toList());
    }

    static AdminOperation.Empty advance(MetadataShard metadata, BackupOps.Mark mark) {
        String key = PREFIX + mark.shard();
        Optional<ObjectNode> before = metadata.get(key);
        Optional<BackupOps.Mark> stored = before.map(json -> AdminJson.read(json, BackupOps.Mark.class));
        if (stored.filter(other -> !other.isOfSameRestore(mark) && ownsShard(metadata, other))
                .isPresent()) {
            throw new AdminException(AdminError.EXISTS, "another restore has created shard " + mark.shard());
        }
        if (stored.filter(mark::isBefore).isEmpty()) {
            metadata.replace(key, before, Optional.of(AdminJson.write(mark)));
        }
        return AdminOperation.EMPTY;
    }

    private static boolean ownsShard(MetadataShard metadata, BackupOps.Mark mark) {
        return !mark.shard().equals(MetadataShard.ID)
                && recordOf(metadata.get(ShardRecord.key(mark.shard().value())), mark)
                        .filter(record -> record.state() != ShardRecord.State.REMOVING
                                && record.state() != ShardRecord.State.REMOVED)
                        .isPresent();
    }

    private static Optional<ShardRecord> recordOf(Optional<ObjectNode> document, BackupOps.Mark mark) {
        return document.map(ShardRecord::read)
                .filter(record -> record.descriptor().chunkGroupId().equals(mark.group()));
    }

    static AdminOperation.Empty discard(MetadataShard metadata, BackupOps.Mark mark) {
        Optional<ObjectNode> before = metadata.get(ShardRecord.key(mark.shard().value()));
        recordOf(before, mark)
                .filter(ShardRecord::awaitsState)
                .ifPresent(record -> metadata.replace(
                        record.key(),
                        before,
                        Optional.of(record.with(ShardRecord.State.REMOVING, Set.of())
                                .write())));
        return AdminOperation.EMPTY;
    }

    static AdminOperation.Empty put(MetadataShard metadata, BackupOps.Mark mark) {
        String key = PREFIX + mark.shard();
        metadata.replace(key, metadata.get(key), Optional.of(AdminJson.write(mark)));
        return AdminOperation.EMPTY;
    }
}
