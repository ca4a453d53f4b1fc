package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerOutboxTest {
    private final Queue<Runnable> loops = new ArrayDeque<>();
    private final List<List<Packet.Item>> packets = new ArrayList<>();
    private final PeerOutbox outbox = new PeerOutbox(loops::add, packets::add);

    private static Packet.Item item(int number) {
        return new Packet.Item(new UUID(0, number), new Message.Probe(Ballot.ZERO, number));
    }

    @Test
    void anUrgentMessageDoesNotOvertakeThoseThatWait() {
        outbox.send(item(1), true);
        assertThat(packets).isEmpty();
        outbox.send(item(2), false);
        loops.forEach(Runnable::run);
        assertThat(packets).containsExactly(List.of(item(1), item(2)));
    }

    @Test
    void aFullPacketLeavesAtOnceAndTheRestAfterTheQueuedEvents() {
        int full = PeerOutbox.PACKET_BYTES / PacketCodec.weight(item(0).message());
        for (int i = 0; i < full + 2; i++) {
            outbox.send(item(i), true);
        }
        assertThat(packets).extracting(List::size).containsExactly(full);
        loops.forEach(Runnable::run);
        assertThat(packets).extracting(List::size).containsExactly(full, 2);
    }
}
