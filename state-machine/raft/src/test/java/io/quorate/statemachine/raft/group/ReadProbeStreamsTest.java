package io.quorate.statemachine.raft.group;

import static io.quorate.statemachine.raft.group.TestGroup.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.TestStreams.Sent;
import io.quorate.statemachine.shard.peer.PeerCalls;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which voters a round asks, and in which way. */
class ReadProbeStreamsTest {
    private final TestGroup group = new TestGroup("a", "b", "c");
    private final TestPeers peers = new TestPeers();
    private final TestStreams streams = new TestStreams();
    private final ReadProbe probe = new ReadProbe(group, UUID.randomUUID(), peers, streams);

    @BeforeEach
    void cWinsTheFirstRound() {
        streams.openOnly("b", "c");
        CompletableFuture<Long> read = probe.readIndex();
        reply(probed("b", "c").get(1));
        assertThat(read).isCompletedWithValue(group.committedIndex());
    }

    private List<Sent> probed(String... names) {
        List<Sent> sent = streams.takeProbes();
        assertThat(sent).extracting(it -> it.follower().node().value()).containsExactly(names);
        return sent;
    }

    private void reply(Sent request) {
        probe.replied(request.follower(), request.requestId(), 1);
    }

    private void assertCalled(String... names) {
        assertThat(peers.open()).extracting(it -> it.peer().id().node().value()).containsExactlyInAnyOrder(names);
    }

    @Test
    void onlyTheFastestMajorityIsAskedUntilTheNextRace() {
        for (int round = 1; round < ReadProbe.ROUNDS_PER_RACE; round++) {
            probe.readIndex();
            reply(probed("c").get(0));
        }
        probe.readIndex();
        reply(probed("b", "c").get(0));
        probe.readIndex();
        probed("b");
        assertCalled();
    }

    @Test
    void theReplyToAWriteConfirmsOnlyReadsThatArrivedBeforeTheWriteWasSent() {
        Sent earlier = streams.write("b");
        CompletableFuture<Long> read = probe.readIndex();
        Sent later = streams.write("b");
        reply(earlier);
        assertThat(read).isNotDone();
        reply(later);
        assertThat(read).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void aLateRoundAsksTheOtherStreamsAndThenCallsEachVoterOnce() {
        CompletableFuture<Long> read = probe.readIndex();
        probe.tick();
        probed("c");
        probe.tick();
        probed("b");
        assertCalled("c");
        probe.tick();
        probe.tick();
        probed();
        assertCalled("b", "c");
        peers.take().answer().completeExceptionally(new IllegalStateException("down"));
        assertThat(read).isNotDone();
        peers.take().answer().completeExceptionally(new IllegalStateException("down"));
        assertThat(read).isCompletedExceptionally();
        probe.readIndex();
        probed("b", "c");
    }

    @Test
    void aStreamThatTakesNoProbeDelaysNothingAndIsOpenedOnceItsFollowerAnswers() {
        streams.openOnly("b");
        CompletableFuture<Long> read = probe.readIndex();
        assertCalled("c");
        reply(probed("b").get(0));
        assertThat(read).isCompletedWithValue(group.committedIndex());
        assertThat(streams.wanted()).isEmpty();
        peers.take().answer().complete(new PeerCalls.LogState(1, 0, 0));
        assertThat(streams.wanted()).containsExactly(id("c"));
    }

    @Test
    void aStreamThatWasCongestedIsTriedAgain() {
        streams.openOnly();
        CompletableFuture<Long> read = probe.readIndex();
        probed();

        streams.openOnly("b");
        probe.tick();
        probe.tick();
        reply(probed("b").get(0));

        assertThat(read).isCompletedWithValue(group.committedIndex());
        assertCalled("b", "c");
    }

    @Test
    void theFastestMajorityOfAnEarlierConfigurationIsNotEnough() {
        group.become("a", "b", "d");
        streams.openOnly("b", "c", "d");
        CompletableFuture<Long> read = probe.readIndex();
        List<Sent> asked = probed("b", "d");
        reply(streams.write("c"));
        assertThat(read).isNotDone();
        reply(asked.get(1));
        assertThat(read).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void aLeaderThatWasDeposedMeanwhileConfirmsNothing() {
        CompletableFuture<Long> read = probe.readIndex();
        group.follow("b");
        reply(probed("c").get(0));
        assertThat(read).isCompletedExceptionally();
    }
}
