package io.quorate.failover.arbiter.core;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The content of a shard's guard. It is stored as the version byte 1 and then these components in order.
 *
 * @param id random, and never used again: each setting of an arbiter decides at most one promotion
 * @param promoteAfter the silence after which the standby claims the arbiter's vote
 * @param slot the standby's replication slot on the primary
 */
public record GuardTerms(
        UUID id, GuardStage stage, Duration promoteAfter, String slot, RemoteShard arbiter, RemoteShard standby) {
    private static final int VERSION = 1;

    public GuardTerms {
        checkTimeout(promoteAfter);
    }

    /** @throws IllegalArgumentException if it is so short that an election would pass for an outage, or longer than a day */
    public static void checkTimeout(Duration promoteAfter) {
        if (promoteAfter.compareTo(Duration.ofSeconds(5)) < 0 || promoteAfter.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "the time before a promotion must be from 5 s to 24 h, not " + promoteAfter.toMillis() + " ms");
        }
    }

    public GuardTerms at(GuardStage next) {
        return new GuardTerms(id, next, promoteAfter, slot, arbiter, standby);
    }

    public ShardGuard guard() {
        Encoder out = new Encoder()
                .u8(VERSION)
                .uuid(id)
                .text(stage.name())
                .number(promoteAfter.toMillis())
                .text(slot);
        return new ShardGuard(
                stage.restriction(), standby.write(arbiter.write(out)).toBytes());
    }

    public static Optional<GuardTerms> of(ShardGuard guard) {
        return guard.terms().isEmpty() ? Optional.empty() : Optional.of(decode(guard.terms()));
    }

    public static GuardTerms decode(Bytes terms) {
        return Decoder.decode("terms of a guard", terms, in -> {
            in.version(VERSION);
            return new GuardTerms(
                    in.uuid(),
                    GuardStage.valueOf(in.text()),
                    Duration.ofMillis(in.number()),
                    in.text(),
                    RemoteShard.read(in),
                    RemoteShard.read(in));
        });
    }
}
