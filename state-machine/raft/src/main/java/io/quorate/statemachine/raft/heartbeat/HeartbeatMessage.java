package io.quorate.statemachine.raft.heartbeat;

import io.quorate.topology.ClusterId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;

/**
 * Format of a shared heartbeat: {@code u8 version, 16 cluster id} and for each group {@code 16 group id, u64 term}. The answer is
 * {@code u8 version} and a bit for each group, in the same order, lowest first: whether its follower took it. One more bit says
 * that the node tolerates the longer period; earlier releases neither set nor read it.
 */
public final class HeartbeatMessage {
    private static final byte VERSION = 1;

    private HeartbeatMessage() {}

    /** A group and the term in which the sender leads it. */
    public record Led(UUID group, long term) {}

    /** What one node says to another. */
    record Heartbeat(ClusterId cluster, List<Led> groups) {}

    static byte[] encode(Heartbeat heartbeat) {
        Encoder out = new Encoder(1 + 16 + heartbeat.groups().size() * 24);
        out.u8(VERSION).uuid(heartbeat.cluster().value());
        heartbeat.groups().forEach(led -> out.uuid(led.group()).u64(led.term()));
        return out.view().toArray();
    }

    /** @throws CorruptFormatException if it is none, or one of another version */
    static Heartbeat decode(byte[] message) {
        return Decoder.decode("a heartbeat", Bytes.wrap(message), in -> {
            ClusterId cluster = new ClusterId(in.version(VERSION).uuid());
            return new Heartbeat(cluster, in.untilEnd(led -> new Led(in.uuid(), in.u64())));
        });
    }

    static byte[] encodeAnswer(BitSet taken) {
        byte[] bits = taken.toByteArray();
        return ByteBuffer.allocate(1 + bits.length).put(VERSION).put(bits).array();
    }

    /** @throws CorruptFormatException if it is none, or one of another version */
    static BitSet decodeAnswer(byte[] message) {
        Decoder in = new Decoder("the answer to a heartbeat", Bytes.wrap(message));
        return BitSet.valueOf(in.version(VERSION).rest().buffer());
    }
}
