package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PushBufferTest {

    private static final Origin PEER = new Origin(PeerId.parse("b.0000000000000002"), 0);

    private final List<Integer> packetSizes = new ArrayList<>();
    private final List<Long> wakeUps = new ArrayList<>();
    private final PushBuffer buffer =
            new PushBuffer(send -> packetSizes.add(send.messages().size()), wakeUps::add, 0);

    private void push(int bytes, boolean urgent, long nowNanos) {
        WriteBatch batch = new WriteBatch(PEER, 1, VersionVector.EMPTY, List.of(Bytes.wrap(new byte[bytes])));
        buffer.send(new Action.Send(PEER, List.of(new Message.Push(List.of(batch)))));
        buffer.release(urgent, nowNanos);
    }

    @Test
    void theFirstPushLeavesAtOnceAndThoseOfTheNextIntervalTogether() {
        for (int now = 0; now < 4; now++) {
            push(1, false, now);
        }
        assertThat(packetSizes).containsExactly(1);
        assertThat(wakeUps).containsExactly(PushBuffer.INTERVAL_NANOS - 1);

        buffer.release(false, PushBuffer.INTERVAL_NANOS);
        assertThat(packetSizes).containsExactly(1, 3);
    }

    @Test
    void urgentPushesLargeOnesAndOtherMessagesDoNotWait() {
        push(1, false, 0);
        push(1, false, 1);
        push(1, true, 2);
        push(1 << 20, false, 3);
        buffer.send(new Action.Send(PEER, List.of(new Message.Pull(1, VersionVector.EMPTY))));

        assertThat(packetSizes).containsExactly(1, 2, 1, 1);
    }
}
