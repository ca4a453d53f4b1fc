package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;

/**
 * The answers to appends with an idempotency key, as rows of {@link Keyspace#SYSTEM}, so that every copy of the state has them and they
 * take no heap. From feature level 14, they are {@link SegmentedAnswers}, each caller has its own keys, and none is forgotten within its
 * lifetime. The row
 * "answers2/lifetime" has that time in milliseconds as u64, if the shard has chosen one, and then as u64 the cluster time before which
 * earlier lifetimes have forgotten all keys. Lower levels write {@link SerialAnswers}, which have a limit.
 *
 * <p>After each entry the rows depend only on the entries so far, so a standby has those of its primary. An instance is owned by the thread
 * that applies.
 */
final class StoredAnswers {
    /** The limit of the large results, and below feature level 14 also that of the keys. */
    private static final long MAX_BYTES = 512L << 20;

    /** Bounds the work of one entry after an idle day. */
    private static final int EXPIRED_PER_ENTRY = 2;

    /** Bounds the work of one step of an erasure. */
    private static final int ERASED_RESULTS_PER_ENTRY = 1024;

    /** A change of the lifetime drops so many results, and so many keys from below feature level 14. */
    private static final int EXPIRED_PER_CHANGE = 16_384;

    private static final Bytes LIFETIME = Bytes.utf8("answers2/lifetime");

    private final long maxBytes;
    private final IntSupplier featureLevel;
    private final SerialAnswers serial;
    private final SegmentedAnswers segmented;
    private final StoredResults results;
    private StateBatch batch;
    private long lifetimeMillis = SerialAnswers.LONGEST_MILLIS;
    /** Keys from before this cluster time stay forgotten, even if their rows outlast a change to a longer lifetime. */
    private long knownSinceMillis;

    /** Whether a refusal of the entry that is being applied leaves its key unused. */
    private boolean refusalPasses;

    StoredAnswers(StateStore store, SystemState system) {
        this(
                store,
                system.followed().isCopying(),
                MAX_BYTES,
                () -> system.versions().current().featureLevel());
    }

    /**
     * @param partial true while the store holds only part of a primary's state
     * @param maxBytes for the results that are stored apart, and as much again for the keys below feature level 14
     */
    StoredAnswers(StateStore store, boolean partial, long maxBytes, IntSupplier featureLevel) {
        this.maxBytes = maxBytes;
        this.featureLevel = featureLevel;
        this.serial = new SerialAnswers(store, partial, maxBytes);
        this.segmented = new SegmentedAnswers(store, partial);
        this.results = new StoredResults(store, partial, maxBytes);
        store.view(Keyspace.SYSTEM).get(LIFETIME).ifPresent(row -> {
            lifetimeMillis = row.longAt(0);
            knownSinceMillis = row.longAt(Long.BYTES);
        });
    }

    /** Returns an instance only for {@link #admit}. It always has room, so it changes nothing. */
    static StoredAnswers toRead(StateStore store) {
        StoredAnswers answers = new StoredAnswers(store, false, MAX_BYTES, () -> VersionSupport.SAFE_DEFAULTS);
        answers.begin(new StateBatch());
        return answers;
    }

    /** Starts a batch. The store must hold the previous one. */
    void begin(StateBatch following) {
        batch = following;
        serial.begin(following);
        segmented.begin(following);
        results.begin(following);
    }

    void drain() {
        results.drain();
        serial.drain();
        segmented.drain();
    }

    long bytes() {
        return serial.bytes() + segmented.bytes();
    }

    /** Returns how long a key is remembered. */
    long lifetimeMillis() {
        return lifetimeMillis;
    }

    /** Stores another lifetime with the current batch. It needs feature level 14, and also applies to the keys that are already stored. */
    void setLifetime(long millis) {
        if (millis <= 0) {
            throw new IllegalArgumentException("lifetime <= 0: " + millis);
        }
        lifetimeMillis = millis;
        batch.put(
                Keyspace.SYSTEM,
                LIFETIME,
                new Encoder().u64(millis).u64(knownSinceMillis).toBytes());
    }

    /** As {@link IdempotencyLifetime.Keys#change}. */
    boolean changeLifetime(IdempotencyLifetime lifetime, long nowMillis) {
        knownSinceMillis = Math.max(knownSinceMillis, nowMillis - lifetimeMillis + 1);
        setLifetime(lifetime.value().toMillis());
        long age = expiredAge(nowMillis);
        int dropped = 0;
        while (dropped < EXPIRED_PER_CHANGE && serial.dropOldest(nowMillis, age)) {
            dropped++;
        }
        boolean moreResults = results.dropUpTo(nowMillis - age, EXPIRED_PER_CHANGE);
        return segmented.expireMany(nowMillis, age) || moreResults || dropped == EXPIRED_PER_CHANGE;
    }

