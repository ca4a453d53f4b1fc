package io.quorate.statemachine.kv.client;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.RoutedHandle;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.LeaderDurable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Keys and values of a shard whose application is {@code kv}. Thread-safe, and cheap to make. Immutable: {@code with} methods give
 * another one that shares the shard's handle.
 *
 * <p>Asynchronous methods fail with the exceptions that the blocking ones throw: {@link KvWriteException} for a write, {@link
 * ReadUnavailableException} for a read that cannot be had in time.
 *
 * <p>On a multi-master shard, reads return the newest plain value of a key, and transactions are refused. {@link MultiMasterClient}
 * reads siblings, counters, sets and maps.
 */
@Stable
public final class KvClient {
    /** The shortest timeout that a read may have. */
    private static final long SHORTEST_NANOS = 1_000_000;

    private final ShardClient shard;
    /** Empty for the shard's default. */
    private final Optional<WriteConcern> concern;
    /** Empty for the shard's default. */
    private final Optional<ReadConsistency> consistency;

    private final ReadPreference preference;
    private final SessionToken token;

    private KvClient(
            ShardClient shard,
            Optional<WriteConcern> concern,
            Optional<ReadConsistency> consistency,
            ReadPreference preference,
            SessionToken token) {
        this.token = Objects.requireNonNull(token, "token");
        this.shard = Objects.requireNonNull(shard, "shard");
        this.concern = Objects.requireNonNull(concern, "concern");
        this.consistency = Objects.requireNonNull(consistency, "consistency");
        this.preference = Objects.requireNonNull(preference, "preference");
    }

    /**
     * Writes with MAJORITY, reads linearizably from the leader, with the client's timeout. On a multi-master shard, the defaults are ones
     * that a lone replica can serve: reads are EVENTUAL, and a write waits for a second replica only while one is reachable.
     */
    public static KvClient of(ShardClient shard) {
        return new KvClient(shard, Optional.empty(), Optional.empty(), ReadPreference.PRIMARY, SessionToken.NONE);
    }

    /** The same shard with another concern for writes. */
    public KvClient withConcern(WriteConcern other) {
        return new KvClient(shard, Optional.of(other), consistency, preference, token);
    }

    /** The same shard with another consistency of reads. */
    public KvClient withConsistency(ReadConsistency other) {
        return new KvClient(shard, concern, Optional.of(other), preference, token);
    }

    /** The same shard with another choice of the replica that reads. */
    public KvClient withPreference(ReadPreference other) {
        return new KvClient(shard, concern, consistency, other, token);
    }

    /** The same multi-master shard with reads that also see the writes of a token, whichever replica answers. */
    public KvClient after(SessionToken other) {
        return new KvClient(shard, concern, consistency, preference, token.and(other));
    }

    /** As {@link #put}; the future fails with what that throws. */
    public CompletableFuture<KvWritten> putAsync(Bytes key, Bytes value) {
        return append(KvCommand.put(key, value), concern).thenApply(this::written);
    }

    /**
     * Puts a value, whatever there was.
     *
     * @throws KvWriteException if it was not done, or may not have been; says which
     */
    public KvWritten put(Bytes key, Bytes value) {
        return written(appendAndWait(KvCommand.put(key, value), concern));
    }

    /** As {@link #put(Bytes, Bytes, Duration)}; the future fails with what that throws. */
    public CompletableFuture<KvWritten> putAsync(Bytes key, Bytes value, Duration ttl) {
        return append(KvCommand.put(key, value, ttl), decidable()).thenApply(this::written);
    }

    /**
     * Puts a value that is deleted after a time, unless the key is written again. Concern ONE counts as MAJORITY here.
     *
     * @param ttl in cluster time; from 1 ms to 36,500 days
     * @throws KvWriteException also on a gossip shard, and below feature level 9
     */
    public KvWritten put(Bytes key, Bytes value, Duration ttl) {
        return written(appendAndWait(KvCommand.put(key, value, ttl), decidable()));
    }

    /** As {@link #delete}; the future fails with what that throws. */
    public CompletableFuture<KvWritten> deleteAsync(Bytes key) {
        return append(KvCommand.delete(key), concern).thenApply(this::written);
    }

