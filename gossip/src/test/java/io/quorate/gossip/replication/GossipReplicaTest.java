package io.quorate.gossip.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GossipReplicaTest {
    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final Origin B = new Origin(PeerId.parse("b.0000000000000002"), 0);
    private static final ReplicaSet BOTH = new ReplicaSet(0, List.of(A, B));

    private final GossipReplica replica = new GossipReplica(
            A,
            BOTH,
            LogState.EMPTY.with(new StoredItem.Marker(BOTH, true, VersionVector.EMPTY)),
            VersionVector.EMPTY,
            new ReplicationSettings(100, 1_000, 3_000, 4_000, 1_000, 2_000, 2),
            new ShardMark(0));

    private static WriteBatch batch(Origin origin, long sequence) {
        return new WriteBatch(origin, sequence, VersionVector.EMPTY, List.of(Bytes.utf8("write")));
    }

    private List<Action> sync() {
        replica.takeActions();
        replica.persisted();
        return replica.takeActions();
    }

    @BeforeEach
    void hearThePeer() {
        VersionVector none = VersionVector.EMPTY;
        replica.receive(B, List.of(new Message.Status(0, true, none, none, none, none, VersionVector.EMPTY)));
        replica.beginWriting(() -> 0);
    }

    @Test
    void batchesThatArriveDuringASyncShareTheNextOne() {
        replica.propose(batch(A, 1));
        assertThat(replica.takeActions()).containsExactly(new Action.Persist(List.of(batch(A, 1))));
        replica.propose(batch(A, 2));
        replica.receive(B, List.of(new Message.Push(List.of(batch(B, 2), batch(B, 1), batch(B, 1)))));
        assertThat(replica.takeActions()).isEmpty();
        replica.persisted();
        assertThat(replica.takeActions())
                .containsExactly(
                        new Action.Persist(List.of(batch(A, 2), batch(B, 1), batch(B, 2))),
                        new Action.Send(B, List.of(new Message.Push(List.of(batch(A, 1))))),
                        new Action.Deliver(List.of(batch(A, 1))));
    }

    @Test
    void aPeersBatchThatIsHeldBackDoesNotMakeAppliedWritesCountAsPending() {
        replica.receive(B, List.of(new Message.Push(List.of(batch(B, 1)))));
        for (int sequence = 1; sequence <= 20; sequence++) {
            replica.propose(batch(A, sequence));
            sync();
            replica.applied(VersionVector.of(new Dot(A, sequence)));
        }
        assertThat(replica.refusal()).isEmpty();
    }

    @Test
    void aSmallShareOfTheHeapAllowsOneRangeAtATimeWhateverTheReplicaWrites() {
        VersionVector none = VersionVector.EMPTY;
        VersionVector ahead = VersionVector.of(new Dot(B, 9));
        replica.receive(B, List.of(new Message.Status(0, true, none, ahead, ahead, ahead, VersionVector.EMPTY)));
        replica.tick(0);
        replica.tick(100);
        assertThat(pulls(replica.takeActions())).isTrue();
        replica.receive(B, List.of(new Message.Range(1, new LogRange(List.of(batch(B, 1)), true))));
        assertThat(pulls(replica.takeActions())).as("with room, it asks ahead").isTrue();
        replica.persisted();

        replica.limitCatchUp(100);
        replica.receive(B, List.of(new Message.Range(2, new LogRange(List.of(batch(B, 2)), true))));
        assertThat(pulls(replica.takeActions())).isFalse();
        replica.persisted();
        replica.propose(batch(A, 1));
        replica.applied(VersionVector.of(new Dot(B, 2)));
        assertThat(pulls(replica.takeActions())).isTrue();

        replica.receive(B, List.of(new Message.Pull(7, none)));
        assertThat(replica.takeActions()).contains(new Action.ReadRange(B, 7, none, 100));
    }

    private static boolean pulls(List<Action> actions) {
        return actions.stream()
                .anyMatch(action ->
                        action instanceof Action.Send send && send.messages().get(0) instanceof Message.Pull);
    }

    @Test
    void pushesStopAtTheWindowAndWritesAtTheLimit() {
        for (int sequence = 1; replica.refusal().isEmpty(); sequence++) {
            replica.propose(batch(A, sequence));
        }
        assertThat(replica.refusal()).contains(WriteRefusal.OVERLOADED);
        assertThat(replica.lastProposed()).isEqualTo(7);
        assertThat(sync())
                .contains(new Action.Send(
                        B, List.of(new Message.Push(List.of(batch(A, 1), batch(A, 2), batch(A, 3), batch(A, 4))))));
    }

    @Test
    void aBatchThatWasPreparedBeforeAReportedStateIsRefused() {
        replica.receive(B, List.of(new Message.Push(List.of(batch(B, 1)))));
        sync();
        replica.applied(VersionVector.of(new Dot(B, 1)));
        assertThatThrownBy(() -> replica.propose(batch(A, 1))).hasMessageContaining("was reported as applied");
    }

    @Test
    void anImpossibleQuorumAndASecondReplicaOnANodeAreNamed() {
        assertThatThrownBy(() -> BOTH.required(WriteConcern.quorum(3)))
                .hasMessageContaining("the shard has 2 replicas");
        assertThatThrownBy(() -> BOTH.with(PeerId.parse("a.0000000000000009")))
                .hasMessageContaining("node a cannot hold two replicas");
    }
}
