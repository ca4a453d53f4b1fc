package io.quorate.statemachine.service;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.VersionVector;

/**
 * Turns requests of the {@code kv} application into those of a multi-master shard, so that a client can encode a request before it
 * knows the kind of shard. Requests in any other format pass unchanged.
 */
final class KvTranslation {
    /** The first byte of every {@link KvCommand} and {@link KvQuery}. */
    private static final byte KV_VERSION = 1;

    private KvTranslation() {}

    /** @throws IllegalArgumentException if the command is malformed or needs a total order */
    static LogRecord record(LogRecord record) {
        if (record.kind() != EntryKind.USER
                || record.writer() != 0
                || record.isConditional()
                || !isKv(record.payload())) {
            return record;
        }
        try {
            return LogRecord.sessionless(
                    EntryKind.USER,
                    command(KvCommand.decodeWithTtl(record.payload())).encode());
        } catch (CorruptFormatException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    private static MergeCommand command(KvCommand command) {
        if (command instanceof KvCommand.Put put) {
            if (put.ttl().isPresent()) {
                throw new IllegalArgumentException(
                        "a time to live needs timers, which a gossip shard does not have; use a Raft or Paxos shard");
            }
            return new MergeCommand.Put(put.key(), put.value());
        }
        if (command instanceof KvCommand.Delete delete) {
            return new MergeCommand.Delete(delete.key());
        }
        throw new IllegalArgumentException(
                "compare-and-set and transactions need a total order, which a multi-master shard"
                        + " does not have; use a counter, set or map, a shard with siblings, or a Raft shard");
    }

    /** @throws IllegalArgumentException if the query is malformed */
    static Bytes query(Bytes query) {
        if (!isKv(query)) {
            return query;
        }
        try {
            KvQuery decoded = KvQuery.decode(query);
            MergeQuery translated = decoded instanceof KvQuery.Range range
                    ? new MergeQuery.Scan(range.from(), range.to(), range.limit(), MergeQuery.View.ALL)
                    : new MergeQuery.Get(((KvQuery.Get) decoded).key());
            return new MergeRead(VersionVector.EMPTY, translated).encode();
        } catch (CorruptFormatException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    private static boolean isKv(Bytes request) {
        return !request.isEmpty() && request.at(0) == KV_VERSION;
    }
}
