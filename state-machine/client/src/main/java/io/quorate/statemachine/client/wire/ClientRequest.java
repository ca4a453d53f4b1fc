package io.quorate.statemachine.client.wire;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * What a client asks for, one frame of a message. Ids are the client's own, unique within its stream; the requests of a group
 * have consecutive ids.
 */
public sealed interface ClientRequest {
    /**
     * The first frame of a stream.
     *
     * @param protocol version that the client speaks
     * @param cluster cluster that it means; empty to take any
     */
    record Hello(int protocol, Optional<ClusterId> cluster) implements ClientRequest {
        /** The version of release 0.9, which is the oldest that this build accepts. */
        public static final int OLDEST = 7;

        /** From this version on, a node reads the default concern of gossip shards. */
        public static final int TWO_IF_REACHABLE = 8;

        /** From this version on, a node reads the predecessors of records. */
        public static final int PREDECESSORS = 8;

        /** From this version on, a node knows that a caller may be an end user. */
        public static final int USERS = 8;

        /** From this version on, a node reads the tags of calls. */
        public static final int TAGS = 8;

        /** The version that this build speaks. */
        public static final int PROTOCOL = PREDECESSORS;

        public Hello {
            if (protocol < 1 || protocol > 0xffff) {
                throw new IllegalArgumentException("protocol " + protocol + " is not within 1 to 65535");
            }
            Objects.requireNonNull(cluster, "cluster");
        }
    }

    /**
     * Appends to one shard.
     *
     * @param firstId id of the first record; the others follow
     * @param life of the shard that is meant, by its consensus group ({@link io.quorate.topology.ShardDescriptor#groupId}); empty for
     *     any. A record of a writer session belongs to the life in which the session was opened: ids of sessions repeat in others
     * @param timeoutMillis from arrival, above zero
     * @param records in the order in which they are to be logged; at least one
     * @param ordered true if no record may be logged after one that is rejected
     */
    record AppendGroup(
            long firstId,
            ShardId shard,
            Optional<UUID> life,
            WriteConcern concern,
            int timeoutMillis,
            List<LogRecord> records,
            boolean ordered)
            implements ClientRequest {
        public AppendGroup {
            checkGroup(firstId, timeoutMillis, records.size());
            Objects.requireNonNull(shard, "shard");
            Objects.requireNonNull(life, "life");
            Objects.requireNonNull(concern, "concern");
            records = List.copyOf(records);
        }
    }

    /**
     * Queries to one shard.
     *
     * @param firstId id of the first query; the others follow
     * @param timeoutMillis from arrival, above zero
     * @param queries at least one
     * @param life the generation of the multi-master shard that is meant; empty for any shard. The client chose the consistency for
     *     that shard, so a later shard of the same name must not answer
     * @param tags one for each query, or none
     */
    record QueryGroup(
            long firstId,
            ShardId shard,
            ReadConsistency consistency,
            int timeoutMillis,
            List<Bytes> queries,
            Optional<UUID> life,
            List<CallTag> tags)
            implements ClientRequest {
        /** Queries without tags. */
        public QueryGroup(
                long firstId,
                ShardId shard,
                ReadConsistency consistency,
                int timeoutMillis,
                List<Bytes> queries,
                Optional<UUID> life) {
            this(firstId, shard, consistency, timeoutMillis, queries, life, List.of());
        }

        public QueryGroup {
            if (!tags.isEmpty() && tags.size() != queries.size()) {
                throw new IllegalArgumentException(tags.size() + " tags for " + queries.size() + " queries");
            }
            tags = List.copyOf(tags);
            checkGroup(firstId, timeoutMillis, queries.size());
            Objects.requireNonNull(shard, "shard");
            Objects.requireNonNull(consistency, "consistency");
            Objects.requireNonNull(life, "life");
            queries = List.copyOf(queries);
        }

        public CallTag tagOf(int position) {
            return tags.isEmpty() ? CallTag.NONE : tags.get(position);
        }
    }

    /** Asks who holds and who leads a shard; answered by a {@link ServerResponse.Location}. */
    record Locate(long id, ShardId shard) implements ClientRequest {
        public Locate {
            checkId(id);
            Objects.requireNonNull(shard, "shard");
        }
    }

    /** Asks for a sign of life; answered by a {@link ServerResponse.Pong}. */
    record Ping(long id) implements ClientRequest {
        public Ping {
            checkId(id);
        }
    }

    private static void checkId(long id) {
        if (id < 1) {
            throw new IllegalArgumentException("request id < 1: " + id);
        }
    }

    private static void checkGroup(long firstId, int timeoutMillis, int size) {
        checkId(firstId);
        if (timeoutMillis < 1 || size < 1) {
            throw new IllegalArgumentException("group of " + size + " requests, timeout " + timeoutMillis + " ms");
        }
    }
}
