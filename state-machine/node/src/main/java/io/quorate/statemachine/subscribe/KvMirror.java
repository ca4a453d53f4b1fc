package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps keys of a key-value shard the same in another one, which has keys of its own besides: what is put under them there is written over with
 * the next change here. The mirror copies what happened: a conditional entry is copied if its conditions held in the source, and is left
 * out if they did not.
 *
 * <p>Entries are applied in their order, whole and once: in one transaction with the position behind them, which holds only if the position is
 * what it was; so also with two mirrors of one name. There are three exceptions, behind which the keys are the same again once the mirror has
 * caught up, if its filter lets both puts and removals pass:
 *
 * <ul>
 *   <li>Earlier builds do not record whether conditions held. If such a build applied a conditional entry, and <em>all</em> keys that
 *       the entry writes are absent or overwritten by the time it is read, the mirror warns. Then a key that the entry puts gets its present
 *       value, unless a mirror wrote that, and a key that it removes is removed if it is absent. These keys are ahead of the others, are not
 *       of one moment, and may go back with the entries in between.
 *   <li>An entry that writes more than 200 KiB comes in parts, which are written again behind a crash between them.
 *   <li>A put that is too large for the other shard stops the mirror until its key is written over or removed, and is then left out with a warning.
 * </ul>
 *
 * <p>Two shards may mirror each other: an entry that a mirror wrote is known by the position in it, and goes no further, also not to a third shard.
 * Let each side write keys of its own. A key that is written on both sides may end up different.
 */
public final class KvMirror implements Subscriber {
    /** Keys of positions begin with it; nobody else's should. */
    public static final String POSITIONS = ".quorate/subscriptions/";

    private static final Logger log = LoggerFactory.getLogger(KvMirror.class);

    /** Of one transaction, so that it fits with the smallest limits. */
    private static final int MOST_BYTES = 200 << 10;

    /** Around key and value in a transaction. */
    private static final int WRITE_BYTES = 7;
    /** Entries of other mirrors after which the position is stored all the same, so that the log can go. */
    private static final int MOST_PASSED = 5_000;

    private final KvSource from;
    private final UUID source;
    private final KvClient to;
    private final KvFilter filter;
    private final Bytes positionKey;
    private final Consumer<String> warnings;
    private Optional<Bytes> position;
    private Optional<MirrorPosition.Mark> mark;
    private int passed;
    private Set<String> missing = Set.of();

    /**
     * @param from the shard whose keys are wanted
     * @param name of the mirror, the same after a restart
     * @param filter the writes that are wanted, also within a transaction
     * @throws IllegalStateException if a mirror of that name followed another shard, or the source has lost entries that were copied
     */
    public KvMirror(KvSource from, KvClient to, String name, KvFilter filter) {
        this(from, to, name, filter, warning -> log.warn("[{}] {}", name, warning));
    }

    /** The same with a receiver for warnings, which otherwise go to the log. */
    public KvMirror(KvSource from, KvClient to, String name, KvFilter filter, Consumer<String> warnings) {
        this.warnings = warnings;
        this.from = from;
        this.source = from.shard().groupId();
        this.to = to;
        this.filter = filter;
        this.positionKey = Bytes.utf8(POSITIONS + name);
        this.position = to.get(positionKey).map(KvEntry::value);
        if (position.isPresent() && !position.get().utf8().endsWith(" " + source)) {
            throw new IllegalStateException("a mirror named " + name
                    + " follows another shard, or an earlier one of this name: choose another name, or delete key "
                    + positionKey.utf8() + " where it writes, and copy what is there already");
        }
        this.mark = position.flatMap(MirrorPosition::decode).flatMap(MirrorPosition::last);
        requireSameHistory();
    }

    /** Fails if the source went back to an earlier state. Its new entries would otherwise be skipped up to the position. */
    void requireSameHistory() {
        if (mark.isPresent() && from.hasLost(mark.get())) {
            throw new MirrorGapException("shard " + from.shard().shard() + " no longer has its entry "
                    + mark.get().lsn() + ", which was mirrored, as after its disks were restored from an image."
                    + " The target may be the last copy of those writes, and lacks the later ones");
        }
    }

    /** Stores a position up to which the source has nothing for this mirror. */
    void skipTo(Lsn lsn) {
        commit(List.of(), at(lsn));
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
        return new MirrorPosition(lsn, mark, source).encode();
    }

    /** Of users' entries that write something wanted, and are not there yet. */
    private List<KvChange> changes(List<LogEntry> entries) {
        long had = position().value(); // a call that failed may have written some
        List<KvChange> changes = new ArrayList<>();
        for (LogEntry entry : entries) {
            KvChange change = KvChange.of(entry);
            List<Write> writes = change.command().writes();
            boolean isMirrors = change.isMirrors();
            passed += isMirrors ? 1 : MOST_PASSED;
            if (!isMirrors && change.lsn() > had && writes.stream().anyMatch(filter::wants)) {
                changes.add(change);
            }
        }
        return changes;
    }

    private List<KvChange> resolved(List<KvChange> changes, Lsn upTo) {
        Optional<KvChange> first =
                changes.stream().filter(KvChange::isConditional).findFirst();
        if (first.isEmpty()) {
            return changes;
        }
        EntryOutcomes outcomes = from.cluster()
                .outcomes(from.shard().shard(), new Lsn(first.get().lsn()), upTo);
        SameShard.require(from.cluster(), from.shard());
        return changes.stream().map(change -> change.resolved(outcomes)).toList();
    }

