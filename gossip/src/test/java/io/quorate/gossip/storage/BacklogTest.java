package io.quorate.gossip.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.gossip.replication.ShardMark;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.wire.ReplicationCodec;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The core, the log on a real disk and the codec together, with the default limits. Time is simulated. */
@Tag("integration")
class BacklogTest {
    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final Origin B = new Origin(PeerId.parse("b.0000000000000002"), 0);
    private static final LogIdentity IDENTITY = new LogIdentity(
            ClusterId.parse("00000000-0000-4000-8000-000000000001"), new ShardId("carts"), Generation.FIRST);

    private static final class Replica {
        private final Origin self;
        private final ReplicaLog log;
        private final GossipReplica core;
        private VersionVector applied = VersionVector.EMPTY;
        private long delivered;
        private int longestPacket;

        Replica(Origin self, Path directory) throws IOException {
            this.self = self;
            this.log = ReplicaLog.open(Directory.onDisk(directory), IDENTITY, self, ReplicaLog.LIMITS);
            this.core = new GossipReplica(
                    self,
                    new ReplicaSet(0, List.of(A, B)),
                    log.state(),
                    applied,
                    ReplicationSettings.DEFAULT,
                    new ShardMark(0));
        }

        void run(Optional<Replica> peer) throws IOException {
            for (List<Action> actions = core.takeActions(); !actions.isEmpty(); actions = core.takeActions()) {
                for (Action action : actions) {
                    perform(action, peer);
                }
            }
        }

        private void perform(Action action, Optional<Replica> peer) throws IOException {
            if (action instanceof Action.Persist persist) {
                log.append(persist.items());
                core.persisted();
            } else if (action instanceof Action.ReadRange read) {
                core.rangeRead(read, log.read(read.have(), read.maxBytes()));
            } else if (action instanceof Action.Deliver deliver) {
                for (WriteBatch batch : deliver.batches()) {
                    delivered += batch.writes().size();
                    applied = applied.with(batch.lastDot());
                }
                core.applied(applied);
            } else if (action instanceof Action.Send send && peer.isPresent()) {
                Bytes packet = ReplicationCodec.encode(
                        new ReplicationPacket(IDENTITY.shard(), Generation.FIRST, self, send.to(), send.messages(), 0));
                longestPacket = Math.max(longestPacket, packet.length());
                peer.get().core.receive(self, ReplicationCodec.decode(packet).messages());
            }
        }
    }

    @Test
    void aMillionWritesHealInBoundedRanges(@TempDir Path first, @TempDir Path second) throws IOException {
        Replica a = new Replica(A, first);
        Replica b = new Replica(B, second);
        List<Bytes> writes =
                Stream.generate(() -> Bytes.wrap(new byte[100])).limit(100).toList();
        for (int batch = 1; batch <= 10_000; batch++) {
            a.core.propose(new WriteBatch(A, a.core.lastProposed() + 1, a.applied, writes));
            if (batch % 50 == 0) {
                a.run(Optional.empty());
            }
        }
        for (long now = 0; now < 150; now++) {
            a.core.tick(now * 10);
            b.core.tick(now * 10);
            a.run(Optional.of(b));
            b.run(Optional.of(a));
        }
        a.log.close();
        b.log.close();
        assertThat(b.delivered).isEqualTo(1_000_000);
        assertThat(a.core.acknowledged(WriteConcern.ALL)).isEqualTo(1_000_000);
        assertThat(a.longestPacket).isLessThanOrEqualTo(ReplicationSettings.DEFAULT.rangeBytes());
    }
}
