package io.quorate.statemachine.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.sync.AppliedBound;
import io.quorate.statemachine.raft.sync.CommittedFloor;
import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directory of a Raft group that has no record of its votes. */
class HalfMadeGroupTest {
    private final UUID group = UUID.randomUUID();
    private RaftDirectory directory;
    private Path current;

    @BeforeEach
    void begin(@TempDir Path root) throws IOException {
        directory = new RaftDirectory(root, 1 << 20);
        current = Files.createDirectories(directory.of(group).resolve("current"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "current", "raft-meta.tmp", "log_inprogress_0", AppliedBound.FILE_NAME})
    void ratisOpensWhatAnInterruptedCreationHasLeft(String last) throws IOException {
        switch (last) {
            case "root" -> Files.delete(current);
            case "current" -> Files.createDirectory(current.resolveSibling("sm"));
            case AppliedBound.FILE_NAME -> AppliedBound.settle(current, -1, UUID.randomUUID());
            default -> Files.createFile(current.resolve(last));
        }

        directory.ensureVote(group, true);
        directory.scan(group);

        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.of(group).toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            assertThat(storage.getMetadataFile().getMetadata().getTerm()).isZero();
        }
    }

    @Test
    void ratisRecordOfTheFirstMembersIsNotKept() throws IOException {
        Path members = Files.writeString(current.resolve("raft-meta.bootstrap"), "damaged");

        directory.ensureVote(group, true);
        directory.scan(group);

        assertThat(members).doesNotExist();
    }

    private void assertDamaged(boolean creating) {
        assertThatThrownBy(() -> directory.ensureVote(group, creating)).matches(DiskErrors::isDamage);
        assertThat(current.resolve("raft-meta")).doesNotExist();
    }

    @Test
    void aReplicaThatWasCreatedMayHaveVoted() {
        assertDamaged(false);
    }

    @Test
    void aCheckpointIsNotLeftForRatisToDelete() throws IOException {
        Path checkpoint = Files.createDirectories(directory.of(group).resolve("sm/checkpoint.1_7"));
        assertDamaged(true);
        assertThat(checkpoint).exists();
    }

    @Test
    void aReplicaThatHasAppliedAnEntryIsNotTakenForANewOne() throws IOException {
        try (CommittedFloor floor = CommittedFloor.open(current)) {
            floor.advance(3);
        }
        assertDamaged(true);
    }

    @Test
    void checkpointsOfTwoInterruptedInstallationsCloseOnlyTheirReplica() throws IOException {
        Files.createDirectories(directory.of(group).resolve("sm.tmp1"));
        Files.createDirectories(directory.of(group).resolve("sm.tmp2"));
        assertThatThrownBy(() -> directory.scan(group)).matches(DiskErrors::isDamage);
    }
}
