package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WatchRoomTest {
    @Test
    void newWatchesLeaveRoomForThoseThatRenewTheirWaits() {
        WatchRoom room = new WatchRoom(new HeapShares(6400));

        assertThat(room.tryTake(700, true)).isTrue();
        assertThat(room.tryTake(1, true)).isFalse();
        assertThat(room.tryTake(100, false)).isTrue();
        assertThat(room.tryTake(1, false)).isFalse();
        room.giveBack(101);
        assertThat(room.tryTake(1, true)).isTrue();
    }
}
