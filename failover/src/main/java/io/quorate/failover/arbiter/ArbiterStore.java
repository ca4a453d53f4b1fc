package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.ArbiterProtocol.Voted;
import io.quorate.failover.arbiter.core.ArbiterRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.node.ops.VersionOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The arbiter's side: one key of a {@code kv} shard for each guard, read linearizably and changed by compare-and-set. Blocking. */
final class ArbiterStore {
    private static final int MAX_ATTEMPTS = 5;

    private ArbiterStore() {}

    /** Applies a rule to a record atomically, and answers with the result. */
    static Voted update(ManagedShard shard, UUID id, UnaryOperator<ArbiterRecord> rule) {
        if (!shard.descriptor().application().equals("kv")
                || shard.descriptor().shard().equals(MetadataShard.ID)) {
            throw ArbiterProtocol.refused("shard " + shard.descriptor().shard()
                    + " cannot be an arbiter, which must be a data shard with the application kv");
        }
        Bytes key = Bytes.utf8("arbiter/" + id);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<Bytes> stored = read(shard, key);
            ArbiterRecord before =
                    stored.map(Bytes::utf8).map(ArbiterRecord::decode).orElse(ArbiterRecord.MISSING);
            ArbiterRecord after = rule.apply(before);
            if (after.equals(before)
                    || write(shard, KvCommand.compareAndSet(key, stored, Optional.of(Bytes.utf8(after.encode()))))) {
                return new Voted(after.vote(), after.encode(), Optional.empty());
            }
        }
        throw new AdminException(
                AdminError.CONFLICT, "the arbiter's record changed during each of " + MAX_ATTEMPTS + " attempts");
    }

    private static Optional<Bytes> read(ManagedShard shard, Bytes key) {
        QueryResult result = ArbiterProtocol.await(
                shard.query(KvQuery.get(key).encode(), ReadConsistency.LINEARIZABLE, ArbiterProtocol.POLL_TIMEOUT));
        return ((KvResult.Found) KvResult.decode(result.value())).entry().map(KvEntry::value);
    }

    private static boolean write(ManagedShard shard, KvCommand command) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, command.encode());
        AppendOutcome outcome =
                ArbiterProtocol.await(shard.append(record, WriteConcern.MAJORITY, ArbiterProtocol.CHANGE_TIMEOUT));
        VersionOperations.committed(outcome, "the arbiter's record was changed");
        return KvResult.decode(((Committed) outcome).result().value()) instanceof KvResult.Done;
    }
}