    /** Returns the age from which a key is forgotten. */
    private long expiredAge(long nowMillis) {
        return Math.min(lifetimeMillis, nowMillis - knownSinceMillis + 1);
    }

    private boolean hasLimit() {
        return featureLevel.getAsInt() < VersionSupport.SAFE_DEFAULTS;
    }

    /** As {@link SerialAnswers#oldestMillisIfFull}; always empty from feature level 14. */
    OptionalLong oldestMillisIfFull() {
        return hasLimit() ? serial.oldestMillisIfFull() : OptionalLong.empty();
    }

    /** Returns true if a key that was written below feature level 14 has been dropped. */
    boolean hasDroppedKeys() {
        return serial.hasDroppedKeys();
    }

    /** Returns the outcome of a record whose key is known or has no room; empty if the record is to be applied. */
    Optional<AppendOutcome> admit(LogRecord record, long nowMillis) {
        Optional<Bytes> key = record.keyDigest();
        if (key.isEmpty()) {
            return Optional.empty();
        }
        Optional<KeyedAnswer> first = segmented.find(ofCaller(key.get(), record));
        // No end user has written below level 14, so another caller's key from that time is never in a user's way.
        boolean shared = first.isEmpty()
                && (hasLimit() || record.caller().filter(CallerText::isUser).isEmpty());
        if (shared) {
            first = serial.find(key.get());
        }
        if (first.isPresent() && nowMillis - first.get().timeMillis() < expiredAge(nowMillis)) {
            return Optional.of(first.get().outcomeOf(record, shared, results));
        }
        if (hasLimit() && !serial.makeRoom(nowMillis)) {
            return Optional.of(new Rejected(
                    RejectReason.TOO_MANY_IDEMPOTENCY_KEYS,
                    "the idempotency keys of the last ten minutes and their results fill the shard's limit of "
                            + maxBytes + " bytes; try again later"));
        }
        return Optional.empty();
    }

    /** Returns the digest under which a key is stored from feature level 14. A user's claims may change between two attempts. */
    private static Bytes ofCaller(Bytes key, LogRecord record) {
        return record.caller()
                .map(CallerText::withoutClaims)
                .map(name -> IdempotencyKey.digestOf(
                        new Encoder().text16(name).raw(key).view()))
                .orElse(key);
    }

    /** Erases some results, and keeps their keys. Returns the next step if more may remain. */
    Optional<ResultErasure> erase(ResultErasure step) {
        long upToMillis = step.upToMillis();
        boolean moreResults = results.dropUpTo(upToMillis, ERASED_RESULTS_PER_ENTRY);
        SerialAnswers.Erased erased = serial.erase(upToMillis, step.fromSerial());
        Optional<Bytes> fromKey = moreResults || erased.more()
                ? Optional.of(step.fromKey())
                : segmented.erase(upToMillis, step.fromKey());
        return fromKey.map(key -> new ResultErasure(upToMillis, erased.nextSerial(), key));
    }

    void forgetKeyIfRefused() {
        refusalPasses = featureLevel.getAsInt() >= VersionSupport.RETRYABLE_REFUSALS;
    }

    /** Drops old answers, and stores that of the entry if it has a key. */
    void applied(LogEntry entry, ApplyResult result) {
        boolean limited = hasLimit();
        dropOld(entry.timestampMillis(), limited);
        Optional<Bytes> key = entry.record().keyDigest();
        boolean forgotten = refusalPasses && result.refused();
        refusalPasses = false;
        if (key.isPresent() && !forgotten) {
            KeyedAnswer answer = KeyedAnswer.of(entry, result, featureLevel.getAsInt(), results);
            if (limited) {
                serial.add(key.get(), answer);
            } else {
                segmented.add(ofCaller(key.get(), entry.record()), answer, lifetimeMillis);
            }
        }
    }

    private void dropOld(long nowMillis, boolean limited) {
        if (limited) {
            serial.makeRoom(nowMillis);
        }
        long age = expiredAge(nowMillis);
        for (int i = 0; i < EXPIRED_PER_ENTRY; i++) {
            serial.dropOldest(nowMillis, age);
            results.dropOldest(nowMillis - age);
        }
        segmented.expire(nowMillis, age);
    }
}
