package io.quorate.gossip.engine;

import io.quorate.gossip.wire.ReplicationCodec;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;

/**
 * A packet on the transport. It carries its sender's address, because replica sets spread without addresses.
 *
 * <pre>
 * version:1 address:text packet:bytes
 * </pre>
 */
record Delivery(String sender, ReplicationPacket packet) {
    private static final int VERSION = 1;

    Bytes encode() {
        return new Encoder()
                .u8(VERSION)
                .text(sender)
                .bytes(ReplicationCodec.encode(packet))
                .toBytes();
    }

    static Delivery decode(Bytes bytes) {
        return Decoder.decode("a gossip message", bytes, in -> {
            in.version(VERSION);
            return new Delivery(in.text(), ReplicationCodec.decode(in.bytes()));
        });
    }
}
