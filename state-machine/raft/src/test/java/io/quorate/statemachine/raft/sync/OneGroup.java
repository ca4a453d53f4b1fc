package io.quorate.statemachine.raft.sync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Ratis' real storage of one group, without a server. */
abstract class OneGroup {
    @TempDir
    Path directory;

    static final RaftPeerId SELF = RaftPeerId.valueOf("n1");

    final TestLog log = new TestLog();
    final RaftGroupId groupId = RaftGroupId.randomId();
    final List<Path> synced = new ArrayList<>();
    final List<SyncFailedException> failures = new ArrayList<>();
    boolean failing;
    RaftStorage storage;
    GroupSync group;

    @BeforeEach
    void start() throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("group").toFile())
                .setOption(StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.ONE_KB)
                .build();
        storage.initialize();
        group = new RaftSync(this::sync, (id, failure) -> failures.add(failure))
                .register(groupId, storage, Optional.empty());
    }

    @AfterEach
    void stop() throws IOException {
        storage.close();
    }

    void sync(Path path) throws IOException {
        if (failing) {
            throw new IOException("planted");
        }
        DirectorySync.FSYNC.sync(path);
        synced.add(path);
    }

    void vote(long term, String votedFor) throws IOException {
        storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(votedFor)));
    }

    Path current() {
        return directory.resolve("group/current");
    }
}
