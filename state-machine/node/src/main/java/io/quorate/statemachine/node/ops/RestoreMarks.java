package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import java.util.Optional;

/** Keeps the progress of restores in the metadata, on its leader. Blocking. */
final class RestoreMarks {
    private static final String PREFIX = "restore/";

    private RestoreMarks() {}

    static BackupOps.Marks list(MetadataShard metadata) {
        return new BackupOps.Marks(metadata.list(PREFIX).values().stream()
                .map(json -> AdminJson.read(json, BackupOps.Mark.class))
                .toList());
    }

    static AdminOperation.Empty put(MetadataShard metadata, BackupOps.Mark mark) {
        String key = PREFIX + mark.shard();
        metadata.replace(key, metadata.get(key), Optional.of(AdminJson.write(mark)));
        return AdminOperation.EMPTY;
    }
}
