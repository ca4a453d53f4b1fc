package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.Optional;

/**
 * The payload of an entry of kind {@link EntryKind#KEYS}: u8 version 1, u8 operation, and an optional {@link OwnedKeys.Rule}.
 *
 * @param rule present exactly for {@link Operation#ASSIGN} and {@link Operation#CLAIM}
 */
public record KeysCommand(Operation operation, Optional<OwnedKeys.Rule> rule) {
    private static final int VERSION = 1;

    /** The order is stored. */
    public enum Operation {
        /** Begins to drop the rows of other shards, unless that has begun. */
        DROP,
        /** Drops some more, if that has begun. */
        CONTINUE,
        /** Replaces all rules by one, and begins to drop. It is refused while rows of other shards could become visible again. */
        ASSIGN,
        /** Makes the shard own every key, including the rows that were not dropped yet. */
        ACCEPT_ALL,
        /** Adds a rule, and begins to check that the shard has no data which that gives away. It drops nothing. Needs feature level 12. */
        CLAIM
    }

    public KeysCommand {
        if (rule.isPresent() != (operation == Operation.ASSIGN || operation == Operation.CLAIM)) {
            throw new IllegalArgumentException(operation + (rule.isPresent() ? " takes no rule" : " needs a rule"));
        }
    }

    public static KeysCommand of(Operation operation) {
        return new KeysCommand(operation, Optional.empty());
    }

    public Bytes encode() {
        return new Encoder()
                .u8(VERSION)
                .u8(operation.ordinal())
                .optional(rule, (out, present) -> present.write(out))
                .toBytes();
    }

    public LogRecord record() {
        return LogRecord.sessionless(EntryKind.KEYS, encode());
    }

    public static KeysCommand decode(Bytes bytes) {
        return Decoder.decode(
                "change of a shard's keys",
                bytes,
                in -> new KeysCommand(
                        in.version(VERSION).constant(Operation.values()), in.optional(OwnedKeys.Rule::read)));
    }
}