    /** Removes a key; a no-op if there is none. */
    public KvWritten delete(Bytes key) {
        return written(appendAndWait(KvCommand.delete(key), concern));
    }

    /** As {@link #compareAndSet}; the future fails with what that throws. */
    public CompletableFuture<KvDecision> compareAndSetAsync(
            Bytes key, Optional<Bytes> expected, Optional<Bytes> update) {
        return transactAsync(KvCommand.compareAndSet(key, expected, update));
    }

    /**
     * Sets or removes a key if it is as expected.
     *
     * @param expected value that the key must have; empty: it must be absent
     * @param update value to set; empty: remove the key
     */
    public KvDecision compareAndSet(Bytes key, Optional<Bytes> expected, Optional<Bytes> update) {
        return transact(KvCommand.compareAndSet(key, expected, update));
    }

    /** As {@link #transact}; the future fails with what that throws. */
    public CompletableFuture<KvDecision> transactAsync(KvCommand.Transaction transaction) {
        return append(transaction, decidable()).thenApply(KvClient::decided);
    }

    /** Does all writes if all conditions hold. Concern ONE counts as MAJORITY here: only what is applied has been decided. */
    public KvDecision transact(KvCommand.Transaction transaction) {
        return decided(appendAndWait(transaction, decidable()));
    }

    private Optional<WriteConcern> decidable() {
        return concern.map(given -> given instanceof WriteConcern.One ? WriteConcern.MAJORITY : given);
    }

    /** As {@link #get}; the future fails with what that throws. */
    public CompletableFuture<Optional<KvEntry>> getAsync(Bytes key) {
        return query(KvQuery.get(key), timeout()).thenApply(result -> ((KvResult.Found) result).entry());
    }

    /** The value of a key, and when it was written. */
    public Optional<KvEntry> get(Bytes key) {
        return ((KvResult.Found) queryAndWait(KvQuery.get(key), timeout())).entry();
    }

    /** One page of a range; {@link KvQuery.Range#continueAt} asks for the next. */
    public CompletableFuture<KvResult.Page> pageAsync(KvQuery.Range range) {
        return query(range, timeout()).thenApply(result -> (KvResult.Page) result);
    }

    /** One page of a range; {@link KvQuery.Range#continueAt} asks for the next. */
    public KvResult.Page page(KvQuery.Range range) {
        return (KvResult.Page) queryAndWait(range, timeout());
    }

    /**
     * The first entries of a range, of as many pages as it takes; each page is of a moment of its own. The client's timeout is for
     * all of them together.
     *
     * @param limit entries at most, from 1
     */
    public CompletableFuture<List<KvEntry>> scanAsync(KvQuery.Range range, int limit) {
        return scan(range, checkLimit(limit), new ArrayList<>(), deadline());
    }

    private CompletableFuture<List<KvEntry>> scan(
            KvQuery.Range range, int limit, List<KvEntry> found, long deadlineNanos) {
        return query(atMost(range, limit - found.size()), left(deadlineNanos)).thenCompose(result -> {
            KvResult.Page page = (KvResult.Page) result;
            found.addAll(page.entries());
            if (page.next().isEmpty() || found.size() >= limit) {
                return CompletableFuture.completedFuture(List.copyOf(found));
            }
            checkTime(deadlineNanos, found);
            return scan(range.continueAt(page.next().get()), limit, found, deadlineNanos);
        });
    }

    /** As {@link #scanAsync}. */
    public List<KvEntry> scan(KvQuery.Range range, int limit) {
        List<KvEntry> found = new ArrayList<>();
        KvQuery.Range rest = range;
        checkLimit(limit);
        long deadlineNanos = deadline();
        while (true) {
            KvResult.Page page = (KvResult.Page) queryAndWait(atMost(rest, limit - found.size()), left(deadlineNanos));
            found.addAll(page.entries());
            if (page.next().isEmpty() || found.size() >= limit) {
                return List.copyOf(found);
            }
            checkTime(deadlineNanos, found);
            rest = rest.continueAt(page.next().get());
        }
    }

    private long deadline() {
        return System.nanoTime() + timeout().toNanos();
    }

    /** For the next page, which may be asked for. */
    private static Duration left(long deadlineNanos) {
        return Duration.ofNanos(Math.max(SHORTEST_NANOS, deadlineNanos - System.nanoTime()));
    }

