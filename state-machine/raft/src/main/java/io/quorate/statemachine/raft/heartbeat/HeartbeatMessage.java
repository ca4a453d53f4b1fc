package io.quorate.statemachine.raft.heartbeat;

import io.quorate.topology.ClusterId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.Slowdown;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Format of a shared heartbeat: {@code u8 version, 16 cluster id} and for each group {@code 16 group id, u64 term}. The answer is
 * {@code u8 version} and a bit for each group, in the same order, lowest first: whether its follower took it. One more bit says
 * that the node tolerates the longer period; earlier releases neither set nor read it.
 *
 * <p>A node that is short of CPU tells its {@link Slowdown}. In a heartbeat, that is the
 * term of a last group with the id zero, which earlier releases take for a group that they lack. In an answer, it is the number in the five
 * bits after the last one above, and zero stands for none.
 */
public final class HeartbeatMessage {
    private static final byte VERSION = 1;

    private static final UUID SLOWDOWN = new UUID(0, 0);
    private static final int SLOWDOWN_BITS = 5;

    private HeartbeatMessage() {}

    /** A group and the term in which the sender leads it. */
    public record Led(UUID group, long term) {}

    /** What one node says to another. */
    record Heartbeat(ClusterId cluster, List<Led> groups) {
        /** Returns this heartbeat with the sender's slowdown, if it has one. */
        Heartbeat slowedBy(Slowdown slowdown) {
            Stream<Led> last = slowdown.isShort() ? Stream.of(new Led(SLOWDOWN, slowdown.factor())) : Stream.empty();
            return new Heartbeat(cluster, Stream.concat(groups.stream(), last).toList());
        }

        Slowdown slowdown() {
            int last = groups.size() - 1;
            return last >= 0 && groups.get(last).group().equals(SLOWDOWN)
                    ? Slowdown.of(groups.get(last).term())
                    : Slowdown.NONE;
        }

        boolean isPatient(BitSet answer) {
            return answer.get(groups.size());
        }

        Slowdown slowdownIn(BitSet answer) {
            long[] bits = answer.get(groups.size() + 1, groups.size() + 1 + SLOWDOWN_BITS)
                    .toLongArray();
            return bits.length == 0 ? Slowdown.NONE : Slowdown.of(bits[0]);
        }

        /** Adds what the receiver says of itself to the bits of the groups. */
        void completeAnswer(BitSet taken, boolean patient, Slowdown slowdown) {
            taken.set(groups.size(), patient);
            for (int bit = 0; slowdown.isShort() && bit < SLOWDOWN_BITS; bit++) {
                taken.set(groups.size() + 1 + bit, (slowdown.factor() >> bit & 1) != 0);
            }
        }
    }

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
