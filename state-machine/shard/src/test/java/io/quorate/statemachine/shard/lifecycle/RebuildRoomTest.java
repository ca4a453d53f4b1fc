package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import org.junit.jupiter.api.Test;

class RebuildRoomTest {
    private static final int MIB = 1 << 20;
    private static final long RESERVE = 20 * MIB;
    private static final Bytes ENTRY = Bytes.wrap(new byte[MIB]);

    private long freeBytes;

    private void replay(int entries, long growthBytes) {
        RebuildRoom room = new RebuildRoom(
                new NodeId("n1"),
                () -> new DiskSpace(freeBytes, RESERVE),
                (epoch, index, payload) -> freeBytes -= growthBytes);
        for (int index = 0; index < entries; index++) {
            room.accept(1, index, ENTRY);
        }
    }

    @Test
    void aStateThatOutgrowsTheDiskStopsAtTheReserve() {
        freeBytes = 50 * MIB;
        assertThatThrownBy(() -> replay(100, MIB)).hasMessageContainingAll("n1", "entry 30", "free some space");
        assertThat(freeBytes).isEqualTo(RESERVE);
    }

    @Test
    void aLongLogThatAddsLittleIsReplayedEvenBelowTheReserve() {
        freeBytes = 10 * MIB;
        replay(100, 1024);
        assertThat(freeBytes).isEqualTo(10 * MIB - 100 * 1024);
    }
}
