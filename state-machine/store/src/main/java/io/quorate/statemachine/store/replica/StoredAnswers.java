package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.IntSupplier;

/**
 * The answers to appends with an idempotency key, as rows of {@link Keyspace#SYSTEM}, so that every copy of the state has them and they
 * take no heap:
 *
 * <pre>
 * key                           value, big-endian
 * "answers1"                    u64 oldest serial number, u64 next serial number, u64 counted bytes
 * "answers1/k", key digest      u64 serial number
 * "answers1/s", u64 serial      u64 cluster time, u64 LSN, key digest, command digest, u8 flags, result
 * </pre>
 *
 * <p>Flag 1 marks a refusal. From feature level 10, flag 2 marks a large result: {@link StoredResults} has it, and the row has its digest.
 * From level 13, flag 4 marks a refusal that counts a fixed size, so that its words do not decide when keys are dropped or rejected.
 * Flag 8, from the same level, marks an answer that only its own caller gets; the command's digest then also covers that caller's name.
 * From level 14, flag 16 marks a result that a {@link ResultErasure} has overwritten with zeros, so that it counts as many bytes as before.
 *
 * <p>The digit is the format's version. The limits decide what is applied, so they belong to feature level 9 and are not settings. After
 * each entry the rows depend only on the entries so far, so a standby has those of its primary. An instance is owned by the thread that
 * applies.
 */
final class StoredAnswers {
    /** A key is unknown after this time. */
    private static final long LONGEST_MILLIS = Duration.ofHours(24).toMillis();

    /** No key is dropped earlier. A full shard rejects new keys instead. */
    private static final long SHORTEST_MILLIS = Duration.ofMinutes(10).toMillis();

    /** The last answer may exceed this limit. */
    private static final long MAX_BYTES = 512L << 20;

    /** The room is nearly full when less than this part of it is free. That is more than any one answer takes. */
    private static final int NEARLY_FULL = 64;

    /** What a key counts beside its result. */
    private static final int KEY_BYTES = 128;

    /** From feature level 10, a longer result is stored apart from its key. */
    private static final int INLINE_BYTES = 256;

    private static final int REFUSED = 1;
    private static final int APART = 2;
    private static final int FIXED_SIZE = 4;
    private static final int PRIVATE = 8;
    private static final int ERASED = 16;
    private static final int REFUSAL_BYTES = 64;
    /** Bounds the work of one entry after an idle day. */
    private static final int EXPIRED_PER_ENTRY = 2;

    /** So many of the oldest answers are read in one scan. */
    private static final int READ_AHEAD = 128;

    /** Bounds the work of one step of an erasure. */
    private static final int ERASED_PER_ENTRY = 1024;

    private static final Bytes COUNTS = Bytes.utf8("answers1");

    private static final Bytes LIFETIME = Bytes.utf8("answers2/lifetime");

    private static final Bytes BY_SERIAL = Bytes.utf8("answers1/s");

    /** @param value the result, or its digest if it is stored apart */
    private record Answer(long timeMillis, Lsn lsn, Bytes key, Bytes command, int flags, Bytes value) {
        long bytes() {
            return KEY_BYTES + (long) ((flags & FIXED_SIZE) == 0 ? value.length() : REFUSAL_BYTES);
        }

        Answer erased() {
            return new Answer(timeMillis, lsn, key, command, flags | ERASED, Bytes.wrap(new byte[value.length()]));
        }

        Bytes encode() {
            return new Encoder(KEY_BYTES + value.length())
                    .u64(timeMillis)
                    .u64(lsn.value())
                    .raw(key)
                    .raw(command)
                    .u8(flags)
                    .raw(value)
                    .toBytes();
        }

        static Answer decode(Bytes row) {
            Decoder in = new Decoder("answer to an idempotency key", row);
            return new Answer(
                    in.u64(),
                    new Lsn(in.u64()),
                    in.raw(IdempotencyKey.DIGEST_BYTES),
                    in.raw(IdempotencyKey.DIGEST_BYTES),
                    in.u8(),
                    in.rest());
        }
    }

