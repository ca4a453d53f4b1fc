package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a peer learns of how far its group is, by requests that it may not be able to take. */
class CommittedElsewhereTest {
    private final RaftGroupId groupId = RaftGroupId.randomId();
    private final RaftRpcRequestProto request = RaftRpcRequestProto.newBuilder()
            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId))
            .build();

    private AppendEntriesRequestProto heartbeat(long committed) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request)
                .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(committed))
                .build();
    }

    private InstallSnapshotRequestProto partOfSnapshot(long index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(request)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndexProto.newBuilder().setIndex(index)))
                .build();
    }

    @Test
    void heartbeatsAndPartsOfSnapshotsTellHowFarTheGroupIs(@TempDir Path directory) throws IOException {
        RaftSync sync = new RaftSync((group, failure) -> {});
        sync.beforeRequest(heartbeat(5));
        assertThat(sync.committedElsewhere(groupId)).as("of another's group").isEqualTo(-1);
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("group").toFile())
                .setOption(StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.ONE_KB)
                .build()) {
            storage.initialize();
            sync.register(groupId, storage, Optional.empty());
            assertThat(sync.committedElsewhere(groupId)).isEqualTo(-1);
            sync.beforeRequest(partOfSnapshot(70)).close();
            assertThat(sync.committedElsewhere(groupId)).isEqualTo(70);
            sync.beforeRequest(heartbeat(90));
            sync.beforeRequest(heartbeat(80));
            assertThat(sync.committedElsewhere(groupId))
                    .as("what was committed stays so")
                    .isEqualTo(90);
        }
    }
}
