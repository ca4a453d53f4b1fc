package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.CombinableLog.Reach;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCombinationTest {
    private static final PeerId A = PeerId.parse("a.0000000000000001");
    private static final PeerId B = PeerId.parse("b.0000000000000002");
    private static final ShardDescriptor SHARD = new ShardDescriptor(
            ClusterId.parse("00000000-0000-4000-8000-000000000001"),
            new ShardId("carts"),
            Generation.FIRST,
            "kv",
            1,
            false,
            List.of(new Peer(A, "127.0.0.1:1", Role.VOTER), new Peer(B, "127.0.0.1:2", Role.VOTER)),
            Consensus.GOSSIP);
    private static final ReplicaRoster ROSTER = ReplicaRoster.founding(SHARD.peers());
    private static final ReplicaRoster RENEWED = ROSTER.with(SHARD.peers().get(0));

    /** The origins take turns, and each write depends on the one before it. Three of them fill a page. */
    private static final List<WriteBatch> WRITES = IntStream.range(0, 8)
            .mapToObj(number -> new WriteBatch(
                    new Origin(number % 2 == 0 ? A : B, 0),
                    number / 2 + 1,
                    first(number),
                    List.of(Bytes.utf8("write-" + number + "x".repeat(400_000)))))
            .toList();

    @TempDir
    private Path directory;

    private static VersionVector first(int writes) {
        return IntStream.range(0, writes)
                .mapToObj(number -> new Dot(new Origin(number % 2 == 0 ? A : B, 0), number / 2 + 1))
                .reduce(VersionVector.EMPTY, VersionVector::with, VersionVector::join);
    }

    private GroupFiles files(PeerId peer) {
        return TestGroupFiles.in(directory.resolve(peer.node().value()), SHARD.groupId());
    }

    private ReplicaLog open(PeerId peer, long joined) throws IOException {
        LogIdentity identity = new LogIdentity(SHARD.cluster(), SHARD.shard(), SHARD.generation());
        return ReplicaLog.open(
                Directory.onDisk(files(peer).log()), identity, new Origin(peer, joined), ReplicaLog.LIMITS);
    }

    private CombinableLog damaged(PeerId peer, int... writes) throws IOException {
        files(peer).begin(ReplicaFile.of(peer, ROSTER).orElseThrow());
        try (ReplicaLog log = open(peer, 0)) {
            log.append(List.<StoredItem>copyOf(WRITES));
        }
        try (Stream<Path> all = Files.list(files(peer).log())) {
            Path segment = all.filter(file -> file.toString().endsWith(".wal"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            for (int write : writes) {
                bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("write-" + write)] ^= 1;
            }
            Files.write(segment, bytes);
        }
        return new LogCombination(SHARD, files(peer));
    }

    private List<WriteBatch> replayed(VersionVector checkpoint) throws IOException {
        List<WriteBatch> batches = new ArrayList<>();
        try (ReplicaLog log = open(A, 1)) {
            log.replay(checkpoint, batches::add);
        }
        return batches;
    }

    @Test
    void logsThatAreDamagedInDifferentPlacesGiveBackEveryWrite() throws IOException {
        CombinableLog own = damaged(A, 1, 6);
        List<CombinableLog.Other> others = List.of(damaged(B, 0, 5)::answer);

        assertThat(own.preview(Optional.empty(), List.of())).isEqualTo(new Reach(1, 8, false));
        assertThat(own.preview(Optional.empty(), others)).isEqualTo(new Reach(8, 8, false));
        assertThat(own.replace(Optional.empty(), others, A, RENEWED)).isEqualTo(new Reach(8, 8, false));
        assertThat(replayed(VersionVector.EMPTY)).isEqualTo(WRITES);
    }

    @Test
    void itEndsBeforeAWriteThatNoLogHasUnlessTheCheckpointDoes() throws IOException {
        CombinableLog own = damaged(A, 2, 5);
        List<CombinableLog.Other> others = List.of(damaged(B, 2, 5)::answer);
        Encoder checkpoint = new Encoder();
        first(3).writeTo(checkpoint);

        assertThat(own.preview(Optional.empty(), others)).isEqualTo(new Reach(2, 8, false));
        assertThat(own.replace(Optional.of(checkpoint.toBytes()), others, A, RENEWED))
                .isEqualTo(new Reach(5, 8, false));
        assertThat(replayed(first(3))).isEqualTo(WRITES.subList(3, 5));
    }

    @Test
    void anUnreadableLastWriteIsReportedAndItsOriginIsNotContinued() throws IOException {
        CombinableLog own = damaged(A, 7);

        assertThat(own.preview(Optional.empty(), List.of())).isEqualTo(new Reach(7, 7, true));
        assertThatThrownBy(() -> own.replace(Optional.empty(), List.of(), A, ROSTER))
                .hasMessageContaining("have changed");
    }

    @Test
    void itCanBeRepeatedAfterAFailedReadOrACrashBetweenItsRenames() throws IOException {
        CombinableLog own = damaged(A, 1);
        CombinableLog.Other silent = request -> {
            throw new IOException("no answer");
        };
        assertThatThrownBy(() -> own.replace(Optional.empty(), List.of(silent), A, RENEWED))
                .hasMessage("no answer");
        Files.move(files(A).log(), files(A).replacedLog());

        own.replace(Optional.empty(), List.of(damaged(B, 4)::answer), A, RENEWED);

        assertThat(replayed(VersionVector.EMPTY)).isEqualTo(WRITES);
        assertThat(files(A).replacedLog()).doesNotExist();
    }
}
