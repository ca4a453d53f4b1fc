package io.quorate.statemachine.raft.heartbeat;

import io.quorate.topology.ClusterId;
import io.quorate.wal.log.CorruptFormatException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;

/**
 * Format of a shared heartbeat: {@code u8 version, 16 cluster id} and for each group {@code 16 group id, u64 term}. The answer is
 * {@code u8 version} and a bit for each group, in the same order, lowest first: whether its follower took it.
 */
public final class HeartbeatMessage {
    private static final byte VERSION = 1;

    private HeartbeatMessage() {}

    /** A group and the term in which the sender leads it. */
    public record Led(UUID group, long term) {}

    /** What one node says to another. */
    record Heartbeat(ClusterId cluster, List<Led> groups) {}

    static byte[] encode(Heartbeat heartbeat) {
        ByteBuffer out = ByteBuffer.allocate(1 + 16 + heartbeat.groups().size() * 24);
        put(out.put(VERSION), heartbeat.cluster().value());
        heartbeat.groups().forEach(led -> put(out, led.group()).putLong(led.term()));
        return out.array();
    }

    private static ByteBuffer put(ByteBuffer out, UUID id) {
        return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    /** @throws CorruptFormatException if it is none, or one of another version */
    static Heartbeat decode(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message);
        checkVersion(message);
        in.get();
        try {
            ClusterId cluster = new ClusterId(id(in));
            List<Led> groups = new ArrayList<>();
            while (in.hasRemaining()) {
                groups.add(new Led(id(in), in.getLong()));
            }
            return new Heartbeat(cluster, groups);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new CorruptFormatException("a heartbeat of " + message.length + " bytes is damaged", e);
        }
    }

    private static UUID id(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    static byte[] encodeAnswer(BitSet taken) {
        byte[] bits = taken.toByteArray();
        return ByteBuffer.allocate(1 + bits.length).put(VERSION).put(bits).array();
    }

    /** @throws CorruptFormatException if it is none, or one of another version */
    static BitSet decodeAnswer(byte[] message) {
        checkVersion(message);
        return BitSet.valueOf(ByteBuffer.wrap(message, 1, message.length - 1));
    }

    private static void checkVersion(byte[] message) {
        if (message.length == 0 || message[0] != VERSION) {
            throw new CorruptFormatException("a heartbeat "
                    + (message.length == 0 ? "without a byte" : "of version " + message[0])
                    + "; this build knows version "
                    + VERSION);
        }
    }
}
