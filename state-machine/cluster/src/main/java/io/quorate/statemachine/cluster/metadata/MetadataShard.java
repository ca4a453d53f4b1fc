package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/**
 * The shard that holds the cluster: JSON documents under {@code node/NAME}, {@code shard/NAME}, {@code route/NAME} and {@code cluster}, changed by
 * compare-and-set. Used on its leader; elsewhere calls are refused with the leader's name. Blocking.
 */
public final class MetadataShard {
    public static final ShardId ID = ShardId.METADATA;
    public static final String APPLICATION = "kv";

    /** The key of the cluster's id. */
    public static final String CLUSTER_KEY = "cluster";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ManagedShard shard;
    private final ReadConsistency consistency;

    public MetadataShard(ManagedShard shard) {
        this(shard, ReadConsistency.LINEARIZABLE);
    }

    private MetadataShard(ManagedShard shard, ReadConsistency consistency) {
        this.shard = shard;
        this.consistency = consistency;
    }

    /** Returns a view whose reads need no leader, and may be stale. */
    public static MetadataShard local(ManagedShard replica) {
        return new MetadataShard(replica, ReadConsistency.EVENTUAL);
    }

    boolean leads() {
        return shard.status().leads();
    }

    /** Returns how far this replica has applied the metadata's log. It grows with every change. */
    public long appliedLsn() {
        return shard.status().applied().value();
    }

    public Generation generation() {
        return shard.descriptor().generation();
    }

    public ClusterId cluster() {
        return shard.descriptor().cluster();
    }

    /** The cluster's feature level: that of this shard's log. */
    public int featureLevel() {
        return shard.status().versions().featureLevel();
    }

    /** @throws AdminException {@code FEATURE_LEVEL} if a cluster of this feature level cannot have a shard with this engine */
    public static void checkAllows(int featureLevel, Consensus consensus) {
        if (!consensus.equals(Consensus.RAFT) && featureLevel < VersionSupport.ENGINES) {
            throw new AdminException(
                    "FEATURE_LEVEL",
                    "consensus engine '" + consensus.engine() + "' needs feature level " + VersionSupport.ENGINES
                            + ", and the cluster is at " + featureLevel
                            + "; upgrade all nodes, then run 'quorate shards upgrade " + ID + "'");
        }
    }

    /** @throws AdminException {@code BEHIND} until a recovery has recorded the survivors' shards, which ends with this shard's record */
    public void requireRepaired() {
        if (!generation().equals(Generation.FIRST)
                && get(ShardRecord.key(ID.value()), ShardRecord.class)
                        .filter(own -> own.descriptor().generation().equals(generation()))
                        .isEmpty()) {
            throw new AdminException("BEHIND", "the metadata may lack shards until 'quorate recover' has finished");
        }
    }

    /** Chunk groups of all shards that there are, as of now, this one's among them. */
    public Set<UUID> groups() {
        requireRepaired();
        Set<UUID> groups = new HashSet<>(Set.of(shard.descriptor().chunkGroupId()));
        for (ShardRecord record : list(ShardRecord.PREFIX, ShardRecord.class)) {
            if (record.state() != ShardRecord.State.REMOVED) {
                groups.add(record.descriptor().chunkGroupId());
            }
        }
        return groups;
    }

    /** Returns the records whose key begins with the prefix, in the order of their keys. */
    public <T> List<T> list(String prefix, Class<T> type) {
        return documents(prefix, type).stream()
                .map(document -> document.value().orElseThrow())
                .toList();
    }

    /** Does the same for a caller that may change them. */
    public <T> List<Document<T>> documents(String prefix, Class<T> type) {
        List<Document<T>> found = new ArrayList<>();
        scan(prefix, entry -> found.add(documentOf(entry, type)));
        return found;
    }

    /** Visits the documents whose key begins with the prefix, if they changed after an LSN, each with the LSN of its last change. */
    <T> void visit(String prefix, Class<T> type, long afterLsn, BiConsumer<T, Long> each) {
        scan(prefix, entry -> {
            if (entry.version() > afterLsn) {
                each.accept(decode(entry.value(), type), entry.version());
            }
        });
    }

    /** When one of them was changed last, as an LSN; 0 if there are none. */
    public long lastChange(String prefix) {
        long[] newest = {0};
        scan(prefix, entry -> newest[0] = Math.max(newest[0], entry.version()));
        return newest[0];
    }

    /** Returns the documents whose key begins with the prefix, in a copy of this shard's state. */
    public static <T> List<T> listIn(StateView state, String prefix, Class<T> type) {
        List<T> found = new ArrayList<>();
        scan(
                query -> KvResult.decode(new KvApplication().query(query.encode(), state)),
                prefix,
                entry -> found.add(decode(entry.value(), type)));
        return found;
    }

