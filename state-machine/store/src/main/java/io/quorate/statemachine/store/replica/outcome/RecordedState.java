package io.quorate.statemachine.store.replica.outcome;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OutcomeDigest;

/**
 * The digest that an own state had after an entry. A replay that reaches the same outcomes must reach the same digest.
 *
 * @param buildVersion the highest apply version of the build that computed it. A build with another one may hash in another way
 */
public record RecordedState(OutcomeDigest after, int buildVersion, Bytes digest) {
    private static final int VERSION = 1;

    public static RecordedState decode(Bytes bytes) {
        return Decoder.decode(
                "the recorded digest of an own state",
                bytes,
                in -> new RecordedState(OutcomeDigest.read(in.version(VERSION)), in.integer(), in.bytes()));
    }

    public Bytes encode() {
        return OutcomeDigest.write(new Encoder().u8(VERSION), after)
                .number(buildVersion)
                .bytes(digest)
                .toBytes();
    }
}
