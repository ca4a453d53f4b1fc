package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveryHeapTest {
    @Test
    void smallWritesCountWithTheirObjects() {
        Origin from = new Origin(PeerId.parse("a.0000000000000001"), 0);
        Origin to = new Origin(PeerId.parse("b.0000000000000002"), 0);
        List<WriteBatch> batches =
                List.of(new WriteBatch(from, 1, VersionVector.EMPTY, Collections.nCopies(100, Bytes.utf8("w"))));
        List<Message> messages = List.of(new Message.Push(batches), new Message.Range(1, new LogRange(batches, false)));
        Delivery delivery = new Delivery(
                "127.0.0.1:1", new ReplicationPacket(new ShardId("s"), Generation.FIRST, from, to, messages, 0));

        assertThat(delivery.heapBytes(delivery.encode().length())).isGreaterThan(200 * 48);
    }
}
