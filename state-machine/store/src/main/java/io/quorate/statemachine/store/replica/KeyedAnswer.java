package io.quorate.statemachine.store.replica;

import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;

/**
 * What a shard remembers of an append with an idempotency key, in either format of {@link StoredAnswers}.
 *
 * <p>Flag 1 marks a refusal. From feature level 10, flag 2 marks a large result, which {@link StoredResults} has. From level 13, flag 4
 * marks a refusal that counts a fixed size, so that its words do not decide when keys are dropped or rejected. Flag 8, from the same level,
 * marks an answer that only its own caller gets; the command's digest then also covers that caller's name. From level 14, flag 16 marks a
 * result that an erasure has overwritten with zeros, so that it counts as many bytes as before.
 *
 * @param command the digest of the command
 * @param value the result, or its digest if it is stored apart
 */
record KeyedAnswer(long timeMillis, Lsn lsn, Bytes command, int flags, Bytes value) {
    /** What a key counts beside its result. */
    private static final int KEY_BYTES = 128;

    private static final int REFUSAL_BYTES = 64;

    /** From feature level 10, a longer result is stored apart from its key. */
    private static final int INLINE_BYTES = 256;

    private static final int REFUSED = 1;
    private static final int APART = 2;
    private static final int FIXED_SIZE = 4;
    private static final int PRIVATE = 8;
    private static final int ERASED = 16;

    /** Returns the answer to an entry. It adds a large result to the results. */
    static KeyedAnswer of(LogEntry entry, ApplyResult result, int featureLevel, StoredResults results) {
        boolean apart = result.value().length() > INLINE_BYTES && featureLevel >= VersionSupport.OWNERSHIP;
        boolean services = featureLevel >= VersionSupport.SERVICES;
        int refusal = services ? REFUSED | FIXED_SIZE : REFUSED;
        return new KeyedAnswer(
                entry.timestampMillis(),
                entry.lsn(),
                commandOf(entry.record()),
                (result.refused() ? refusal : 0) | (apart ? APART : 0) | (services ? PRIVATE : 0),
                apart ? results.add(result.value(), entry.timestampMillis()) : result.value());
    }

    long countedBytes() {
        return KEY_BYTES + (long) ((flags & FIXED_SIZE) == 0 ? value.length() : REFUSAL_BYTES);
    }

    boolean hasResult() {
        return !value.isEmpty() && (flags & ERASED) == 0;
    }

    KeyedAnswer erased() {
        return new KeyedAnswer(timeMillis, lsn, command, flags | ERASED, Bytes.wrap(new byte[value.length()]));
    }

    /**
     * Returns the outcome of a later record with the same key.
     *
     * @param shared whether the key is from below feature level 14, where all callers share one space of keys
     */
    AppendOutcome outcomeOf(LogRecord record, boolean shared, StoredResults results) {
        if (isRepeat(record)) {
            return repeat(results);
        }
        return new Rejected(
                RejectReason.IDEMPOTENCY_KEY_REUSED,
                "the idempotency key was used for a different write, at LSN " + lsn
                        + (shared && record.caller().isPresent() ? ", or by another caller" : ""));
    }

    /** Nothing tells whose an answer from before feature level 13 is, so any caller may repeat that write. */
    private boolean isRepeat(LogRecord record) {
        return command.equals((flags & PRIVATE) == 0 ? IdempotencyKey.digestOf(record.payload()) : commandOf(record));
    }

    /** Combines two digests, so that no anonymous command can be chosen to have the digest of a named one. */
    private static Bytes commandOf(LogRecord record) {
        Bytes command = IdempotencyKey.digestOf(record.payload());
        Optional<String> caller = record.caller().map(CallerText::withoutClaims);
        if (caller.isEmpty()) {
            return command;
        }
        Bytes name = IdempotencyKey.digestOf(
                new Encoder().text16(caller.get()).raw(command).view());
        return new Encoder(IdempotencyKey.DIGEST_BYTES)
                .u64(command.longAt(0) ^ name.longAt(0))
                .u64(command.longAt(Long.BYTES) ^ name.longAt(Long.BYTES))
                .toBytes();
    }

    private AppendOutcome repeat(StoredResults results) {
        boolean refused = (flags & REFUSED) != 0;
        if ((flags & ERASED) != 0) {
            return WriterSessions.erased(new Committed(lsn, new ApplyResult(refused, Bytes.EMPTY)));
        }
        Optional<Bytes> result = (flags & APART) == 0 ? Optional.of(value) : results.find(value);
        if (result.isPresent()) {
            return new Committed(lsn, new ApplyResult(refused, result.get()));
        }
        return refused
                ? new Committed(lsn, ApplyResult.refusal("the write was refused; the reason is no longer kept"))
                : new Indeterminate(
                        "the write with this idempotency key is entry " + lsn
                                + " and was not applied again, but its large result is no longer kept",
                        true);
    }
}
