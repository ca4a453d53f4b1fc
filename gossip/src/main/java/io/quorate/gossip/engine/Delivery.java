package io.quorate.gossip.engine;

import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.wire.ReplicationCodec;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.List;

/**
 * A packet on the transport. It carries its sender's address, because replica sets spread without addresses.
 *
 * <pre>
 * version:1 address:text packet:bytes
 * </pre>
 */
record Delivery(String sender, ReplicationPacket packet) {
    private static final int VERSION = 1;
    private static final int BYTES_PER_MESSAGE = 256;

    Bytes encode() {
        return new Encoder()
                .u8(VERSION)
                .text(sender)
                .bytes(ReplicationCodec.encode(packet))
                .toBytes();
    }

    /** Estimates the heap that the decoded packet takes. Small writes take several times their encoded size. */
    int heapBytes(int encodedBytes) {
        long bytes = 0;
        for (Message message : packet.messages()) {
            bytes += BYTES_PER_MESSAGE;
            for (WriteBatch batch : batchesOf(message)) {
                bytes += batch.sizeBytes();
            }
        }
        return (int) Math.min(Integer.MAX_VALUE, Math.max(bytes, encodedBytes));
    }

    private static List<WriteBatch> batchesOf(Message message) {
        if (message instanceof Message.Push push) {
            return push.batches();
        }
        return message instanceof Message.Range answer ? answer.range().batches() : List.of();
    }

    static Delivery decode(Bytes bytes) {
        return Decoder.decode("a gossip message", bytes, in -> {
            in.version(VERSION);
            return new Delivery(in.text(), ReplicationCodec.decode(in.bytes()));
        });
    }
}
