package io.quorate.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplicationCodecTest {
    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final Origin B = new Origin(PeerId.parse("b.0000000000000002"), 1);
    private static final VersionVector ONE = VersionVector.of(new Dot(A, 3));
    private static final VersionVector TWO = ONE.with(new Dot(B, 300));
    private static final WriteBatch BATCH = new WriteBatch(A, 4, TWO, List.of(Bytes.utf8("put"), Bytes.EMPTY));
    private static final ReplicationPacket PACKET = new ReplicationPacket(
            new ShardId("carts"),
            Generation.FIRST,
            A,
            B,
            List.of(
                    new Message.Status(
                            1, true, VersionVector.EMPTY, ONE, TWO, TWO.with(BATCH.lastDot()), VersionVector.EMPTY),
                    new Message.Push(List.of(BATCH)),
                    new Message.Pull(7, ONE),
                    new Message.Range(7, new LogRange(List.of(BATCH), true)),
                    new Message.Reconfigure(new ReplicaSet(1, List.of(A, B)))),
            1_700_000_000_000L);

    @Test
    void everyKindOfMessageSurvivesTheRoundTrip() {
        assertThat(PACKET.messages().stream().<Class<?>>map(Message::getClass))
                .containsExactlyInAnyOrder(Message.class.getPermittedSubclasses());
        assertThat(ReplicationCodec.decode(ReplicationCodec.encode(PACKET))).isEqualTo(PACKET);
    }

    @Test
    void anAwaitedReplicaIsEncodedAsWritesThatHaveYetToArrive() {
        Message awaiting = new Message.Status(2, true, ONE, TWO, TWO, TWO, VersionVector.of(new Dot(B, 5)));
        Message asRelease02SeesIt =
                new Message.Status(2, true, ONE, TWO, TWO, TWO.with(new Dot(B, (1L << 60) + 5)), VersionVector.EMPTY);

        assertThat(encode(awaiting)).isEqualTo(encode(asRelease02SeesIt));
        assertThat(ReplicationCodec.decode(encode(awaiting)).messages()).containsExactly(awaiting);
    }

    private static Bytes encode(Message message) {
        return ReplicationCodec.encode(
                new ReplicationPacket(PACKET.shard(), Generation.FIRST, A, B, List.of(message), 0));
    }

    @Test
    void everyTruncationAndEveryFlippedBitIsRefused() {
        Bytes whole = ReplicationCodec.encode(PACKET);
        for (int at = 0; at < whole.length(); at++) {
            Bytes cut = whole.slice(0, at);
            byte[] flipped = whole.toArray();
            flipped[at] ^= (byte) (1 << at % 8);
            assertThatThrownBy(() -> ReplicationCodec.decode(cut)).isInstanceOf(CorruptFormatException.class);
            assertThatThrownBy(() -> ReplicationCodec.decode(Bytes.wrap(flipped)))
                    .isInstanceOf(CorruptFormatException.class);
        }
    }

    @Test
    void aNewerVersionIsNamed() {
        byte[] bytes = ReplicationCodec.encode(PACKET).toArray();
        bytes[4] = 2;
        assertThatThrownBy(() -> ReplicationCodec.decode(Bytes.wrap(bytes))).hasMessageContaining("has version 2");
    }

    @Test
    void garbageWithAValidChecksumIsRefusedOrIsAValidPacket() {
        SplittableRandom random = new SplittableRandom(1);
        Bytes whole = ReplicationCodec.encode(PACKET);
        int refused = 0;
        for (int round = 0; round < 10_000; round++) {
            byte[] bytes = Arrays.copyOf(
                    whole.toArray(), round % 4 == 0 ? random.nextInt(10, 2 * whole.length()) : whole.length());
            int end = bytes.length - Integer.BYTES;
            for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
                int at = random.nextInt(5, end);
                Arrays.fill(bytes, at, Math.min(end, at + (round % 3 == 0 ? 8 : 1)), (byte) random.nextInt(256));
            }
            ByteBuffer.wrap(bytes).putInt(end, Bytes.wrap(bytes).crc32c(0, end));
            try {
                ReplicationPacket packet = ReplicationCodec.decode(Bytes.wrap(bytes));
                assertThat(ReplicationCodec.decode(ReplicationCodec.encode(packet)))
                        .isEqualTo(packet);
            } catch (CorruptFormatException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(5_000, 9_900);
    }
}
