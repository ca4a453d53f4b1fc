package io.quorate.gossip.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import org.junit.jupiter.api.Test;

class ShardMarkTest {
    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final ShardMark CARTS = ShardMark.of(new ShardId("carts"), Generation.FIRST);

    /** Stored writes and issued tokens have the mark, so every later build must compute the same. */
    @Test
    void theMarkOfAShardNeverChanges() {
        assertThat(CARTS.on(A).joined()).isEqualTo(2260513726054689203L);
    }

    @Test
    void aRestoredShardKnowsTheOriginsOfItsOriginal() {
        ShardMark restored = ShardMark.of(new ShardId("copy"), Generation.FIRST);
        VersionVector backup = VersionVector.of(new Dot(CARTS.on(A), 5));
        VersionVector token = backup.with(new Dot(restored.on(A), 1));

        assertThat(restored.isForeign(token, backup)).isFalse();
        assertThat(CARTS.isForeign(token, backup)).isTrue();
    }
}
