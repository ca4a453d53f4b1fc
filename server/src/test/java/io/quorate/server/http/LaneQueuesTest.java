package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.resource.HeapShares;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LaneQueuesTest {
    private static final int LARGE = 2 << 20;

    private final LaneQueues queues = new LaneQueues(Lane.KEYS, new HeapShares(1 << 30));

    private List<LaneQueues.Ticket> enter(int requests, String shard, int bytes, int maxRunning) {
        return Stream.generate(() -> queues.enter(new LaneQueues.Demand(shard, bytes, maxRunning)))
                .limit(requests)
                .toList();
    }

    private static long admitted(List<LaneQueues.Ticket> tickets) {
        return tickets.stream().filter(ticket -> ticket.admitted.isDone()).count();
    }

    @Test
    void shardsThatTakeAllTheyCanLeavePlacesForAnother() {
        for (int i = 0; i < 6; i++) {
            String dead = "dead" + i;
            assertThatThrownBy(() -> enter(LaneQueues.MAX_PER_QUEUE + 1, dead, 0, 1))
                    .hasMessageContaining(dead);
        }
        assertThat(admitted(enter(64, "good", 0, 64))).isEqualTo(64);
    }

    @Test
    void largeBodiesWaitForMemoryInOrderAndLeaveHalfOfItToOthers() {
        List<LaneQueues.Ticket> busy = enter(200, "busy", LARGE, 200);
        assertThat(admitted(busy) * LARGE).isEqualTo(LaneQueues.MAX_BODY_BYTES / 2);
        assertThat(admitted(enter(4, "other", LARGE, 200))).isEqualTo(4);

        for (LaneQueues.Ticket ticket : busy) {
            assertThat(ticket.admitted).isCompleted();
            queues.leave(ticket);
        }
    }

    @Test
    void aSmallHeapAdmitsFewerBodies() {
        LaneQueues small = new LaneQueues(Lane.KEYS, new HeapShares(256 << 20));
        List<LaneQueues.Ticket> writes = Stream.generate(() -> small.enter(new LaneQueues.Demand("s", LARGE, 200)))
                .limit(20)
                .toList();
        assertThat(admitted(writes)).isEqualTo(4);
    }

    @Test
    void aRequestThatGivesUpWaitingAdmitsNoOther() {
        List<LaneQueues.Ticket> reads = enter(3, "s", 0, 1);
        queues.leave(reads.get(1));
        assertThat(reads.get(2).admitted).isNotDone();
        queues.leave(reads.get(0));
        assertThat(reads.get(2).admitted).isCompleted();
    }
}