    private void checkTime(long deadlineNanos, List<KvEntry> found) {
        if (deadlineNanos - System.nanoTime() <= 0) {
            throw new ReadUnavailableException(
                    RejectReason.DEADLINE,
                    "the scan has read " + found.size() + " entries in " + timeout()
                            + " and is not done; ask for fewer, page by page, or with a longer timeout");
        }
    }

    private static int checkLimit(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("scan of at most " + limit + " entries");
        }
        return limit;
    }

    private static KvQuery.Range atMost(KvQuery.Range range, int entries) {
        return range.withLimit(Math.min(entries, range.limit()));
    }

    private CompletableFuture<AppendOutcome> append(KvCommand command, Optional<WriteConcern> wanted) {
        return wanted.isPresent()
                ? shardOf(command).append(command.encode(), wanted.get(), timeout())
                : shardOf(command).append(command.encode());
    }

    private AppendOutcome appendAndWait(KvCommand command, Optional<WriteConcern> wanted) {
        return wanted.isPresent()
                ? shardOf(command).appendAndWait(command.encode(), wanted.get(), timeout())
                : shardOf(command).appendAndWait(command.encode());
    }

    /** A shard that was never split takes any key, so only the route can tell that a transaction spans shards. */
    private ShardClient shardOf(KvCommand command) {
        if (!(command instanceof KvCommand.Transaction transaction)) {
            return shard.orderedBy(List.of(((KvCommand.Write) command).key()));
        }
        List<Bytes> keys = Stream.concat(
                        transaction.conditions().stream().map(KvCondition::key),
                        transaction.writes().stream().map(KvCommand.Write::key))
                .toList();
        return shard instanceof RoutedHandle routed ? routed.forRequestWith(keys) : shard.orderedBy(keys);
    }

    private Duration timeout() {
        return shard.defaultTimeout();
    }

    private CompletableFuture<KvResult> query(KvQuery query, Duration timeout) {
        CompletableFuture<QueryResult> answer = consistency.isPresent()
                ? shard.query(encode(query), consistency.get(), preference, timeout)
                : shard.query(encode(query), preference, timeout);
        return answer.thenApply(KvClient::decode);
    }

    private KvResult queryAndWait(KvQuery query, Duration timeout) {
        return decode(
                consistency.isPresent()
                        ? shard.queryAndWait(encode(query), consistency.get(), preference, timeout)
                        : shard.queryAndWait(encode(query), preference, timeout));
    }

    /** Only a multi-master shard gives out tokens, so a query with one can use that shard's own format. */
    private Bytes encode(KvQuery query) {
        if (token.equals(SessionToken.NONE)) {
            return query.encode();
        }
        MergeQuery own = query instanceof KvQuery.Range range
                ? MergeAnswers.scan(range, MergeQuery.View.ALL)
                : new MergeQuery.Get(((KvQuery.Get) query).key());
        return new MergeRead(token.vector(), own).encode();
    }

    private static KvResult decode(QueryResult result) {
        return MergeAnswers.isMergeResult(result.value())
                ? MergeAnswers.plain(result.value())
                : KvResult.decode(result.value());
    }

    private KvWritten written(AppendOutcome outcome) {
        if (outcome instanceof LeaderDurable) {
            return new KvWritten(Optional.empty(), Set.of());
        }
        Committed committed = committed(outcome);
        if (MergeAnswers.isMergeResult(committed.result().value())) {
            return MergeAnswers.written(committed, concern.orElse(WriteConcern.TWO_IF_REACHABLE));
        }
        return new KvWritten(
                Optional.of(committed.lsn()), committed.missing(), Optional.empty(), Optional.of(committed.revision()));
    }

    private static KvDecision decided(AppendOutcome outcome) {
        Committed committed = committed(outcome);
        KvResult result = KvResult.decode(committed.result().value());
        return new KvDecision(
                committed.lsn(),
                result instanceof KvResult.Failed failed ? Optional.of(failed) : Optional.empty(),
                committed.missing(),
                committed.revision());
    }

    static Committed committed(AppendOutcome outcome) {
        if (outcome instanceof Committed committed && !committed.result().refused()) {
            return committed;
        }
        throw new KvWriteException(outcome);
    }
}
