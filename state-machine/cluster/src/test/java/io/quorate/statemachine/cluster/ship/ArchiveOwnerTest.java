package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.WallTimes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.OwnedKeys;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ArchiveOwnerTest {
    private static final Lsn END = new Lsn(10);
    private static final ShardDescriptor ORIGINAL = shard(1, "orders");
    private static final ShardDescriptor OTHER = shard(2, "orders");
    private static final LogHistory FIRST = LogHistory.of(ORIGINAL.groupId());

    private static ShardDescriptor shard(int cluster, String name) {
        Peer peer = new Peer(PeerId.parse("n1.d034bb3545ff9764"), "127.0.0.1:1", Role.VOTER);
        return new ShardDescriptor(
                new ClusterId(new UUID(0, cluster)), new ShardId(name), Generation.FIRST, "kv", List.of(peer));
    }

    private static Optional<String> objection(ArchiveOwner writer, ShardDescriptor begunBy, LogHistory archived) {
        ArchivePiece log = new ArchivePiece(ArchivePiece.Kind.LOG, new Lsn(1), END, 0, 0, 1, 0, "log/a", 1);
        return writer.objectionTo(
                new ArchiveManifest(1, begunBy.shard(), "kv", archived, List.of(log), WallTimes.NONE), "/a");
    }

    private static ArchiveOwner writer(ShardDescriptor shard, LogHistory history) {
        return new ArchiveOwner(shard, history, OwnedKeys.ALL, any -> false);
    }

    @Test
    void theOwnerAndASuccessorWithAllItsEntriesContinue() {
        LogHistory promoted = FIRST.promoted(OTHER.groupId(), END, false);

        assertThat(objection(writer(ORIGINAL, FIRST), ORIGINAL, FIRST)).isEmpty();
        assertThat(objection(writer(OTHER, promoted), ORIGINAL, FIRST)).isEmpty();
        assertThat(writer(OTHER, promoted).mustBeginWithState()).isFalse();
        assertThat(objection(writer(ORIGINAL, FIRST), ORIGINAL, promoted))
                .as("the former owner")
                .isPresent();
        assertThat(objection(writer(OTHER, FIRST.promoted(OTHER.groupId(), new Lsn(9), false)), ORIGINAL, FIRST))
                .as("a successor that lacks an entry")
                .isPresent();
    }

    @Test
    void aRestoredCopyAndItsSuccessorsContinueOnlyTheArchiveOfTheCopy() {
        LogHistory restored = FIRST.promoted(OTHER.groupId(), END, true);
        for (LogHistory history : List.of(restored, restored.promoted(new UUID(7, 7), new Lsn(20), false))) {
            ArchiveOwner copy = writer(OTHER, history);
            assertThat(objection(copy, ORIGINAL, FIRST).orElse("")).contains("a restored copy", "choose a new place");
            assertThat(objection(copy, OTHER, restored)).isEmpty();
            assertThat(copy.mustBeginWithState()).isTrue();
        }
    }

    @Test
    void aDetachedStandbyAndAnUnrelatedShardAreRefused() {
        LogHistory promoted = FIRST.promoted(OTHER.groupId(), END, false);
        ArchiveOwner drill = new ArchiveOwner(OTHER, promoted, OwnedKeys.ALL, FIRST::equals);

        assertThat(objection(drill, ORIGINAL, FIRST).orElse("")).contains("an independent copy");
        assertThat(objection(drill, OTHER, promoted)).isEmpty();
        assertThat(objection(writer(OTHER, LogHistory.of(OTHER.groupId())), ORIGINAL, FIRST))
                .isPresent();
    }

    @Test
    void aHalfDoesNotContinueTheArchiveOfTheWholeShard() {
        ShardDescriptor half = shard(1, "orders-a");
        LogHistory history = FIRST.promoted(half.groupId(), END, false);
        OwnedKeys keys = OwnedKeys.ALL.narrowedBy(new OwnedKeys.Rule(half.shard(), List.of()));
        ArchiveOwner writer = new ArchiveOwner(half, history, keys, any -> false);

        assertThat(objection(writer, ORIGINAL, FIRST).orElse("")).contains("a half");
        assertThat(objection(writer, half, FIRST)).isEmpty();
    }
}
