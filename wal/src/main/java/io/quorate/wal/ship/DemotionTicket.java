package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;

/**
 * The condition under which a split or a switchover demotes a shard, from feature level 10. A promotion or a cancellation invalidates
 * every earlier ticket, so a demotion that arrives after the end of its operation has no effect.
 *
 * <pre>
 * ticket   u64 cancellations, {@link LogHistory}
 * command  u16 0xffff, with which no history begins; u8 version 1; u8 1 to cancel, 0 to demote; the ticket
 * </pre>
 *
 * @param cancellations how many tickets were cancelled since the last promotion
 */
public record DemotionTicket(LogHistory history, long cancellations) {
    private static final int MARK = 0xffff;
    private static final int VERSION = 1;

    /** The payload of a {@code DEMOTE} record that uses or cancels a ticket. */
    public record Command(DemotionTicket ticket, boolean cancels) {
        public static boolean isOne(Bytes payload) {
            return payload.length() >= Short.BYTES && new Decoder("demotion", payload).u16() == MARK;
        }

        public Bytes encode() {
            return new Encoder()
                    .u16(MARK)
                    .u8(VERSION)
                    .flag(cancels)
                    .raw(ticket.encode())
                    .toBytes();
        }

        public static Command decode(Bytes payload) {
            return Decoder.decode("demotion", payload, in -> {
                in.u16();
                in.version(VERSION);
                boolean cancels = in.u8() == 1;
                return new Command(read(in), cancels);
            });
        }
    }

    public Bytes encode() {
        return new Encoder().u64(cancellations).raw(history.encode()).toBytes();
    }

    public static DemotionTicket decode(Bytes bytes) {
        return Decoder.decode("ticket of a demotion", bytes, DemotionTicket::read);
    }

    private static DemotionTicket read(Decoder in) {
        long cancellations = in.u64();
        return new DemotionTicket(LogHistory.read(in), cancellations);
    }
}
