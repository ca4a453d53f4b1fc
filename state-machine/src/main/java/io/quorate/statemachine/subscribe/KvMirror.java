package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps keys of a key-value shard the same in another one, which has keys of its own besides: what is put under them there is written over with
 * the next change here.
 *
 * <p>Each change of the position is one transaction with the keys that changed up to it, and holds only if the position is what it was; so nothing
 * is lost or done twice, also with two mirrors of one name. Only what an entry really wrote is copied: a value that was written over meanwhile
 * comes with the later entry.
 *
 * <p>Two shards may mirror each other: an entry that a mirror wrote is known by the position in it, and goes no further, also not to a third shard.
 * Let each side write keys of its own. A key that is written on both sides may end up different, and a conditional removal that did not come about
 * since the key was not there removes it on the other side.
 */
public final class KvMirror implements Subscriber {
    /** Keys of positions begin with it; nobody else's should. */
    public static final String POSITIONS = ".quorate/subscriptions/";

    private static final Bytes POSITION_PREFIX = Bytes.utf8(POSITIONS);

    /** Of one transaction, so that it fits with the smallest limits. */
    private static final int MOST_BYTES = 200 << 10;
    /** Entries of other mirrors after which the position is stored all the same, so that the log can go. */
    private static final int MOST_PASSED = 5_000;

    private final KvClient from;
    private final UUID source;
    private final KvClient to;
    private final Bytes prefix;
    private final Bytes positionKey;
    private Optional<Bytes> position;
    private int passed;

    /**
     * @param from the shard whose keys are wanted
     * @param source id of that shard's group: a shard that was made anew under its name is another one
     * @param name of the mirror, the same after a restart
     * @param prefix of the keys that are wanted; empty for all
     * @throws IllegalStateException if a mirror of that name followed another shard
     */
    public KvMirror(KvClient from, UUID source, KvClient to, String name, Bytes prefix) {
        this.from = from;
        this.source = source;
        this.to = to;
        this.prefix = prefix;
        this.positionKey = Bytes.utf8(POSITIONS + name);
        this.position = to.get(positionKey).map(KvEntry::value);
        if (position.isPresent() && !position.get().utf8().endsWith(" " + source)) {
            throw new IllegalStateException("a mirror named " + name
                    + " follows another shard, or an earlier one of this name: choose another name, or delete key "
                    + positionKey.utf8() + " where it writes, and copy what is there already");
        }
    }

    /** Another mirror of the same name has written meanwhile, or this one, before it lost the answer. */
    public static final class MovedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private MovedException(String message) {
            super(message);
        }
    }

    @Override
    public Lsn position() {
        return new Lsn(
                position.map(text -> Long.parseLong(text.utf8().split(" ")[0])).orElse(0L));
    }

    private Bytes at(Lsn lsn) {
        return Bytes.utf8(lsn + " " + source);
    }

    /** What users' entries write, by key: the entries that put a value, and 0 for those that remove it. */
    private Map<Bytes, Set<Long>> changes(List<LogEntry> entries) {
        Map<Bytes, Set<Long>> changes = new LinkedHashMap<>();
        for (LogEntry entry : entries) {
            List<KvCommand.Write> writes = KvFilter.writesOf(entry);
            boolean isMirrors = writes.stream().anyMatch(write -> KvFilter.begins(write.key(), POSITION_PREFIX));
            passed += isMirrors ? 1 : MOST_PASSED;
            for (KvCommand.Write write : isMirrors ? List.<KvCommand.Write>of() : writes) {
                if (KvFilter.begins(write.key(), prefix)) {
                    changes.computeIfAbsent(write.key(), key -> new HashSet<>())
                            .add(write instanceof KvCommand.Put ? entry.lsn().value() : 0L);
                }
            }
        }
        return changes;
    }

    @Override
    public void take(List<LogEntry> entries, Lsn upTo) {
        Map<Bytes, Set<Long>> changes = changes(entries);
        if (passed >= MOST_PASSED) { // else two mirrors would tell each other of their positions for ever
            write(changes, upTo);
            passed = 0;
        }
    }

    private void write(Map<Bytes, Set<Long>> changes, Lsn upTo) {
        KvClient current = from.withConsistency(new ReadConsistency.Session(upTo));
        Map<Bytes, CompletableFuture<Optional<KvEntry>>> values = new LinkedHashMap<>();
        changes.keySet().forEach(key -> values.put(key, current.getAsync(key)));
        KvCommand.TransactionBuilder next = begin();
        int bytes = 0;
        for (Map.Entry<Bytes, CompletableFuture<Optional<KvEntry>>> found : values.entrySet()) {
            Bytes key = found.getKey();
            Optional<KvEntry> entry = found.getValue().join();
            boolean isOurs =
                    changes.get(key).contains(entry.map(KvEntry::version).orElse(0L));
            if (!isOurs) {
                continue;
            }
            int length = key.length() + entry.map(one -> one.value().length()).orElse(0);
            if (bytes > 0 && bytes + length > MOST_BYTES) {
                commit(next, position.orElse(at(Lsn.ZERO))); // all of them again, if the rest does not follow
                next = begin();
                bytes = 0;
            }
            KvCommand.TransactionBuilder into = next;
            entry.ifPresentOrElse(one -> into.put(key, one.value()), () -> into.delete(key));
            bytes += length;
        }
        commit(next, at(upTo));
    }

    private KvCommand.TransactionBuilder begin() {
        KvCommand.TransactionBuilder next = KvCommand.transaction();
        return position.isPresent() ? next.ifValueIs(positionKey, position.get()) : next.ifAbsent(positionKey);
    }

    /** The position is in each, also where it stays: it says where the entry comes from. */
    private void commit(KvCommand.TransactionBuilder transaction, Bytes reached) {
        if (!to.transact(transaction.put(positionKey, reached).build()).done()) {
            throw new MovedException("another mirror of this name writes, too: end one of them");
        }
        position = Optional.of(reached);
    }
}
