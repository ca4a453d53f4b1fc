package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.resource.HeapShares;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListenerQueueTest implements ShardListener.OfEntries {
    private final List<String> heard = new ArrayList<>();
    private final ListenerQueue queue = new ListenerQueue(this);
    private final ReplicaFeed replica = new ReplicaFeed();

    @Override
    public void leadershipGained(FencingToken token) {
        heard.add("gained " + token.epoch());
    }

    @Override
    public void leadershipLost(FencingToken token) {
        heard.add("lost " + token.epoch());
    }

    @Override
    public void applied(LogEntry entry, ApplyResult result) {
        heard.add("entry " + entry.lsn());
    }

    @Override
    public void gap(Lsn resumesAfter) {
        heard.add("gap " + resumesAfter);
    }

    private static List<ReplicaFeed.Applied> entries(int resultBytes, long... lsns) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        ApplyResult result = ApplyResult.of(Bytes.wrap(new byte[resultBytes]));
        return LongStream.of(lsns)
                .mapToObj(lsn -> new ReplicaFeed.Applied(new LogEntry(new Lsn(lsn), 1, 1, record), result))
                .toList();
    }

    private void lead(long epoch) {
        queue.leads(Optional.of(new FencingToken(new UUID(1, 2), 1, epoch)));
    }

    private List<String> drain() {
        heard.clear();
        Stream.generate(queue::poll)
                .takeWhile(Optional::isPresent)
                .forEach(call -> call.get().run());
        return heard;
    }

    @Test
    void aGainFollowsEarlierEntriesAndALossOvertakesThem() {
        queue.applied(replica, 0, entries(0, 2), 2);
        lead(1);
        queue.applied(replica, 2, entries(0, 3), 3);
        assertThat(drain()).containsExactly("entry 2", "gained 1", "entry 3");
        queue.applied(replica, 3, entries(0, 4), 4);
        lead(2);
        lead(3);
        assertThat(drain()).containsExactly("lost 1", "entry 4", "gained 3");
        queue.close();
        assertThat(drain()).containsExactly("lost 3");
    }

    @Test
    void anOverflowACheckpointAndAnotherReplicaAreGaps() {
        queue.applied(replica, 0, entries(6 << 20, 1, 2, 3, 4, 5), 5);
        assertThat(drain()).containsExactly("gap 4", "entry 5");
        queue.applied(replica, 9, entries(0, 10), 10);
        assertThat(drain()).containsExactly("gap 9", "entry 10");
        queue.applied(new ReplicaFeed(), 0, entries(0, 1), 1);
        assertThat(drain()).containsExactly("gap 0", "entry 1");
    }

    @Test
    void theListenersOfANodeShareItsRoomAndOneThatKeepsUpHasNoGap() {
        BacklogRoom room = new BacklogRoom(new HeapShares(32 << 20));
        ListenerQueue stalled = new ListenerQueue(this);
        stalled.countIn(room);
        queue.countIn(room);
        stalled.applied(replica, 0, entries(1_040_000, 1, 2, 3, 4), 4);

        queue.applied(replica, 0, entries(100_000, 1, 2), 2);
        assertThat(drain()).containsExactly("entry 1", "entry 2");
        queue.applied(replica, 2, entries(1 << 20, 3, 4), 4);
        assertThat(drain()).containsExactly("gap 3", "entry 4");

        stalled.close();
        queue.applied(replica, 4, entries(1 << 20, 5, 6, 7), 7);
        assertThat(drain()).containsExactly("entry 5", "entry 6", "entry 7");
    }

    @Test
    void entriesOfAFailedBatchAndThoseAppliedAgainAreLeftOut() {
        queue.applied(replica, 0, entries(0, 1, 2, 3, 1, 2), 2);
        assertThat(drain()).containsExactly("entry 1", "entry 2");
    }
}
