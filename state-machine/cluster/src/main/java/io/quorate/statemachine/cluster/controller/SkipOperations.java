package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import java.util.Optional;

/** Records of skips in the metadata: carried out on the metadata shard's leader. Blocking. */
public final class SkipOperations {
    private final MetadataShard metadata;

    public SkipOperations(MetadataShard metadata) {
        this.metadata = metadata;
    }

    /** Begins, or goes on with, the skip of an entry. Answers with its record. */
    public SkipRecord propose(SkipOps.Entry request) {
        Lsn lsn = request.lsn();
        ShardDescriptor descriptor = descriptor(request.shard());
        Document<SkipRecord> before = metadata.document(SkipRecord.key(descriptor, lsn), SkipRecord.class);
        if (isUnderWay(before.value())) {
            return before.value().orElseThrow();
        }
        // members that do not know yet that an earlier attempt was withdrawn take the later one for the valid one
        int attempt = before.value().map(known -> known.attempt() + 1).orElse(1);
        SkipRecord record = SkipRecord.proposed(descriptor, lsn, attempt);
        metadata.replace(before.to(record));
        return record;
    }

    /** Answers with the shard, as {@code descriptor}, and whether a skip of the entry is {@code underWay}. */
    public SkipOps.Pending look(SkipOps.Entry request) {
        ShardDescriptor descriptor = descriptor(request.shard());
        return new SkipOps.Pending(
                descriptor, isUnderWay(metadata.get(SkipRecord.key(descriptor, request.lsn()), SkipRecord.class)));
    }

    private static boolean isUnderWay(Optional<SkipRecord> skip) {
        return skip.filter(known -> known.state() != SkipRecord.State.WITHDRAWN).isPresent();
    }

    private ShardDescriptor descriptor(String shard) {
        if (shard.equals(MetadataShard.ID.value())) {
            throw new AdminException(
                    "REFUSED", "skips are recorded in the metadata shard, so none of its own entries can be skipped");
        }
        return metadata.get(ShardRecord.key(shard), ShardRecord.class)
                .filter(record -> record.state() == ShardRecord.State.ACTIVE)
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' in the cluster"))
                .descriptor();
    }

    /**
     * Decides or withdraws: {@code {record, state, checksum?}} with the record as it was proposed, as its peers all those that were
     * asked, and those of them that were given up. Repeating it is a no-op; what was decided otherwise meanwhile is answered with.
     */
    public SkipRecord conclude(SkipOps.Conclude request) {
        SkipRecord proposed = request.record();
        Document<SkipRecord> before = metadata.document(proposed.key(), SkipRecord.class);
        SkipRecord known = before.value()
                .orElseThrow(() -> new AdminException("INVALID", "no skip " + proposed.key() + " was proposed"));
        if (known.state() != SkipRecord.State.PROPOSED || known.attempt() != proposed.attempt()) {
            return known;
        }
        SkipRecord update = known.withPeers(proposed.shard().peers())
                .withLost(proposed.lost())
                .with(request.state(), request.checksum().orElse(0));
        metadata.replace(before.to(update));
        return update;
    }

    /** Skips of a shard's life. */
    public SkipOps.Skips list(SkipOps.Find request) {
        String prefix = SkipRecord.prefix(request.shard(), request.generation());
        return new SkipOps.Skips(metadata.list(prefix, SkipRecord.class));
    }
}