    private void warnOfDoubts(List<KvChange> changes, Function<Bytes, Optional<KvEntry>> now) {
        List<Long> lsns = changes.stream()
                .filter(change -> change.isInDoubt(now))
                .map(KvChange::lsn)
                .toList();
        if (!lsns.isEmpty()) {
            warnings.accept("the source has no record of whether the conditions of the entries " + lsns
                    + " held, as when an earlier build applied them; their keys are copied as they are now."
                    + " Compare these keys in the two shards");
        }
    }

    @Override
    public void take(List<LogEntry> entries, Lsn upTo) {
        requireSameHistory();
        if (!entries.isEmpty()) {
            mark = Optional.of(MirrorPosition.Mark.of(entries.get(entries.size() - 1)));
        }
        List<KvChange> changes = changes(entries);
        // Entries without effect never come here, but the slot must still let them go.
        boolean isFarAhead = upTo.value() - position().value() >= MOST_PASSED;
        if (passed >= MOST_PASSED || isFarAhead) { // else two mirrors would tell each other of their positions for ever
            write(resolved(changes, upTo), upTo);
            passed = 0;
        }
    }

    private void write(List<KvChange> changes, Lsn upTo) {
        KvClient current = from.keys().withConsistency(new ReadConsistency.Session(upTo));
        Map<Bytes, CompletableFuture<Optional<KvEntry>>> reads = new HashMap<>();
        changes.forEach(change -> change.witnesses().forEach(key -> reads.computeIfAbsent(key, current::getAsync)));
        Map<Bytes, KvEntry> present = from.withLsns(
                reads.values().stream().flatMap(read -> read.join().stream()).toList());
        Function<Bytes, Optional<KvEntry>> now = key -> Optional.ofNullable(present.get(key));
        warnOfDoubts(changes, now);
        Set<Long> own = from.writtenByUsers(versionsWanted(changes, now));
        Map<Bytes, Write> next = new LinkedHashMap<>();
        long bytes = 0;
        long last = 0;
        for (KvChange change : changes) {
            List<Write> writes = change.writes(now, entry -> own.contains(entry.version())).stream()
                    .filter(filter::wants)
                    .toList();
            for (List<Write> part : parts(writes)) {
                if (bytes > 0 && bytes + bytesOf(part) > MOST_BYTES) {
                    commitWhatFits(next.values(), last, at(new Lsn(change.lsn() - 1)));
                    next.clear();
                    bytes = 0;
                }
                part.forEach(write -> next.put(write.key(), write));
                bytes += bytesOf(part);
                last = change.lsn();
            }
        }
        commitWhatFits(next.values(), last, at(upTo));
    }

    private static SortedSet<Long> versionsWanted(List<KvChange> changes, Function<Bytes, Optional<KvEntry>> now) {
        return changes.stream()
                .filter(change -> change.isInDoubt(now))
                .flatMap(change -> change.witnesses().stream())
                .flatMap(key -> now.apply(key).stream())
                .map(KvEntry::version)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** @param lsn of the last write; one that may be too large comes alone */
    private void commitWhatFits(Collection<Write> writes, long lsn, Bytes reached) {
        try {
            commit(writes, reached);
        } catch (KvWriteException e) {
            boolean tooLarge = e.outcome() instanceof Rejected rejected && rejected.reason() == RejectReason.TOO_LARGE;
            if (!tooLarge || writes.size() != 1) {
                throw e;
            }
            Bytes key = writes.iterator().next().key();
            if (from.keys()
                    .withConsistency(ReadConsistency.LINEARIZABLE)
                    .get(key)
                    .filter(entry -> from.withLsns(List.of(entry)).get(key).version() == lsn)
                    .isPresent()) {
                throw new IllegalStateException(
                        "key " + key.utf8()
                                + " is too large for the other shard: remove it or put a smaller value, and start again; "
                                + e.getMessage(),
                        e);
            }
            commit(List.of(), reached);
            warnings.accept("the put of key " + key.utf8() + " in entry " + lsn
                    + " is too large for the other shard and is left out; the key was overwritten or removed since");
        }
    }

    /** What stays together of the writes of one entry. */
    private static List<List<Write>> parts(List<Write> writes) {
        return bytesOf(writes) <= MOST_BYTES
                ? List.of(writes)
                : writes.stream().map(List::of).toList();
    }

    private static long bytesOf(List<Write> writes) {
        return writes.stream()
                .mapToLong(write -> WRITE_BYTES
                        + write.key().length()
                        + (write instanceof KvCommand.Put put ? put.value().length() : 0))
                .sum();
    }

    private KvCommand.TransactionBuilder begin() {
        KvCommand.TransactionBuilder next = KvCommand.transaction();
        return position.isPresent() ? next.ifValueIs(positionKey, position.get()) : next.ifAbsent(positionKey);
    }

    /** The position is in each, also where it stays: it says where the entry comes from. */
    private void commit(Collection<Write> writes, Bytes reached) {
        KvCommand.TransactionBuilder transaction = begin();
        for (Write write : writes) {
            if (write instanceof KvCommand.Put put) {
                transaction.put(put.key(), put.value());
            } else {
                transaction.delete(write.key());
            }
        }
        KvDecision written = to.transact(transaction.put(positionKey, reached).build());
        if (!written.done()) {
            throw new MovedException("another mirror of this name writes, too: end one of them");
        }
        position = Optional.of(reached);
        if (!missing.containsAll(written.missing())) {
            warnings.accept("the target's writes are committed, but not yet on " + written.missing());
        }
        missing = written.missing();
    }

    /** Returns the target's synchronous standbys that lacked this mirror's last write. */
    Set<String> missing() {
        return missing;
    }
}
