package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class WatchRoomTest {
    @Test
    void newWatchesLeaveRoomForThoseThatRenewTheirWaits() {
        WatchRoom room = new WatchRoom(new HeapShares(6400));

        assertThat(room.tryTake(Optional.empty(), 700, true)).isTrue();
        assertThat(room.tryTake(Optional.empty(), 1, true)).isFalse();
        assertThat(room.tryTake(Optional.empty(), 100, false)).isTrue();
        assertThat(room.tryTake(Optional.empty(), 1, false)).isFalse();
        room.giveBack(Optional.empty(), 101);
        assertThat(room.tryTake(Optional.empty(), 1, true)).isTrue();
    }

    @Test
    void aCallerThatTakesAllItCanLeavesRoomForAnotherAndKeepsItsWatches() {
        WatchRoom room = new WatchRoom(new HeapShares(6400));
        Optional<String> ann = Optional.of("ann");

        assertThat(room.tryTake(ann, 560, true)).isTrue();
        assertThat(room.tryTake(ann, 1, true)).isFalse();
        assertThat(room.tryTake(ann, 41, false)).isFalse();
        assertThat(room.tryTake(Optional.of("bob"), 100, true)).isTrue();
        room.giveBack(ann, 560);
        assertThat(room.tryTake(ann, 560, false)).isTrue();
    }
}
