package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardExtentTest {
    private static final UUID BACKUP = new UUID(9, 9);
    private static final UUID GROUP = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);
    private static final LogHistory FIRST = LogHistory.of(GROUP);

    private static ShardExtent shard(
            String name, UUID group, Optional<ShardExtent.Position> position, String... files) {
        return new ShardExtent(BACKUP, new ShardId(name), group, group, true, position, Set.of(files));
    }

    private static Optional<ShardExtent.Position> at(LogHistory history, long lsn) {
        return Optional.of(new ShardExtent.Position(
                Optional.of(history), lsn, Map.of(), Map.of(), Optional.empty(), Optional.empty()));
    }

    private static ShardExtent gossip(Map<String, Long> atLeast, Map<String, Long> atMost) {
        return shard(
                "s",
                GROUP,
                Optional.of(new ShardExtent.Position(
                        Optional.empty(), 0, atLeast, atMost, Optional.empty(), Optional.empty())));
    }

    private static boolean covers(ShardExtent earlier, ShardExtent... later) {
        return earlier.isCoveredBy(Stream.of(later).collect(Collectors.toMap(ShardExtent::name, shard -> shard)));
    }

    @Test
    void aLogCoversOnlyTheEntriesThatItHasContinued() {
        ShardExtent saved = shard("s", GROUP, at(FIRST, 10));

        assertThat(covers(saved, shard("s", GROUP, at(FIRST, 10)))).isTrue();
        assertThat(covers(saved, shard("s", GROUP, at(FIRST, 9)))).isFalse();
        assertThat(covers(saved, shard("s", OTHER, at(FIRST.promoted(OTHER, new Lsn(10), false), 20))))
                .isTrue();
        assertThat(covers(saved, shard("s", OTHER, at(FIRST.promoted(OTHER, new Lsn(9), false), 20))))
                .isFalse();
        assertThat(covers(saved, shard("s", OTHER, at(LogHistory.of(OTHER), 20))))
                .isFalse();
    }

    @Test
    void bothHalvesOfASplitCoverItsKeysButNotItsFiles() {
        ShardExtent left = shard("left", OTHER, at(FIRST.promoted(OTHER, new Lsn(12), true), 20));
        ShardExtent right = shard("right", OTHER, at(FIRST.promoted(new UUID(3, 3), new Lsn(12), true), 20));

        assertThat(covers(shard("s", GROUP, at(FIRST, 10)), left, right)).isTrue();
        assertThat(covers(shard("s", GROUP, at(FIRST, 10)), left)).isFalse();
        assertThat(covers(shard("s", GROUP, at(FIRST, 10), "file"), left, right))
                .isFalse();
    }

    @Test
    void theHalvesOfOneHalfDoNotCoverTheOther() {
        LogHistory left = FIRST.promoted(OTHER, new Lsn(12), false);
        ShardExtent one = shard("one", OTHER, at(left.promoted(new UUID(3, 3), new Lsn(15), false), 20));
        ShardExtent two = shard("two", OTHER, at(left.promoted(new UUID(4, 4), new Lsn(15), false), 20));

        assertThat(covers(shard("s", GROUP, at(FIRST, 10)), one, two)).isFalse();
        assertThat(covers(
                        shard("s", GROUP, at(FIRST, 10)),
                        shard("left", OTHER, at(left, 20)),
                        shard("standby", OTHER, at(left, 20))))
                .isFalse();
    }

    @Test
    void aShardMayDeleteItsFilesButARestoreMayNotLeaveThemOut() {
        ShardExtent saved = shard("s", GROUP, at(FIRST, 10), "file");
        LogHistory restored = FIRST.promoted(OTHER, new Lsn(10), false);

        assertThat(covers(saved, shard("s", GROUP, at(FIRST, 11)))).isTrue();
        assertThat(covers(saved, shard("s", OTHER, at(restored, 11)))).isFalse();
        assertThat(covers(saved, shard("s", OTHER, at(restored, 11), "file"))).isTrue();
    }

    @Test
    void aGossipShardMustHaveEveryWriteThatTheEarlierCopyMayHave() {
        ShardExtent saved = gossip(Map.of("a", 1L), Map.of("a", 2L, "b", 1L));

        assertThat(covers(saved, gossip(Map.of("a", 2L, "b", 1L), Map.of()))).isTrue();
        assertThat(covers(saved, gossip(Map.of("a", 9L), Map.of("a", 9L, "b", 1L))))
                .isFalse();
    }

    private static ShardExtent recreated(Map<String, Long> writes, Optional<UUID> restoredFrom) {
        return shard(
                "s",
                OTHER,
                Optional.of(
                        new ShardExtent.Position(Optional.empty(), 0, writes, writes, Optional.empty(), restoredFrom)));
    }

    @Test
    void aGossipShardOfAnotherGroupCoversOnlyTheBackupThatItWasRestoredFrom() {
        ShardExtent saved = gossip(Map.of("a", 2L), Map.of("a", 2L));
        UUID copyOfAnotherShard = RestoreScope.markId(BACKUP, Optional.of(new ShardId("original")));

        assertThat(covers(saved, recreated(Map.of("a", 2L, "b", 1L), Optional.of(BACKUP))))
                .isTrue();
        assertThat(covers(saved, recreated(Map.of("a", 1L, "b", 9L), Optional.of(BACKUP))))
                .isFalse();
        assertThat(covers(saved, recreated(Map.of("a", 9L), Optional.of(copyOfAnotherShard))))
                .isFalse();
        assertThat(covers(saved, recreated(Map.of("a", 9L), Optional.empty()))).isFalse();
    }

    @Test
    void withoutAPositionOnlyTheSameGroupCovers() {
        ShardExtent old = shard("s", GROUP, Optional.empty());

        assertThat(covers(old, shard("s", GROUP, at(FIRST, 1)))).isTrue();
        assertThat(covers(old, shard("s", OTHER, at(FIRST.promoted(OTHER, new Lsn(10), false), 20))))
                .isFalse();
    }
}