    /** What is needed to drop an answer. */
    private record Stored(long timeMillis, Bytes key, long bytes) {
        Stored(Answer answer) {
            this(answer.timeMillis(), Bytes.wrap(answer.key().toArray()), answer.bytes());
        }
    }

    /** Invariant: these are the answers from the oldest on, without a gap. */
    private final Queue<Stored> nextToDrop = new ArrayDeque<>(0);

    private final StateStore store;
    private final long maxBytes;
    private final IntSupplier featureLevel;
    private final StoredResults results;
    private StateBatch batch;
    private long oldest;
    private long next;
    private long bytes;
    private boolean changed;
    private long lifetimeMillis = LONGEST_MILLIS;

    /** Whether a refusal of the entry that is being applied leaves its key unused. */
    private boolean refusalPasses;

    /** Invariant: no answer is older. It spares entries a read while nothing can be dropped. */
    private long oldestMillis;

    StoredAnswers(StateStore store, SystemState system) {
        this(
                store,
                system.followed().isCopying(),
                MAX_BYTES,
                () -> system.versions().current().featureLevel());
    }

    /**
     * @param partial true while the store holds only part of a primary's state
     * @param maxBytes for the keys, and as much again for the results that are stored apart
     */
    StoredAnswers(StateStore store, boolean partial, long maxBytes, IntSupplier featureLevel) {
        this.store = store;
        this.maxBytes = maxBytes;
        this.featureLevel = featureLevel;
        this.results = new StoredResults(store, partial, maxBytes);
        store.view(Keyspace.SYSTEM).get(LIFETIME).ifPresent(row -> lifetimeMillis = row.longAt(0));
        store.view(Keyspace.SYSTEM).get(COUNTS).filter(counts -> !partial).ifPresent(counts -> {
            oldest = counts.longAt(0);
            next = counts.longAt(Long.BYTES);
            bytes = counts.longAt(2 * Long.BYTES);
        });
    }

    /** Returns an instance only for {@link #admit}. It always has room, so it changes nothing. */
    static StoredAnswers toRead(StateStore store) {
        StoredAnswers answers = new StoredAnswers(store, false, Long.MAX_VALUE, () -> VersionSupport.OWNERSHIP);
        answers.begin(new StateBatch());
        return answers;
    }

    /** Starts a batch. The store must hold the previous one. */
    void begin(StateBatch following) {
        batch = following;
        results.begin(following);
    }

    void drain() {
        results.drain();
        if (changed) {
            batch.put(
                    Keyspace.SYSTEM,
                    COUNTS,
                    new Encoder().u64(oldest).u64(next).u64(bytes).toBytes());
            changed = false;
        }
    }

    long bytes() {
        return bytes;
    }

    /** Returns how long a key is remembered. */
    long lifetimeMillis() {
        return lifetimeMillis;
    }

    /** Stores another lifetime with the current batch. It needs feature level 14. */
    void setLifetime(long millis) {
        lifetimeMillis = millis;
        batch.put(Keyspace.SYSTEM, LIFETIME, new Encoder().u64(millis).toBytes());
    }

    /**
     * Returns the cluster time of the oldest key if the keys nearly fill their room. Keys expire oldest first, so this stays true for as
     * long as a key that was dropped to make room would have lasted. The store must hold the last batch.
     */
    OptionalLong oldestMillisIfFull() {
        if (bytes < maxBytes - maxBytes / NEARLY_FULL) {
            return OptionalLong.empty();
        }
        return store.view(Keyspace.SYSTEM).get(bySerial(oldest)).stream()
                .mapToLong(row -> Answer.decode(row).timeMillis())
                .findFirst();
    }

    boolean hasDroppedKeys() {
        return oldest > 0;
    }

