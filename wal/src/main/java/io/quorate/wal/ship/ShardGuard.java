package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.Objects;
import java.util.Optional;

/**
 * A restriction that a shard keeps in its replicated state, so that every replica enforces it, whatever modules its node runs. It belongs to
 * one consensus group: it takes no LSN, and is neither shipped nor archived.
 *
 * <pre>
 * guard   u8 restriction, the terms after their length
 * change  u8 version 1, the expected guard, the next guard
 * </pre>
 *
 * @param terms what the module that set the guard needs to know; opaque to the shard
 */
public record ShardGuard(Restriction restriction, Bytes terms) {
    /** The guard of a shard that has no arbiter. */
    public static final ShardGuard ABSENT = new ShardGuard(Restriction.NONE, Bytes.EMPTY);

    /** The guard of a recovered or recreated standby, which may have forgotten its vote. It has no terms, so only an operator can lift it. */
    public static final ShardGuard IN_DOUBT = new ShardGuard(Restriction.NO_PROMOTION, Bytes.EMPTY);

    /** What a guarded primary sends to its standby before anything else, if that is empty and so has lost its vote. */
    public static final Swap BAN = new Swap(ABSENT, IN_DOUBT);

    private static final int VERSION = 1;

    /** What the shard refuses. The ordinals are on disk. */
    public enum Restriction {
        NONE,
        /** A replica acknowledges writes and serves linearizable reads only while it holds a lease. */
        NEEDS_LEASE,
        /** The standby cannot be promoted. */
        NO_PROMOTION
    }

    /** A compare-and-set: the payload of a record of kind {@code GUARD}. */
    public record Swap(ShardGuard expected, ShardGuard next) {
        public Bytes encode() {
            return next.write(expected.write(new Encoder().u8(VERSION))).toBytes();
        }

        public static Swap decode(Bytes payload) {
            return Decoder.decode("change of a guard", payload, in -> {
                in.version(VERSION);
                return new Swap(read(in), read(in));
            });
        }

        /** Returns why the change does not apply to a shard with this guard and role. */
        Optional<String> objection(ShardGuard present, boolean standby) {
            if (!present.equals(expected)) {
                return Optional.of("the shard's arbiter was changed meanwhile");
            }
            return (standby ? next.needsLease() : next.forbidsPromotion())
                    ? Optional.of(standby ? "the shard is a standby" : "the shard is not a standby")
                    : Optional.empty();
        }
    }

    public ShardGuard {
        Objects.requireNonNull(restriction, "restriction");
        Objects.requireNonNull(terms, "terms");
    }

    public boolean isAbsent() {
        return equals(ABSENT);
    }

    public boolean needsLease() {
        return restriction == Restriction.NEEDS_LEASE;
    }

    public boolean forbidsPromotion() {
        return restriction == Restriction.NO_PROMOTION;
    }

    Encoder write(Encoder out) {
        return out.u8(restriction.ordinal()).bytes(terms);
    }

    static ShardGuard read(Decoder in) {
        int code = in.u8();
        if (code >= Restriction.values().length) {
            throw in.corrupt("unknown restriction " + code);
        }
        // The copy keeps the guard from retaining the whole batch.
        return new ShardGuard(Restriction.values()[code], Bytes.wrap(in.bytes().toArray()));
    }
}
