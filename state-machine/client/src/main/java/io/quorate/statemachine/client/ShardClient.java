package io.quorate.statemachine.client;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * A client's handle to one shard. Thread-safe, and cheap to keep.
 *
 * <p>All appends through it share one writer session. Until an append's deadline the client sends it again where it must, in that
 * session and with the same bytes, so that it is applied once, over failovers and restarts of nodes, too. That is all that is promised:
 * what a caller appends again is another append, and a client that was made anew, after a restart of its process for example, has
 * another session. Whoever repeats what ended as {@code Indeterminate}, or what it does not remember to have sent, needs commands for
 * which that is harmless: they set a value, or are done on a condition only that the first of them ends (a compare-and-set), or carry
 * an {@linkplain #idempotent idempotency key}.
 *
 * <p>Appends that are committed take effect in the order of their calls, also if the client has to send some of them again. That holds
 * among the appends that share a {@linkplain #orderedBy key}, and among all that have none, unless their concern is ONE. The shard needs
 * feature level 14. An append that fails does not stop the later ones, as it does in an {@link OrderedWriter}.
 *
 * <p>A multi-master shard has neither a leader nor sessions. The client uses the first of its seeds that serves the shard, which counts
 * as the {@link ReadPreference#PRIMARY}, and moves to another replica when that one fails. An append that may have reached a replica is
 * never sent again, and ends as {@code Indeterminate} if the answer is lost. Only appends that share a key keep
 * their order there: one that was refused ends as {@code Rejected} if a later one may have taken effect meanwhile.
 *
 * <p>A thread of the client completes the futures and runs their callbacks, in the order of the answers. If a callback blocks, further
 * threads complete the later futures, so callbacks must be thread-safe. Blocking methods never wait for a callback, and throw
 * {@code IllegalStateException} in one.
 */
@Stable
public interface ShardClient {
    ShardId id();

    /** The client's timeout where a call is given none. */
    Duration defaultTimeout();

    /**
     * Returns a handle whose appends take effect only during one period of leadership. Later ones end as {@code Rejected(STALE_EPOCH)}
     * and change nothing. Concern ONE counts as MAJORITY, and reads are not fenced. The shard needs Raft or Paxos, and feature level 9.
     *
     * @param token from {@link io.quorate.statemachine.app.ShardListener#leadershipGained}
     * @throws UnsupportedOperationException if this handle follows a route, because a token belongs to one shard
     */
    default ShardClient fenced(FencingToken token) {
        throw new UnsupportedOperationException("only a handle from QuorateClient.shard can be fenced");
    }

    /**
     * Returns a handle for one append that any client may repeat, also after a restart. A repeat changes nothing, and gets the first LSN
     * and result, even if that was a refusal. Another command under the key ends as {@code Rejected(IDEMPOTENCY_KEY_REUSED)}. A {@code
     * Rejected} repeat says nothing about earlier attempts.
     *
     * <p>The shard keeps a key for 24 hours of cluster time, unless an operator has set another lifetime. Below feature level 14, it drops the
     * oldest earlier once keys fill 512 MiB, but none within ten minutes. From feature level 10, large results have 512 MiB of their own;
     * a repeat whose result was dropped changes nothing, and ends as {@code Indeterminate}.
     * Concern ONE counts as MAJORITY. The shard needs Raft or Paxos, and feature level 9.
     */
    default ShardClient idempotent(IdempotencyKey key) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support idempotency keys");
    }

    /**
     * Returns a handle whose appends keep their order only with those that share one of these keys, so that an append that has to be sent
     * again delays no other key. {@code KvClient}, {@code TableClient} and the handles of a {@code Router} name their keys by themselves.
     * Concern ONE counts as MAJORITY while an earlier append for a key is unanswered.
     *
     * @param keys at most 65,535
     */
    default ShardClient orderedBy(Collection<Bytes> keys) {
        return this;
    }

    /**
     * Returns a handle whose requests to an application of tables come from a user.
     *
     * @throws IllegalStateException unless this handle is from a node's own client
     */
    @Internal
    default ShardClient forUser(User user) {
        throw new IllegalStateException("only a node's own client and the route of a ShardDriver can call for a user");
    }

    /** Returns a view whose requests carry the id and the trace of one call. A client that reaches no node ignores them. */
    @Internal
    default ShardClient tagged(CallTag tag) {
        return this;
    }

    /** Appends with the shard's default concern and the client's default timeout. */
    default CompletableFuture<AppendOutcome> append(Bytes command) {
        return append(command, defaultTimeout());
    }

    /** Appends with the shard's default concern: MAJORITY, or on a multi-master shard a second replica while one is reachable. */
    default CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return append(command, WriteConcern.MAJORITY, timeout);
    }

    /**
     * Appends a command to the shard's log, and waits for it to be applied by the leader.
     *
     * @param timeout after which the answer is {@code Rejected(DEADLINE)} if it certainly was not logged, or {@code
     *     Rejected(QUEUE_FULL)} if the client had no room for it all the while, else {@code Indeterminate}; from 1 ms to 24 days
     * @return completes with the outcome, never exceptionally
     */
    CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout);

    /** Appends with the shard's default concern and the client's default timeout, and waits for the outcome. */
    default AppendOutcome appendAndWait(Bytes command) {
        return ClientWorkers.awaitAppend(append(command));
    }

    /**
     * Appends and waits for the outcome. A caller that is interrupted while it waits gets {@code Indeterminate} and stays
     * interrupted.
     *
     * @throws IllegalStateException on the client's own threads, as in a callback
     */
    default AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        return ClientWorkers.awaitAppend(append(command, concern, timeout));
    }

    /** Reads with the shard's default consistency: LINEARIZABLE, or EVENTUAL if the shard is multi-master. */
    default CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return query(query, ReadConsistency.LINEARIZABLE, preference, timeout);
    }

    /** As {@link #query(Bytes, ReadPreference, Duration)}, and waits for the answer. */
    default QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return ClientWorkers.awaitQuery(query(query, preference, timeout));
    }

    /** Reads with the client's default timeout. */
    default CompletableFuture<QueryResult> query(Bytes query, ReadConsistency consistency, ReadPreference preference) {
        return query(query, consistency, preference, defaultTimeout());
    }

    /**
     * Asks the application of a replica.
     *
     * @param timeout from 1 ms to 24 days
     * @return fails with {@link ReadUnavailableException} if no replica that the preference allows gives the
     *     consistency in time, with {@link IllegalArgumentException} if the application refuses the query as malformed or fails at it
     */
    CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout);

    /** As {@link #queryAndWait(Bytes, ReadConsistency, ReadPreference)}, by the leader, and linearizable. */
    default QueryResult queryAndWait(Bytes query) {
        return queryAndWait(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
    }

    /**
     * Reads with the client's default timeout, and waits for the answer.
     *
     * @throws ReadUnavailableException if no replica gives the consistency in time, or the caller is
     *     interrupted
     * @throws IllegalArgumentException if the application refuses the query as malformed, or fails at it
     * @throws IllegalStateException on the client's own threads, as in a callback
     */
    default QueryResult queryAndWait(Bytes query, ReadConsistency consistency, ReadPreference preference) {
        return queryAndWait(query, consistency, preference, defaultTimeout());
    }

    /** As {@link #queryAndWait(Bytes, ReadConsistency, ReadPreference)}, with a timeout from 1 ms to 24 days. */
    default QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return ClientWorkers.awaitQuery(query(query, consistency, preference, timeout));
    }
}
