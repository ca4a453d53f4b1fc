package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.resource.Slowdown;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerLivenessTest {
    private static final long TIMEOUT = 100;
    private static final PeerId PEER = ScriptedGroup.peer(1, Role.VOTER).id();
    private static final Ping MUTUAL = new Ping(5, true, true);

    private final List<Ping> pings = new ArrayList<>();
    private final List<PeerEvent> events = new ArrayList<>();
    private final PeerLiveness liveness = new PeerLiveness(0, 1, TIMEOUT, new PeerLiveness.Output() {
        @Override
        public void ping(PeerId to, Ping ping) {
            pings.add(ping);
        }

        @Override
        public void changed(PeerId peer, PeerEvent event) {
            events.add(event);
        }
    });

    private void tick(long from, long to) {
        for (long now = from; now <= to; now += 10) {
            liveness.tick(now);
        }
    }

    @Test
    void aPeerIsReachableOnlyWhileItHearsThisNodeToo() {
        liveness.receive(0, PEER, new Ping(5, false, true));
        assertThat(events).isEmpty();
        assertThat(pings).containsExactly(new Ping(1, true, false));

        liveness.receive(1, PEER, MUTUAL);
        assertThat(liveness.reachable()).containsExactly(PEER);
        liveness.receive(2, PEER, new Ping(5, false, true));
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.UNREACHABLE);
    }

    @Test
    void aSilentPeerBecomesUnreachableAtTheTimeout() {
        liveness.receive(0, PEER, MUTUAL);
        tick(0, TIMEOUT - 10);
        assertThat(liveness.reachable()).containsExactly(PEER);

        liveness.tick(TIMEOUT);
        assertThat(events).endsWith(PeerEvent.UNREACHABLE);
    }

    @Test
    void whileBothNodesAreShortOfCpuAPeerMayBeSilentForLongerButNotPermanently() {
        NodeLoad load = new NodeLoad(700, Slowdown.of(3));
        liveness.receive(0, PEER, new Ping(5, true, true, load));
        liveness.setLoad(new NodeLoad(0, Slowdown.of(2)));
        tick(0, 9 * TIMEOUT - 10);
        assertThat(liveness.loads().peers()).containsOnlyKeys(PEER).containsValue(load);

        liveness.tick(9 * TIMEOUT);
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.UNREACHABLE);
        assertThat(liveness.loads().peers()).isEmpty();
    }

    @Test
    void aNodeWithSpareCpuWaitsFourTimeoutsForTheSlowestPeer() {
        liveness.receive(0, PEER, new Ping(5, true, true, new NodeLoad(60_000, Slowdown.MAX)));
        tick(0, 4 * TIMEOUT - 10);
        assertThat(liveness.reachable()).containsExactly(PEER);

        liveness.tick(4 * TIMEOUT);
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.UNREACHABLE);
    }

    private void hearStarvedPeer(long from, long to) {
        for (long now = from; now <= to; now += 10) {
            liveness.receive(now, PEER, new Ping(5, true, true, new NodeLoad(0, Slowdown.MAX)));
            liveness.tick(now);
        }
    }

    @Test
    void aStarvedPeerIsReportedOnlyByANodeWithSpareCpuAndStaysReachable() {
        hearStarvedPeer(0, 4_000);
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.STARVED);

        liveness.setLoad(new NodeLoad(0, Slowdown.of(2)));
        hearStarvedPeer(4_010, 30_000);
        liveness.setLoad(new NodeLoad(150, Slowdown.NONE));
        hearStarvedPeer(30_010, 60_000);
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.STARVED);
    }

    @Test
    void aNodeThatHasRecoveredNoLongerSaysThatItIsStarved() {
        liveness.setLoad(new NodeLoad(0, Slowdown.MAX));
        liveness.watch(PEER);
        liveness.setLoad(NodeLoad.NONE);
        liveness.tick(0);

        assertThat(pings).extracting(ping -> ping.load().slowdown()).containsExactly(Slowdown.MAX, Slowdown.of(5));
        assertThat(liveness.loads().own().slowdown()).isEqualTo(Slowdown.MAX);
    }

    @Test
    void theStreamToASlowPeerCountsAsBrokenOnlyIfTheNextAttemptFailsSoon() {
        liveness.receive(0, PEER, new Ping(5, true, true, new NodeLoad(0, Slowdown.of(30))));
        pings.clear();
        liveness.streamBroke(PEER);
        assertThat(pings).hasSize(1);
        tick(0, TIMEOUT);
        liveness.streamBroke(PEER);
        assertThat(events).containsExactly(PeerEvent.REACHABLE);

        liveness.streamBroke(PEER);
        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.UNREACHABLE);
    }

    @Test
    void aSlowdownIsReportedForTenTimeoutsAfterItsEnd() {
        liveness.setLoad(new NodeLoad(700, Slowdown.of(4)));
        tick(0, 10 * TIMEOUT - 10);
        liveness.setLoad(NodeLoad.NONE);
        assertThat(liveness.loads().own()).isEqualTo(new NodeLoad(0, Slowdown.of(4)));

        liveness.tick(10 * TIMEOUT);
        liveness.setLoad(NodeLoad.NONE);
        assertThat(liveness.loads()).isEqualTo(Loads.NONE);
    }

    @Test
    void aPauseOfThisNodeIsNotTakenForThePeersSilence() {
        liveness.receive(0, PEER, MUTUAL);
        liveness.tick(10 * TIMEOUT);

        assertThat(events).containsExactly(PeerEvent.REACHABLE);
    }

    @Test
    void aBrokenStreamAndANewStartNumberAreReportedAtOnce() {
        liveness.receive(0, PEER, MUTUAL);
        liveness.receive(1, PEER, new Ping(6, true, true));
        liveness.streamBroke(PEER);

        assertThat(events).containsExactly(PeerEvent.REACHABLE, PeerEvent.RESTARTED, PeerEvent.UNREACHABLE);
    }

    @Test
    void aPeerWithAShorterTimeoutGetsAnswersThatAskForNoAnswer() {
        liveness.watch(PEER);
        liveness.receive(0, PEER, MUTUAL);
        liveness.receive(2, PEER, MUTUAL);
        pings.clear();
        liveness.receive(4, PEER, MUTUAL);
        liveness.receive(6, PEER, MUTUAL);
        liveness.receive(8, PEER, new Ping(5, true, false));

        assertThat(pings).containsExactly(new Ping(1, true, false), new Ping(1, true, false));
    }

    @Test
    void closingAGroupChangesTheStartNumber() {
        liveness.watch(PEER);
        liveness.groupClosed();
        liveness.tick(0);

        assertThat(pings).extracting(Ping::start).containsExactly(1L, 2L);
    }

    @Test
    void pingsEndWhenNeitherSideWatches() {
        liveness.watch(PEER);
        liveness.receive(0, PEER, new Ping(5, true, false));
        liveness.unwatch(PEER);
        pings.clear();
        tick(0, 3 * TIMEOUT);

        assertThat(pings).isEmpty();
    }
}
