package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.archive.RemoteStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RestoreScopeTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId B = new ShardId("b");
    private static final ClusterId CLUSTER = new ClusterId(new UUID(0, 1));
    private static final BackupManifest MANIFEST = new BackupManifest(
            new UUID(1, 2),
            CLUSTER,
            0,
            List.of(standby(A), standby(B)),
            Map.of(),
            Map.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty(),
            List.of());

    private static SavedShard standby(ShardId name) {
        List<Peer> peers = List.of(new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER));
        ShardDescriptor shard = new ShardDescriptor(CLUSTER, name, Generation.FIRST, "kv", peers);
        return new SavedShard(shard, true, Optional.empty(), List.of(), Optional.empty(), List.of());
    }

    private static RestoreScope scope(RestoreOptions options, Optional<Bytes> key) {
        return new RestoreScope(
                MANIFEST, options, new BackupFolder(new DirectoryArchiveStore(Path.of("/b")), "", key), 3);
    }

    private static RestoreScope copy(ShardId shard, String name) {
        return scope(
                new RestoreOptions(List.of(shard), true, true, false, Optional.of(new ShardId(name))),
                Optional.empty());
    }

    @Test
    void aCopyUnderAnotherNameIsIndependentAndTakesWrites() {
        assertThat(copy(A, "x").isCopy()).isTrue();
        assertThat(copy(A, "x").shards()).singleElement().satisfies(shard -> {
            assertThat(shard.name().value()).isEqualTo("x");
            assertThat(shard.standby()).isFalse();
        });
    }

    @Test
    void copiesOfTwoShardsDoNotShareAMark() {
        assertThat(List.of(copy(A, "x").markId(), copy(B, "x").markId(), MANIFEST.id()))
                .doesNotHaveDuplicates();
    }

    @Test
    void anotherNameNeedsOneShardAndMustBeNewToTheBackup() {
        assertThatThrownBy(() -> copy(A, "b").shards()).hasMessageContaining("choose another name");
        assertThatThrownBy(() -> new RestoreOptions(List.of(), true, true, false, Optional.of(A)))
                .hasMessageContaining("exactly one");
    }

    /** A server that is never called. */
    private record Remote(boolean hasEndpoint, Optional<String> region) implements RemoteStore {
        @Override
        public boolean putIfAbsent(String name, Bytes content) {
            throw new AssertionError(name);
        }

        @Override
        public Bytes get(String name) {
            throw new AssertionError(name);
        }

        @Override
        public List<String> list(String prefix) {
            throw new AssertionError(prefix);
        }

        @Override
        public void delete(String name) {
            throw new AssertionError(name);
        }

        List<String> command() {
            return new RestoreScope(MANIFEST, RestoreOptions.ALL, new BackupFolder(this, "", Optional.empty()), 3)
                    .command();
        }
    }

    @Test
    void theCommandNamesTheServerAndTheRegionIfTheRestoreDid() {
        assertThat(new Remote(true, Optional.of("eu-west-1")).command())
                .endsWith("--number", "3", "--s3-endpoint", "{endpoint}", "--s3-region", "eu-west-1");
        assertThat(new Remote(false, Optional.empty()).command()).endsWith("--number", "3");
    }

    @Test
    void theCommandRepeatsEveryOptionButNotTheKey() {
        RestoreOptions some = new RestoreOptions(List.of(B, A), false, true, true);

        assertThat(String.join(
                        " ",
                        scope(some, Optional.of(Bytes.utf8("0123456789abcdef"))).command()))
                .isEqualTo("backup restore /b --number 3 --only a,b --without-files --independent --key {key}");
        assertThat(String.join(" ", copy(A, "x").command())).isEqualTo("backup restore /b --number 3 --only a --as x");
    }
}
