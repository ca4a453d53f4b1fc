package io.quorate.wal.apply;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.time.Duration;

/**
 * How long a shard keeps each idempotency key, in cluster time. A change needs feature level 14.
 *
 * <p>A change is an entry of kind {@link EntryKind#KEYS}, which the readers of every release pass over. The payload is big-endian: u8 0xfd,
 * u8 version 1, and the milliseconds as u64. Each such entry also deletes some expired keys, because a disk that they have filled takes no
 * command that would do so.
 */
public record IdempotencyLifetime(Duration value) {
    /** The lifetime of a shard that has not chosen one. */
    public static final Duration DEFAULT = Duration.ofHours(24);

    /** The result of a change after which expired keys remain. A repeat of the change deletes further ones. */
    public static final ApplyResult MORE_EXPIRED = ApplyResult.of(Bytes.utf8("more"));

    /** The keys of a shard. */
    public interface Keys {
        /** Stores a lifetime, deletes some of the keys that have expired by it, and returns true if more remain. */
        boolean change(IdempotencyLifetime lifetime, long nowMillis);
    }

    private static final Duration LEAST = Duration.ofMinutes(1);
    private static final Duration MOST = Duration.ofDays(90);
    private static final int MARK = 0xfd;
    private static final int VERSION = 1;

    /** @throws IllegalArgumentException if it is not from 1 minute to 90 days */
    public IdempotencyLifetime {
        if (value.compareTo(LEAST) < 0 || value.compareTo(MOST) > 0) {
            throw new IllegalArgumentException(
                    "the lifetime of idempotency keys must be from 1 minute to 90 days, but is " + value);
        }
    }

    public static boolean isChange(LogRecord record) {
        return record.kind() == EntryKind.KEYS
                && record.payload().length() > 0
                && (record.payload().at(0) & 0xff) == MARK;
    }

    public static IdempotencyLifetime decode(Bytes payload) {
        return Decoder.decode("lifetime of idempotency keys", payload, in -> {
            in.u8();
            in.version(VERSION);
            return new IdempotencyLifetime(Duration.ofMillis(in.u64()));
        });
    }

    /** Returns the record that gives a shard this lifetime. */
    public LogRecord record() {
        return LogRecord.sessionless(
                EntryKind.KEYS,
                new Encoder().u8(MARK).u8(VERSION).u64(value.toMillis()).toBytes());
    }
}
