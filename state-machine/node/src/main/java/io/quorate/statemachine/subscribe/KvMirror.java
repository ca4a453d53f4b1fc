package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.slot.EntryOutcomes;
import java.time.Duration;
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
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps keys of a key-value shard the same in another one, which has keys of its own besides: what is put under them there is written over with
 * the next change here. The mirror copies what happened: a conditional entry is copied if its conditions held in the source, and is left
 * out if they did not.
 *
 * <p>The first run copies the keys that are older than its slot, and so does a run with a wider filter. It overwrites nothing: it is
 * refused if the target has another value under such a key.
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
 *
 * <p>Give the mirror itself to its {@link Subscription}, and no wrapper. That refuses a slot which belongs to another target or filter, reports a
 * gap as a possible loss, and releases only what the target's synchronous standbys have.
 */
@Stable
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

    /** The pause before a write that only finds out whether a missing standby has caught up. */
    private static final Duration PROBE_PAUSE = Duration.ofSeconds(5);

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
    private MirrorChecks checks;

    /** The last position that the target has acknowledged to this instance with no copy missing. */
    private Lsn secured = Lsn.ZERO;

    private long nextProbeNanos = System.nanoTime();

    /** Whether the target has refused a key that a split has given to another shard. */
    private boolean targetIsHalf;

    private boolean hasCopied;

    /**
     * @param from the shard whose keys are wanted
     * @param name of the mirror, the same after a restart
     * @param filter the writes that are wanted, also within a transaction
     * @throws IllegalStateException if a mirror of that name followed another shard, or the source has lost entries that were copied
     */
    @Internal
    public KvMirror(KvSource from, KvClient to, String name, KvFilter filter) {
        this(from, to, name, filter, warning -> log.warn("[{}] {}", name, warning));
    }

    /** The same with a receiver for warnings, which otherwise go to the log. */
    @Internal
    public KvMirror(KvSource from, KvClient to, String name, KvFilter filter, Consumer<String> warnings) {
        this(checks(from, Optional.empty(), name, warnings), to, filter);
    }

    /**
     * The same with an admin of the target's cluster. That cluster then reports the gaps instead of the source's, and a restored copy or a
     * half of the target is refused the slot before it can cause one.
     */
    @Internal
    public KvMirror(KvSource from, KvSource to, String name, KvFilter filter, Consumer<String> warnings) {
        this(checks(from, Optional.of(to), name, warnings), to.keys(), filter);
    }

    KvMirror(MirrorChecks checks, KvClient to, KvFilter filter) {
        this.checks = checks;
        this.warnings = checks.warnings();
        this.from = checks.from();
        this.source = from.shard().groupId();
        this.to = to;
        this.filter = filter;
        this.positionKey = Bytes.utf8(POSITIONS + checks.slot().name());
        this.position = to.get(positionKey).map(KvEntry::value);
        this.mark = position.map(checks::requireThisSource).flatMap(MirrorPosition::last);
        requireSameHistory();
    }

    private static MirrorChecks checks(KvSource from, Optional<KvSource> to, String name, Consumer<String> warnings) {
        return new MirrorChecks(from, to, new MirrorSlot(from.shard().shard(), name, false), warnings);
    }

    void requireSameHistory() {
        checks.requireSameHistory(positionAt(position()));
    }

    /** Ties a slot to this target and filter, and copies the older keys, or fails as {@link MirrorChecks} and {@link MirrorCopy} say. */
    void claim(String slotName, Predicate<LogEntry> subscribed) {
        checks = checks.onSlot(slotName);
        MirrorSlot slot = checks.slot();
        // The slot is read first, because a second process of this mirror moves it after the position.
        SlotInfo state = slot.find(from.cluster())
                .orElseThrow(() -> new IllegalStateException("shard " + slot.shard() + " has no slot " + slotName));
        Optional<KvEntry> stored =
                to.withConsistency(ReadConsistency.LINEARIZABLE).get(positionKey);
        if (!stored.map(KvEntry::value).equals(position)) {
            throw moved();
        }
        stored.ifPresentOrElse(entry -> checks.requireOwn(state, entry, filter), () -> checks.requireUnused(state));
        Lsn reached = new Lsn(Math.max(position().value(), state.confirmed()));
        Bytes start = at(reached);
        if (state.isActive() && (slot.isNew() || !position.equals(Optional.of(start)))) {
            boolean claims = slot.isNew() || stored.isEmpty() || position().value() < state.confirmed();
            // The position follows the copy, so that an interrupted copy is repeated.
            Optional<KvFilter> before = position.map(checks::requireThisSource)
                    .map(it -> it.filter().orElse(filter));
            new MirrorCopy(from, to, filter, before, subscribed, reached).run(this::copy);
            commit(List.of(), Optional.of(start));
            if (claims) {
                slot.claim(from.cluster(), new Lsn(state.confirmed()));
            }
        }
    }

    /** Writes keys of the first copy, and leaves the position as it is. */
    private void copy(List<KvEntry> entries) {
        hasCopied = true;
        List<Write> next = new ArrayList<>();
        long bytes = 0;
        long last = 0;
        for (KvEntry entry : entries) {
            List<Write> put = List.of(KvCommand.put(entry.key(), entry.value()));
            if (bytes > 0 && bytes + bytesOf(put) > MOST_BYTES) {
                commitWhatFits(next, last, position);
                next.clear();
                bytes = 0;
            }
            next.addAll(put);
            bytes += bytesOf(put);
            last = entry.version();
        }
        commitWhatFits(next, last, position);
    }

    /** Returns whether the target may have keys of a first copy, whose later changes the slot must retain. */
    boolean hasCopied() {
        return hasCopied;
    }

    /** Returns the position that survives the promotion of a synchronous standby. Only the answer to a write proves that, so it may make one. */
    Lsn securePosition() {
        if (secured.compareTo(position()) < 0 && System.nanoTime() - nextProbeNanos >= 0) {
            commit(List.of(), position);
        }
        return secured;
    }

    private static MovedException moved() {
        return new MovedException("another mirror of this name writes, too: end one of them");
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
        return positionAt(lsn).encode();
    }

    private MirrorPosition positionAt(Lsn lsn) {
        return new MirrorPosition(lsn, mark, Optional.of(filter), source);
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
                    commitWhatFits(next.values(), last, Optional.of(at(new Lsn(change.lsn() - 1))));
                    next.clear();
                    bytes = 0;
                }
                part.forEach(write -> next.put(write.key(), write));
                bytes += bytesOf(part);
                last = change.lsn();
            }
        }
        commitWhatFits(next.values(), last, Optional.of(at(upTo)));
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
    private void commitWhatFits(Collection<Write> writes, long lsn, Optional<Bytes> reached) {
        try {
            commitOwned(writes, reached);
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

    /** A half takes only its own keys, and no prefix selects those of a hash route. */
    private void commitOwned(Collection<Write> writes, Optional<Bytes> reached) {
        try {
            commit(targetIsHalf ? owned(writes) : writes, reached);
        } catch (KvWriteException e) {
            if (targetIsHalf
                    || !(e.outcome() instanceof Rejected rejected && rejected.reason() == RejectReason.WRONG_SHARD)) {
                throw e;
            }
            warnings.accept(
                    "the target gets only the keys that its split has left to it; each half needs its own mirror");
            targetIsHalf = true;
            commit(owned(writes), reached);
        }
    }

    private List<Write> owned(Collection<Write> writes) {
        Map<Bytes, CompletableFuture<Optional<KvEntry>>> reads = new HashMap<>();
        writes.forEach(write -> reads.put(write.key(), to.getAsync(write.key())));
        return writes.stream().filter(write -> isOwned(reads.get(write.key()))).toList();
    }

    static boolean isOwned(CompletableFuture<Optional<KvEntry>> read) {
        try {
            read.join();
            return true;
        } catch (CompletionException e) {
            if (e.getCause() instanceof ReadUnavailableException refusal
                    && refusal.reason() == RejectReason.WRONG_SHARD) {
                return false;
            }
            throw e;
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
    private void commit(Collection<Write> writes, Optional<Bytes> reached) {
        KvCommand.TransactionBuilder transaction = begin();
        for (Write write : writes) {
            if (write instanceof KvCommand.Put put) {
                transaction.put(put.key(), put.value());
            } else {
                transaction.delete(write.key());
            }
        }
        reached.ifPresentOrElse(value -> transaction.put(positionKey, value), () -> transaction.delete(positionKey));
        KvDecision written = to.transact(transaction.build());
        if (!written.done()) {
            throw moved();
        }
        position = reached;
        if (!missing.containsAll(written.missing())) {
            warnings.accept("the target's writes are committed, but not yet on " + written.missing());
        }
        missing = written.missing();
        secured = missing.isEmpty() ? position() : secured;
        nextProbeNanos = System.nanoTime() + PROBE_PAUSE.toNanos();
    }

    /** Returns the target's synchronous standbys that lacked this mirror's last write. */
    Set<String> missing() {
        return missing;
    }
}
