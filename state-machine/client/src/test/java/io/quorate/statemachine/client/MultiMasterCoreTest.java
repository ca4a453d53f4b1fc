package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.AppendConditions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.client.core.Query;
import io.quorate.statemachine.client.core.ReadAnswer;
import io.quorate.statemachine.client.core.ShardAction;
import io.quorate.statemachine.client.core.ShardCore;
import io.quorate.statemachine.client.core.ShardEvent;
import io.quorate.statemachine.client.core.WriterSettings;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The client's core against a shard without a leader. */
class MultiMasterCoreTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final List<Peer> PEERS = List.of(peer(1), peer(2), peer(3));
    private static final UUID LIFE = new UUID(0, 1);
    private static final Committed COMMITTED = new Committed(new Lsn(1), ApplyResult.OK);
    private static final WriterSettings SETTINGS =
            new WriterSettings(60_000, 100, 250 * MILLI, 2 * SECOND, 10 * MILLI, 250 * MILLI);

    private final ShardCore core = new ShardCore(
            "carts",
            PEERS.stream().map(Peer::address).toList(),
            new KnownAddresses(),
            SETTINGS,
            new SplittableRandom(1));
    private long now;

    private static Peer peer(int n) {
        return new Peer(new PeerId(new NodeId("n" + n), new Incarnation(n)), at(n), Role.VOTER);
    }

    private static String at(int n) {
        return "127.0.0.1:900" + n;
    }

    private Append submit() {
        Append append = new Append(EntryKind.USER, Bytes.utf8("add one"), Optional.empty(), now + 600 * SECOND);
        core.step(now, new ShardEvent.Submitted(List.of(append)));
        return append;
    }

    private Append submit(String key) {
        Append append = new Append(
                EntryKind.USER,
                Bytes.utf8("put"),
                Optional.empty(),
                AppendConditions.NONE,
                AppendOrder.of(List.of(Bytes.utf8(key))),
                now + 600 * SECOND);
        core.step(now, new ShardEvent.Submitted(List.of(append)));
        return append;
    }

    private void serves(int... replicas) {
        for (int n : replicas) {
            Location location = new Location(
                    1,
                    Optional.of(peer(n).id()),
                    Optional.of(LIFE),
                    Optional.empty(),
                    0,
                    Lsn.ZERO,
                    PEERS,
                    Ordering.PER_ORIGIN);
            core.step(now, new ShardEvent.Located(at(n), location));
        }
    }

    private List<Append> sentTo(int n) {
        return core.step(now, new ShardEvent.Ready(at(n), 100, 100_000)).stream()
                .filter(ShardAction.Send.class::isInstance)
                .flatMap(action -> ((ShardAction.Send) action).appends().stream())
                .toList();
    }

    private void answer(int n, List<Append> appends, AppendOutcome outcome) {
        core.step(
                now,
                new ShardEvent.AppendsAnswered(
                        at(n), appends, Collections.nCopies(appends.size(), outcome), Optional.empty()));
    }

    private void pass(long nanos) {
        now += nanos;
        core.step(now, new ShardEvent.Tick());
    }

    @Test
    void theFirstSeedIsUsedEvenIfAnotherAnswersSooner() {
        Append append = submit();
        serves(3, 2);
        assertThat(core.leader()).isEmpty();
        serves(1);
        assertThat(sentTo(1)).containsExactly(append);
        assertThat(append.record().writer()).isZero();
        assertThat(append.concern()).isEqualTo(WriteConcern.TWO_IF_REACHABLE);
        assertThat(core.multiMasterLife()).contains(LIFE);
    }

    @Test
    void aSilentSeedIsSkippedAfterTheGracePeriod() {
        submit();
        serves(2);
        pass(SECOND);
        assertThat(core.leader()).contains(at(2));
    }

    @Test
    void anAppendWhoseAnswerIsLostIsIndeterminateAndNeverSentAgain() {
        Append lost = submit();
        serves(1, 2, 3);
        List<Append> sent = sentTo(1);
        Append waiting = submit();
        core.step(now, new ShardEvent.Lost(at(1), "cut", sent, List.of()));
        assertThat(lost.outcome()).isInstanceOf(Indeterminate.class);
        pass(SECOND);
        serves(2);
        assertThat(sentTo(2)).containsExactly(waiting);
    }

    @Test
    void aRefusedWriteIsSentAgainUnlessALaterOneForItsKeyHasTakenEffect() {
        Append overtaken = submit("a");
        Append innocent = submit("b");
        Append later = submit("a");
        serves(1, 2, 3);
        assertThat(sentTo(1)).containsExactly(overtaken, innocent, later);
        answer(1, List.of(overtaken, innocent), new Rejected(RejectReason.QUEUE_FULL, "full"));
        pass(200 * MILLI);
        assertThat(sentTo(1)).as("while the later write is unanswered").isEmpty();
        answer(1, List.of(later), COMMITTED);
        assertThat(sentTo(1)).containsExactly(innocent);
        assertThat(overtaken.outcome()).isInstanceOf(Rejected.class);
    }

    @Test
    void writesForOneKeyThatWereAllRefusedAreSentAgainInTheirOrder() {
        List<Append> writes = List.of(submit("a"), submit("a"));
        serves(1, 2, 3);
        answer(1, sentTo(1), new Rejected(RejectReason.QUEUE_FULL, "full"));
        pass(200 * MILLI);
        assertThat(sentTo(1)).isEqualTo(writes);
    }

    @Test
    void anIndeterminateAnswerIsFinal() {
        Append append = submit();
        serves(1, 2, 3);
        answer(1, sentTo(1), new Indeterminate("the sync failed"));
        assertThat(append.outcome()).isEqualTo(new Indeterminate("the sync failed"));
    }

    @Test
    void anAppendAtASilentReplicaWaitsThereWhileNewOnesMoveOn() {
        Append stuck = submit();
        serves(1, 2, 3);
        List<Append> sent = sentTo(1);
        pass(SECOND);
        pass(SECOND);
        serves(2, 3);
        pass(SECOND);
        Append next = submit();
        assertThat(sentTo(2)).containsExactly(next);
        answer(1, sent, COMMITTED);
        assertThat(stuck.outcome()).isEqualTo(COMMITTED);
    }

    @Test
    void aLateAnswerToAnEarlierSearchDoesNotMoveTheClient() {
        submit();
        serves(1);
        sentTo(1);
        pass(300 * MILLI);

        serves(2);

        assertThat(core.leader()).contains(at(1));
    }

    @Test
    void aRejectedAppendTriesEveryReplicaInTurn() {
        Append append = submit();
        serves(1, 2, 3);
        answer(1, sentTo(1), new Rejected(RejectReason.DISK_FULL, "full"));
        pass(SECOND);
        serves(1, 2, 3);
        answer(2, sentTo(2), new Rejected(RejectReason.UNAVAILABLE, "joining"));
        pass(SECOND);
        serves(1, 2, 3);
        answer(3, sentTo(3), COMMITTED);
        assertThat(append.outcome()).isEqualTo(COMMITTED);
    }

    @Test
    void aReadThatAReplicaCannotServeMovesToTheNext() {
        Query query = new Query(Bytes.utf8("get"), Optional.empty(), ReadPreference.PRIMARY, now + 60 * SECOND);
        core.step(now, new ShardEvent.Asked(List.of(query)));
        serves(1, 2, 3);
        core.step(now, new ShardEvent.Ready(at(1), 100, 100_000));
        ReadAnswer behind = new ReadAnswer.Refused(RejectReason.UNAVAILABLE, "the token is not covered");
        core.step(now, new ShardEvent.QueriesAnswered(at(1), List.of(query), List.of(behind), Optional.empty()));
        pass(SECOND);
        serves(1, 2, 3);
        assertThat(core.step(now, new ShardEvent.Ready(at(2), 100, 100_000)))
                .containsExactly(new ShardAction.Ask(at(2), List.of(query)));
    }

    @Test
    void thereIsNoSessionToKeepAliveOrClose() {
        submit();
        serves(1, 2, 3);
        answer(1, sentTo(1), COMMITTED);
        pass(100 * SECOND);
        assertThat(sentTo(1)).isEmpty();
        assertThat(core.step(now, new ShardEvent.Closed())).isEmpty();
    }
}
