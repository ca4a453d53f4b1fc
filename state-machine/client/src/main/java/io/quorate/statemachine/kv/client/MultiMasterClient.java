package io.quorate.statemachine.kv.client;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.ExportReader;
import io.quorate.wal.merge.ExportWriter;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.MergeResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * What a multi-master shard offers beyond {@link KvClient}: siblings, counters, sets, maps and exports. Thread-safe, immutable and
 * cheap to make. Methods fail as those of {@link KvClient} do.
 *
 * <p>A write whose answer was lost is not repeated, and {@link KvWriteException#mayHaveHappened} says so. If the caller repeats an
 * increment then, it may count twice.
 */
@Stable
public final class MultiMasterClient {
    /** How many keys of an export are written at a time. */
    private static final int LOAD_WINDOW = 256;

    private final ShardClient shard;
    private final WriteConcern concern;
    private final ReadPreference preference;
    private final SessionToken token;

    private MultiMasterClient(ShardClient shard, WriteConcern concern, ReadPreference preference, SessionToken token) {
        this.shard = Objects.requireNonNull(shard, "shard");
        this.concern = Objects.requireNonNull(concern, "concern");
        this.preference = Objects.requireNonNull(preference, "preference");
        this.token = Objects.requireNonNull(token, "token");
    }

    /** Writes to two replicas, or to one if that reaches no other, and reads what the replica in use has. */
    public static MultiMasterClient of(ShardClient shard) {
        return new MultiMasterClient(shard, WriteConcern.TWO_IF_REACHABLE, ReadPreference.PRIMARY, SessionToken.NONE);
    }

    /** Returns the same shard with another concern for writes. */
    public MultiMasterClient withConcern(WriteConcern other) {
        return new MultiMasterClient(shard, other, preference, token);
    }

    /** Returns the same shard with another choice of the replica that reads. */
    public MultiMasterClient withPreference(ReadPreference other) {
        return new MultiMasterClient(shard, concern, other, token);
    }

    /** Returns the same shard with reads that also see the writes of a token. */
    public MultiMasterClient after(SessionToken other) {
        return new MultiMasterClient(shard, concern, preference, token.and(other));
    }

    /** Reads all that one key holds. */
    public KvReading read(Bytes key) {
        return MergeAnswers.reading(ask(new MergeQuery.Get(key)));
    }

    /** Reads one page of a range. */
    public KvReading page(KvQuery.Range range) {
        return MergeAnswers.reading(ask(MergeAnswers.scan(range, MergeQuery.View.ALL)));
    }

    /** Reads one page of the keys in a range that are {@linkplain KvItem#inConflict in conflict}. */
    public KvReading conflicts(KvQuery.Range range) {
        return MergeAnswers.reading(ask(MergeAnswers.scan(range, MergeQuery.View.CONFLICTS)));
    }

    /** Replaces the values of a {@linkplain KvItem#context context}. In a shard with siblings, a value written since then stays. */
    public KvWritten put(Bytes key, Bytes value, SessionToken context) {
        return write(new MergeCommand.Put(key, value, Optional.of(context.vector())));
    }

    /** Removes what a {@linkplain KvItem#context context} reflects. */
    public KvWritten delete(Bytes key, SessionToken context) {
        return write(new MergeCommand.Delete(key, Optional.of(context.vector())));
    }

    /** Resolves a key that has several types: keeps one, and removes what the context reflects of the others. */
    public KvWritten keep(Bytes key, KvItem.Type type, SessionToken context) {
        return write(new MergeCommand.Keep(key, DataType.valueOf(type.name()), context.vector()));
    }

    /** Adds to a counter, which starts at 0. Concurrent increments all count. */
    public KvWritten increment(Bytes key, long delta) {
        return write(new MergeCommand.Increment(key, delta));
    }

    /** Adds elements to a set and removes others. An addition wins over a concurrent removal. */
    public KvWritten updateSet(Bytes key, Collection<Bytes> add, Collection<Bytes> remove) {
        return write(new MergeCommand.UpdateSet(key, List.copyOf(add), List.copyOf(remove)));
    }

    /** Sets fields of a map and removes others. Each field merges separately. */
    public KvWritten updateMap(Bytes key, Map<Bytes, Bytes> put, Collection<Bytes> remove) {
        return write(new MergeCommand.UpdateMap(key, put, List.copyOf(remove)));
    }

    /** As {@link #read}, without blocking. */
    public CompletableFuture<KvReading> readAsync(Bytes key) {
        return askAsync(new MergeQuery.Get(key));
    }

    /** As {@link #page}, without blocking. */
    public CompletableFuture<KvReading> pageAsync(KvQuery.Range range) {
        return askAsync(MergeAnswers.scan(range, MergeQuery.View.ALL));
    }

    /** As {@link #conflicts}, without blocking. */
    public CompletableFuture<KvReading> conflictsAsync(KvQuery.Range range) {
        return askAsync(MergeAnswers.scan(range, MergeQuery.View.CONFLICTS));
    }

    /** As {@link #put}, without blocking. */
    public CompletableFuture<KvWritten> putAsync(Bytes key, Bytes value, SessionToken context) {
        return writeAsync(new MergeCommand.Put(key, value, Optional.of(context.vector())));
    }

    /** As {@link #delete}, without blocking. */
    public CompletableFuture<KvWritten> deleteAsync(Bytes key, SessionToken context) {
        return writeAsync(new MergeCommand.Delete(key, Optional.of(context.vector())));
    }

    /** As {@link #keep}, without blocking. */
    public CompletableFuture<KvWritten> keepAsync(Bytes key, KvItem.Type type, SessionToken context) {
        return writeAsync(new MergeCommand.Keep(key, DataType.valueOf(type.name()), context.vector()));
    }

    /** As {@link #increment}, without blocking. */
    public CompletableFuture<KvWritten> incrementAsync(Bytes key, long delta) {
        return writeAsync(new MergeCommand.Increment(key, delta));
    }

    /** As {@link #updateSet}, without blocking. */
    public CompletableFuture<KvWritten> updateSetAsync(Bytes key, Collection<Bytes> add, Collection<Bytes> remove) {
        return writeAsync(new MergeCommand.UpdateSet(key, List.copyOf(add), List.copyOf(remove)));
    }

    /** As {@link #updateMap}, without blocking. */
    public CompletableFuture<KvWritten> updateMapAsync(Bytes key, Map<Bytes, Bytes> put, Collection<Bytes> remove) {
        return writeAsync(new MergeCommand.UpdateMap(key, put, List.copyOf(remove)));
    }

    /**
     * Writes every key to a stream, which stays open. Writes that are made meanwhile may or may not be included.
     *
     * @return the number of keys
     */
    public long export(OutputStream out) throws IOException {
        ExportWriter writer = new ExportWriter(out);
        MultiMasterClient reader = this;
        Optional<MergeQuery.Scan> rest = Optional.of(MergeQuery.Scan.all(MergeQuery.View.STORED));
        long keys = 0;
        while (rest.isPresent()) {
            MergeResult.Page page = (MergeResult.Page) MergeResult.decode(reader.ask(rest.get()));
            for (KeyState state : page.states()) {
                writer.write(state);
                keys++;
            }
            // If this replica fails, the next page must not come from one that has less.
            reader = reader.after(new SessionToken(page.applied()));
            rest = page.next().map(rest.get()::continueAt);
        }
        writer.finish();
        return keys;
    }

    /**
     * The result of loading an export.
     *
     * @param keys how many keys were written
     * @param missing the replicas that the concern waited for in vain
     */
    public record Loaded(long keys, Set<String> missing) {
        public Loaded {
            missing = Set.copyOf(missing);
        }
    }

    /**
     * Writes the keys of an export to the shard. After a failure, some keys may have been written.
     *
     * @throws io.quorate.wal.log.CorruptFormatException if the export is damaged or incomplete
     */
    public Loaded load(InputStream in) throws IOException {
        ExportReader reader = new ExportReader(in);
        Queue<CompletableFuture<AppendOutcome>> open = new ArrayDeque<>();
        Set<String> missing = new TreeSet<>();
        long keys = 0;
        for (Optional<KeyState> next = reader.next(); next.isPresent(); next = reader.next()) {
            if (keys == 0) {
                // This blocking call refuses the client's own thread, on which the joins below would never return.
                missing.addAll(write(new MergeCommand.Restore(next.get())).missing());
            } else {
                open.add(shard.append(new MergeCommand.Restore(next.get()).encode(), concern, shard.defaultTimeout()));
            }
            keys++;
            if (open.size() == LOAD_WINDOW) {
                missing.addAll(KvClient.committed(open.remove().join()).missing());
            }
        }
        open.forEach(write -> missing.addAll(KvClient.committed(write.join()).missing()));
        return new Loaded(keys, missing);
    }

    private KvWritten write(MergeCommand command) {
        return MergeAnswers.written(
                KvClient.committed(shard.orderedBy(List.of(command.key()))
                        .appendAndWait(command.encode(), concern, shard.defaultTimeout())),
                concern);
    }

    private Bytes ask(MergeQuery query) {
        return shard.queryAndWait(new MergeRead(token.vector(), query).encode(), ReadConsistency.EVENTUAL, preference)
                .value();
    }

    private CompletableFuture<KvWritten> writeAsync(MergeCommand command) {
        return shard.orderedBy(List.of(command.key()))
                .append(command.encode(), concern, shard.defaultTimeout())
                .thenApply(outcome -> MergeAnswers.written(KvClient.committed(outcome), concern));
    }

    private CompletableFuture<KvReading> askAsync(MergeQuery query) {
        return shard.query(new MergeRead(token.vector(), query).encode(), ReadConsistency.EVENTUAL, preference)
                .thenApply(result -> MergeAnswers.reading(result.value()));
    }
}