    void scan(String prefix, Consumer<KvEntry> each) {
        scan(this::query, prefix, each);
    }

    private static void scan(Function<KvQuery, KvResult> source, String prefix, Consumer<KvEntry> each) {
        Optional<KvQuery.Range> rest = Optional.of(KvQuery.prefix(Bytes.utf8(prefix)));
        while (rest.isPresent()) {
            KvResult.Page page = (KvResult.Page) source.apply(rest.get());
            page.entries().forEach(each);
            KvQuery.Range range = rest.get();
            rest = page.next().map(range::continueAt);
        }
    }

    public <T> Optional<T> get(String key, Class<T> type) {
        return document(key, type).value();
    }

    /** Does the same for a caller that may change it. */
    public <T> Document<T> document(String key, Class<T> type) {
        KvResult.Found found = (KvResult.Found) query(KvQuery.get(Bytes.utf8(key)));
        return found.entry().map(entry -> documentOf(entry, type)).orElseGet(() -> Document.absent(key));
    }

    /** Reads a key whose record may have any type or version. */
    public Document<ObjectNode> document(String key) {
        return document(key, ObjectNode.class);
    }

    private static <T> Document<T> documentOf(KvEntry entry, Class<T> type) {
        return new Document<>(entry.key().utf8(), Optional.of(entry.value()), Optional.of(decode(entry.value(), type)));
    }

    private KvResult query(KvQuery query) {
        try {
            return KvResult.decode(
                    shard.query(query.encode(), consistency, TIMEOUT).join().value());
        } catch (CompletionException e) {
            throw new AdminException(
                    "METADATA_UNAVAILABLE",
                    "the metadata shard cannot be read: " + e.getCause().getMessage(),
                    e);
        }
    }

    /**
     * One document that is to be another.
     *
     * @param expected what it still must be; empty: absent
     * @param update what it becomes; empty: absent
     */
    public record Change(String key, Optional<Bytes> expected, Optional<Bytes> update) {}

    /** Stores a record unless the key has one. */
    public void putIfAbsent(String key, Object record) {
        Document<?> before = document(key);
        if (before.value().isEmpty()) {
            replace(before.to(record));
        }
    }

    /** As {@link #replaceAll}, of one document. A repetition of a change that was made succeeds. */
    public void replace(Change change) {
        replaceAll(List.of(change));
    }

    /**
     * Replaces all documents if each is still what it was, and none otherwise.
     *
     * @throws AdminException {@code CONFLICT} if one is not, {@code METADATA_UNAVAILABLE} if the outcome is not known or the shard
     *     cannot be written
     */
    public void replaceAll(List<Change> changes) {
        LogRecord record =
                LogRecord.sessionless(EntryKind.USER, transaction(changes).encode());
        AppendOutcome outcome =
                shard.append(record, WriteConcern.MAJORITY, TIMEOUT).join();
        if (!(outcome instanceof Committed committed) || committed.result().refused()) {
            throw new AdminException(
                    "METADATA_UNAVAILABLE", "the metadata shard was not changed for certain: " + reason(outcome));
        }
        KvResult result = KvResult.decode(committed.result().value());
        if (result instanceof KvResult.Failed failed && !isRepetition(changes, failed)) {
            throw new AdminException(
                    "CONFLICT",
                    "'" + changes.get(failed.condition()).key()
                            + "' was changed by somebody else meanwhile; look and try again");
        }
    }

    private static KvCommand transaction(List<Change> changes) {
        KvCommand.TransactionBuilder transaction = KvCommand.transaction();
        for (Change change : changes) {
            Bytes key = Bytes.utf8(change.key());
            change.expected()
                    .ifPresentOrElse(value -> transaction.ifValueIs(key, value), () -> transaction.ifAbsent(key));
            change.update().ifPresentOrElse(value -> transaction.put(key, value), () -> transaction.delete(key));
        }
        return transaction.build();
    }

    private static boolean isRepetition(List<Change> changes, KvResult.Failed failed) {
        return changes.size() == 1
                && failed.actual().map(KvEntry::value).equals(changes.get(0).update());
    }

    private static String reason(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Rejected rejected) {
            return rejected.message();
        }
        if (outcome instanceof AppendOutcome.Indeterminate indeterminate) {
            return indeterminate.message();
        }
        return outcome instanceof Committed refused
                ? refused.result().value().utf8()
                : "it is on the leader's disk only";
    }

    /** @throws AdminException if the stored bytes are not JSON, or do not fit the type */
    public static <T> T decode(Bytes document, Class<T> type) {
        try {
            return AdminJson.read(Json.parse(document.utf8()), type);
        } catch (IOException e) {
            throw new AdminException("METADATA_DAMAGED", "a document of the metadata shard is no JSON: " + document, e);
        }
    }
}
