package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnfinishedRestoreTest {
    private static final UUID BACKUP = new UUID(1, 2);
    private static final List<String> COMMAND = List.of("backup", "restore", "/b", "--number", "3");

    private static ShardRecord shard(String name, long generation, State state) {
        List<Peer> peers = List.of(new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER));
        return new ShardRecord(
                new ShardDescriptor(
                        new ClusterId(new UUID(0, 1)), new ShardId(name), new Generation(generation), "kv", peers),
                state,
                Set.of());
    }

    private static Mark ofRelease05(String name, long generation) {
        ShardDescriptor shard = shard(name, generation, State.ACTIVE).descriptor();
        return new Mark(shard.shard(), BACKUP, shard.chunkGroupId(), Stage.PLANNED, 0);
    }

    private static Mark mark(String name, long generation) {
        return ofRelease05(name, generation).continuedBy(COMMAND, new Generation(generation), false);
    }

    private static List<ClusterFinding> findings(List<Mark> marks, ShardRecord... records) {
        return UnfinishedRestore.among(
                        marks,
                        Stream.of(records)
                                .collect(Collectors.toMap(
                                        record -> record.descriptor().shard(), record -> record)))
                .stream()
                .map(UnfinishedRestore::finding)
                .toList();
    }

    private static List<String> commands(List<ClusterFinding> findings) {
        return findings.stream()
                .flatMap(finding -> finding.actions().stream())
                .map(action -> String.join(" ", action.command()))
                .filter(command -> !command.isEmpty())
                .toList();
    }

    @Test
    void oneFindingAdvisesTheRepetitionAndThenTheAbortOfAllShards() {
        List<ClusterFinding> found = findings(
                List.of(mark("a", 1).at(Stage.FINISHED), mark("b", 1).at(Stage.CONFIGURED), mark("c", 1)),
                shard("a", 1, State.ACTIVE),
                shard("b", 1, State.ACTIVE),
                shard("c", 1, State.CREATING).on(ShardRecord.AWAITED));

        assertThat(found)
                .extracting(ClusterFinding::message)
                .containsExactly("the restore of shards b, c has not finished");
        assertThat(commands(found)).containsExactly("backup restore /b --number 3", "restore b --abort");
        assertThat(found.get(0).actions()).noneMatch(NextAction::givesUpData);
    }

    @Test
    void aShardThatIsNotCreatedYetCountsAndOneThatWasRemovedDoesNot() {
        assertThat(findings(List.of(mark("a", 1)))).hasSize(1);
        assertThat(findings(List.of(mark("a", 2)), shard("a", 1, State.REMOVED)))
                .hasSize(1);

        assertThat(findings(List.of(mark("a", 2)), shard("a", 2, State.REMOVING)))
                .isEmpty();
        assertThat(findings(List.of(mark("a", 2)), shard("a", 3, State.ACTIVE))).isEmpty();
        assertThat(findings(List.of(mark("a", 2)), shard("a", 3, State.REMOVED)))
                .isEmpty();
    }

    @Test
    void anAbortSeparatesOnlyTheLoadedCopiesOfItsOwnRestore() {
        List<Mark> marks = List.of(
                ofRelease05("loaded", 1).continuedBy(COMMAND, Generation.FIRST, true),
                ofRelease05("empty", 1).continuedBy(COMMAND, Generation.FIRST, true),
                ofRelease05("replaced", 1).continuedBy(COMMAND, Generation.FIRST, true),
                ofRelease05("other", 1).continuedBy(List.of("another"), Generation.FIRST, true),
                mark("successor", 1));
        List<ShardRecord> shards = List.of(
                shard("loaded", 1, State.ACTIVE),
                shard("empty", 1, State.CREATING).on(ShardRecord.AWAITED),
                shard("replaced", 2, State.ACTIVE),
                shard("other", 1, State.ACTIVE),
                shard("successor", 1, State.ACTIVE));

        assertThat(UnfinishedRestore.loadedCopies(new ShardId("empty"), marks, shards))
                .containsExactly(new ShardId("loaded"));
        assertThat(UnfinishedRestore.loadedCopies(new ShardId("replaced"), marks, shards))
                .isEmpty();
    }

    @Test
    void withoutARecordedCommandTheOperatorNamesTheSource() {
        List<ClusterFinding> found = findings(
                List.of(ofRelease05("a", 1), ofRelease05("gone", 1)),
                shard("a", 1, State.ACTIVE),
                shard("b", 1, State.CREATING).on(ShardRecord.AWAITED),
                shard("new", 1, State.CREATING));

        assertThat(commands(found))
                .containsExactly(
                        "backup restore {source} --number {number} --only a",
                        "restore a --abort",
                        "restore b --archive {source} --resume",
                        "restore b --abort");
    }

    @Test
    void theAbortNamesTheServerOfTheBackup() {
        Mark mark = ofRelease05("a", 1)
                .continuedBy(List.of("backup", "restore", "s3://b/p", "--s3-region", "r"), Generation.FIRST, false);

        assertThat(commands(findings(List.of(mark)))).contains("restore a --abort --s3-region r");
    }
}
