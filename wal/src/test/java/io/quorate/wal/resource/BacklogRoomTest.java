package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.BacklogRoom.Account;
import org.junit.jupiter.api.Test;

class BacklogRoomTest {
    private final BacklogRoom room = new BacklogRoom(new HeapShares(8_000));
    private final Account slow = room.newAccount();
    private final Account other = room.newAccount();

    @Test
    void aFullRoomStopsTheLongQueuesButNotAShortOne() {
        assertThat(slow.allows(1_000)).isTrue();
        slow.set(1_000);

        assertThat(slow.allows(1_001)).isFalse();
        assertThat(other.allows(500)).isTrue();
        assertThat(other.allows(501)).isFalse();
        other.set(100);
        assertThat(slow.allows(1_000)).isFalse();
    }

    @Test
    void aClosedQueueHoldsNoRoom() {
        slow.set(1_000);
        slow.close();
        slow.set(1_000);

        assertThat(other.allows(1_000)).isTrue();
    }

    @Test
    void oneQueueIsLimitedOnALargeHeapToo() {
        Account alone = new BacklogRoom(new HeapShares(1L << 40)).newAccount();

        assertThat(alone.allows(16 << 20)).isTrue();
        assertThat(alone.allows((16 << 20) + 1)).isFalse();
    }
}
