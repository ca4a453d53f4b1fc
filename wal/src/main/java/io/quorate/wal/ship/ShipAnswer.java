package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a standby answers:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version        1  1  code of the {@link RejectReason}, 0 for none     2  2  length of the leader's address
 *      4    8  applied        12  8  token
 *     20    1  1 while the standby receives a state, else 0
 *     21    .  {@link LogHistory}, then the address, then the message
 * </pre>
 *
 * <p>The version is 1. Only a {@linkplain ShippedEntries#checksumQuery checksum query}, which earlier builds never send, is answered in
 * version 2: that has the 4 bytes of the checksum before the history.
 *
 * @param refusal why what was sent has no effect; empty if all of it is there, and on the disks of a majority
 * @param message for people; empty without a refusal
 * @param leader {@code host:port} of the standby's leader where this is another node, and knows it; else empty
 * @param applied last entry that is there
 * @param token to be sent back, see {@link ShipRequest#token}; 0 if this is not the standby's leader
 * @param copying whether the standby has a part of a state, and needs the whole before any entry
 * @param history of the standby's log
 * @param checksum of the entry that a checksum query named, or 0 if it is not known there; empty without a query, and from earlier builds
 */
public record ShipAnswer(
        Optional<RejectReason> refusal,
        String message,
        String leader,
        Lsn applied,
        long token,
        boolean copying,
        LogHistory history,
        OptionalInt checksum) {
    private static final int VERSION = 1;
    private static final int WITH_CHECKSUM = 2;
    private static final int HEADER_BYTES = 21;

    public ShipAnswer {
        Objects.requireNonNull(refusal, "refusal");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(leader, "leader");
        Objects.requireNonNull(applied, "applied");
        Objects.requireNonNull(history, "history");
        Objects.requireNonNull(checksum, "checksum");
    }

    /** One without a checksum. */
    public ShipAnswer(
            Optional<RejectReason> refusal,
            String message,
            String leader,
            Lsn applied,
            long token,
            boolean copying,
            LogHistory history) {
        this(refusal, message, leader, applied, token, copying, history, OptionalInt.empty());
    }

    /** The same as the answer to a checksum query. */
    public ShipAnswer withChecksum(int ofEntry) {
        return new ShipAnswer(refusal, message, leader, applied, token, copying, history, OptionalInt.of(ofEntry));
    }

    /** Of whoever has no such standby, or does not lead it. */
    public static ShipAnswer refused(RejectReason reason, String message) {
        return new ShipAnswer(Optional.of(reason), message, "", Lsn.ZERO, 0, false, LogHistory.NONE);
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        Bytes address = Bytes.utf8(leader);
        Encoder out = new Encoder().u8(checksum.isPresent() ? WITH_CHECKSUM : VERSION);
        out.u8(refusal.map(RejectReason::code).orElse(0)).u16(address.length());
        out.u64(applied.value()).u64(token).flag(copying);
        checksum.ifPresent(out::i32);
        return out.raw(history.encode()).raw(address).raw(Bytes.utf8(message)).toBytes();
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    public static ShipAnswer decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES || bytes.at(0) < VERSION || bytes.at(0) > WITH_CHECKSUM) {
            throw new CorruptFormatException("no answer of a standby of version 1 or 2: " + bytes);
        }
        return Decoder.decode("answer of a standby", bytes, in -> {
            boolean hasChecksum = in.u8() == WITH_CHECKSUM;
            Optional<RejectReason> refusal =
                    Optional.of(in.u8()).filter(code -> code != 0).map(RejectReason::ofCode);
            int addressBytes = in.u16();
            Lsn applied = new Lsn(in.u64());
            long token = in.u64();
            boolean copying = in.u8() == 1;
            OptionalInt checksum = hasChecksum ? OptionalInt.of(in.i32()) : OptionalInt.empty();
            LogHistory history = LogHistory.read(in);
            String leader = in.raw(addressBytes).utf8();
            return new ShipAnswer(refusal, in.rest().utf8(), leader, applied, token, copying, history, checksum);
        });
    }
}