    /** Returns the outcome of a record whose key is known or has no room; empty if the record is to be applied. */
    Optional<AppendOutcome> admit(LogRecord record, long nowMillis) {
        if (record.keyDigest().isEmpty()) {
            return Optional.empty();
        }
        Optional<Answer> first = record.keyDigest()
                .flatMap(this::serialOf)
                .map(this::answer)
                .filter(answer -> nowMillis - answer.timeMillis() < lifetimeMillis);
        if (first.isPresent()) {
            return first.map(answer -> isRepeat(record, answer)
                    ? repeat(answer)
                    : new Rejected(
                            RejectReason.IDEMPOTENCY_KEY_REUSED,
                            "the idempotency key was used for a different write, at LSN " + answer.lsn()
                                    + record.caller()
                                            .map(any -> ", or by another caller")
                                            .orElse("")));
        }
        return makeRoom(nowMillis)
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.TOO_MANY_IDEMPOTENCY_KEYS,
                        "the idempotency keys of the last ten minutes and their results fill the shard's limit of "
                                + maxBytes + " bytes; try again later"));
    }

    /** Nothing tells whose an answer from before feature level 13 is, so any caller may repeat that write. */
    private static boolean isRepeat(LogRecord record, Answer first) {
        return first.command()
                .equals((first.flags() & PRIVATE) == 0 ? IdempotencyKey.digestOf(record.payload()) : commandOf(record));
    }

    /** Combines two digests, so that no anonymous command can be chosen to have the digest of a named one. */
    private static Bytes commandOf(LogRecord record) {
        Bytes command = IdempotencyKey.digestOf(record.payload());
        Optional<String> caller = record.caller();
        if (caller.isEmpty()) {
            return command;
        }
        Bytes name = IdempotencyKey.digestOf(
                new Encoder().text16(caller.get()).raw(command).toBytes());
        return new Encoder(IdempotencyKey.DIGEST_BYTES)
                .u64(command.longAt(0) ^ name.longAt(0))
                .u64(command.longAt(Long.BYTES) ^ name.longAt(Long.BYTES))
                .toBytes();
    }

    private AppendOutcome repeat(Answer first) {
        boolean refused = (first.flags() & REFUSED) != 0;
        if ((first.flags() & ERASED) != 0) {
            return WriterSessions.erased(new Committed(first.lsn(), new ApplyResult(refused, Bytes.EMPTY)));
        }
        Optional<Bytes> value = (first.flags() & APART) == 0 ? Optional.of(first.value()) : results.find(first.value());
        if (value.isPresent()) {
            return new Committed(first.lsn(), new ApplyResult(refused, value.get()));
        }
        return refused
                ? new Committed(first.lsn(), ApplyResult.refusal("the write was refused; the reason is no longer kept"))
                : new Indeterminate(
                        "the write with this idempotency key is entry " + first.lsn()
                                + " and was not applied again, but its large result is no longer kept",
                        true);
    }

    /** Erases some results, and keeps their keys. Returns the next step if more may remain. */
    Optional<ResultErasure> erase(ResultErasure step) {
        boolean more = results.dropUpTo(step.upToMillis(), ERASED_PER_ENTRY);
        long serial = Math.max(oldest, step.fromSerial());
        long end = Math.min(next, serial + ERASED_PER_ENTRY);
        for (; serial < end; serial++) {
            Answer answer = answer(serial);
            if (answer.timeMillis() > step.upToMillis()) {
                break;
            }
            if (answer.value().length() > 0 && (answer.flags() & ERASED) == 0) {
                batch.put(Keyspace.SYSTEM, bySerial(serial), answer.erased().encode());
            }
        }
        return more || serial == end && end < next
                ? Optional.of(new ResultErasure(step.upToMillis(), serial))
                : Optional.empty();
    }

    void forgetKeyIfRefused() {
        refusalPasses = featureLevel.getAsInt() >= VersionSupport.RETRYABLE_REFUSALS;
    }

    /** Drops old answers, and stores that of the entry if it has a key. */
    void applied(LogEntry entry, ApplyResult result) {
        long now = entry.timestampMillis();
        makeRoom(now);
        for (int i = 0; i < EXPIRED_PER_ENTRY; i++) {
            dropOldest(now, LONGEST_MILLIS);
            results.dropOldest(now - LONGEST_MILLIS);
        }
        Optional<Bytes> key = entry.record().keyDigest();
        boolean forgotten = refusalPasses && result.refused();
        refusalPasses = false;
        if (key.isPresent() && !forgotten) {
            boolean apart =
                    result.value().length() > INLINE_BYTES && featureLevel.getAsInt() >= VersionSupport.OWNERSHIP;
            boolean services = featureLevel.getAsInt() >= VersionSupport.SERVICES;
            int refusal = services ? REFUSED | FIXED_SIZE : REFUSED;
            Answer answer = new Answer(
                    now,
                    entry.lsn(),
                    key.get(),
                    commandOf(entry.record()),
                    (result.refused() ? refusal : 0) | (apart ? APART : 0) | (services ? PRIVATE : 0),
                    apart ? results.add(result.value(), now) : result.value());
            batch.put(
                    Keyspace.SYSTEM,
                    AnswerKeys.of(key.get()),
                    new Encoder(Long.BYTES).u64(next).toBytes());
            batch.put(Keyspace.SYSTEM, bySerial(next++), answer.encode());
            bytes += answer.bytes();
            changed = true;
        }
    }

    private boolean makeRoom(long nowMillis) {
        while (bytes >= maxBytes) {
            if (!dropOldest(nowMillis, SHORTEST_MILLIS)) {
                return false;
            }
        }
        return true;
    }

    /** Drops the oldest answer unless it is younger than an age. */
    private boolean dropOldest(long nowMillis, long ageMillis) {
        long upToMillis = nowMillis - ageMillis;
        if (oldest == next || oldestMillis > upToMillis) {
            return false;
        }
        Stored answer = oldestAnswer();
        oldestMillis = answer.timeMillis();
        if (oldestMillis > upToMillis) {
            return false;
        }
        nextToDrop.remove();
        // Only an expired key may be in use again.
        if (nowMillis - oldestMillis < LONGEST_MILLIS || serialOf(answer.key()).equals(Optional.of(oldest))) {
            batch.delete(Keyspace.SYSTEM, AnswerKeys.of(answer.key()));
        }
        batch.delete(Keyspace.SYSTEM, bySerial(oldest++));
        bytes -= answer.bytes();
        changed = true;
        return true;
    }

    private Stored oldestAnswer() {
        if (nextToDrop.isEmpty()) {
            store.view(Keyspace.SYSTEM)
                    .scan(
                            bySerial(oldest),
                            Optional.of(bySerial(oldest + READ_AHEAD)),
                            (key, row) -> key.equals(bySerial(oldest + nextToDrop.size()))
                                    && nextToDrop.add(new Stored(Answer.decode(row))));
        }
        if (nextToDrop.isEmpty()) { // Only the batch has it.
            nextToDrop.add(new Stored(answer(oldest)));
        }
        return nextToDrop.element();
    }

    private Optional<Long> serialOf(Bytes key) {
        return row(AnswerKeys.of(key)).map(serial -> serial.longAt(0));
    }

    private Answer answer(long serial) {
        return Answer.decode(row(bySerial(serial))
                .orElseThrow(() -> new IllegalStateException(
                        "answer " + serial + " of " + oldest + " to " + next + " is missing")));
    }

    private Optional<Bytes> row(Bytes key) {
        return new BatchTransaction(store.view(Keyspace.SYSTEM), batch, Keyspace.SYSTEM).get(key);
    }

    private static Bytes bySerial(long serial) {
        return new Encoder(BY_SERIAL.length() + Long.BYTES)
                .raw(BY_SERIAL)
                .u64(serial)
                .toBytes();
    }
}
