package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.UUID;

/** The operations of {@code quorate tables export}. They go to a shard's leader, and a reader of that shard may call them. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class ExportOps {
    /** Holds or releases the shard's incoming messages. The node shortens or declines a hold, so that exports cannot stall the shard. */
    public static final AdminOperation<Hold, BackupOps.Held> HOLD =
            AdminOperation.read("export.hold", Hold.class, BackupOps.Held.class, AdminOperation.Access.DATA);

    /** Takes a snapshot with all that is committed. It ends two minutes after its last use. */
    public static final AdminOperation<Begin, LogOps.Snapshot> BEGIN =
            AdminOperation.read("export.begin", Begin.class, LogOps.Snapshot.class, AdminOperation.Access.DATA);

    /** Answers one of the queries of an export from a snapshot. It may be repeated. */
    public static final AdminOperation<Query, Bytes> QUERY =
            AdminOperation.read("export.query", Query.class, Bytes.class, AdminOperation.Access.DATA);

    public static final AdminOperation<Lease, AdminOperation.Empty> RENEW =
            AdminOperation.read("export.renew", Lease.class, AdminOperation.Empty.class, AdminOperation.Access.DATA);

    public static final AdminOperation<Lease, AdminOperation.Empty> END =
            AdminOperation.read("export.end", Lease.class, AdminOperation.Empty.class, AdminOperation.Access.DATA);

    /** @param millis 0 releases the hold */
    public record Hold(
            ShardId shard, UUID id, long millis, @IfSet long timeoutMillis) implements ShardRequest {}

    public record Begin(ShardId shard, @IfSet long timeoutMillis) implements ShardRequest {}

    public record Query(ShardId shard, long id, Bytes query) implements ShardRequest {}

    /** Names a snapshot. Only the caller that has begun it may use it. */
    public record Lease(ShardId shard, long id) implements ShardRequest {}

    private ExportOps() {}
}
