package io.quorate.gossip.membership;

import static io.quorate.gossip.membership.SwimWireTest.CLUSTER;
import static io.quorate.gossip.membership.SwimWireTest.KEY;
import static io.quorate.gossip.membership.SwimWireTest.peer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.gossip.swim.SwimMessage;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipListener;
import io.quorate.wal.membership.MembershipService;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members without a node, on loopback. */
class UdpMembershipTest {
    private static final SwimSettings FAST = new SwimSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(50),
            3,
            Duration.ofMillis(20),
            100,
            Duration.ofSeconds(1),
            Duration.ofHours(1),
            true);

    private final List<MembershipService> started = new ArrayList<>();

    private static class Heard implements MembershipListener {
        final Map<PeerId, MemberState> states = new ConcurrentHashMap<>();
        volatile PeerId coordinator;

        @Override
        public void memberChanged(MemberStatus status) {
            states.put(status.member().id(), status.member().state());
        }

        @Override
        public void coordinatorChanged(PeerId next) {
            coordinator = next;
        }
    }

    @AfterEach
    void stop() {
        started.forEach(MembershipService::close);
    }

    private MembershipService start(ClusterId cluster, int number, MembershipService... seeds) throws IOException {
        int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            port = free.getLocalPort();
        }
        MembershipService member = UdpMembership.start(cluster, peer(number), "127.0.0.1:" + port, KEY, FAST);
        started.add(member);
        member.setSeeds(List.of(seeds).stream().map(UdpMembershipTest::address).toList());
        return member;
    }

    private static String address(MembershipService member) {
        return member.view().find(member.view().self()).orElseThrow().member().address();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    @Test
    void listenersHearOfAJoinALeaveAndAReturnAtAnotherAddress() throws IOException {
        MembershipService second = start(CLUSTER, 2);
        Heard heard = new Heard();
        second.addListener(heard);
        until(() -> peer(2).equals(heard.coordinator));

        MembershipService first = start(CLUSTER, 1, second);
        until(() -> peer(1).equals(heard.coordinator) && first.view().members().size() == 2);
        first.close();
        until(() -> heard.states.get(peer(1)) == MemberState.LEFT && peer(2).equals(heard.coordinator));

        MembershipService moved = start(CLUSTER, 1, second);
        until(() -> heard.states.get(peer(1)) == MemberState.ALIVE);
        assertThat(second.view().find(peer(1)).orElseThrow().member().address()).isEqualTo(address(moved));
    }

    @Test
    void aStuckAndFailingListenerHoldsUpNothingAndEndsWithTheCurrentState() throws IOException {
        MembershipService first = start(CLUSTER, 1);
        CompletableFuture<Void> release = new CompletableFuture<>();
        Heard stuck = new Heard() {
            @Override
            public void memberChanged(MemberStatus status) {
                release.join();
                super.memberChanged(status);
                throw new IllegalStateException("a bug in the listener");
            }
        };
        Heard other = new Heard();
        first.addListener(stuck);
        first.addListener(other);
        MembershipService second = start(CLUSTER, 2, first);
        until(() -> second.view().members().size() == 2);
        second.close();
        until(() -> other.states.get(peer(2)) == MemberState.LEFT);

        release.complete(null);
        until(() -> stuck.states.get(peer(2)) == MemberState.LEFT);
    }

    @Test
    void twoClustersDoNotMergeThroughAReusedAddress() throws IOException {
        MembershipService ours = start(CLUSTER, 1);
        MembershipService theirs = start(new ClusterId(new UUID(2, 2)), 2, ours);
        until(() -> ours.view().count(MembershipCounter.FOREIGN) > 0);
        assertThat(ours.view().members()).hasSize(1);
        assertThat(theirs.view().unanswered()).containsExactly(address(ours));
    }

    @Test
    void aFloodIsDroppedAndCountedAndTheMemberGoesOn() {
        SwimShell shell = new SwimShell(
                peer(2),
                "h:2",
                FAST,
                new MessageSeal(CLUSTER, Optional.empty()),
                new SwimShell.Link() {
                    @Override
                    public boolean send(String address, Bytes message) {
                        return false;
                    }

                    @Override
                    public int messageBytes() {
                        return 1400;
                    }
                },
                new ThreadOwner());
        started.add(shell);
        shell.deliver(Bytes.wrap(new byte[MessageSeal.MAX_BYTES + 1]));
        for (int i = 0; i < 2_000; i++) {
            shell.deliver(Bytes.utf8("noise"));
        }
        shell.start();
        until(() -> shell.view().count(MembershipCounter.GARBLED) == 1 + 1_024);
        assertThat(shell.view().count(MembershipCounter.OVERFLOW)).isEqualTo(2_000 - 1_024);

        Bytes ping = SwimCodec.encode(SwimWireTest.message(SwimMessage.Kind.PING, 0), 1400)
                .get(0);
        shell.deliver(new MessageSeal(CLUSTER, Optional.empty()).seal(ping));
        until(() -> shell.view().find(peer(1)).isPresent());
    }

    @Test
    void badArgumentsAreNamed() throws IOException {
        MembershipService first = start(CLUSTER, 1);
        assertThatThrownBy(() -> UdpMembership.start(CLUSTER, peer(2), address(first), KEY, FAST))
                .hasMessageContaining("cannot listen at " + address(first));
        assertThatThrownBy(() -> first.setSeeds(List.of("no-port"))).hasMessageContaining("'no-port' is not host:port");
        Duration second = Duration.ofSeconds(1);
        assertThatThrownBy(() -> new SwimSettings(second, second, 3, second, 4, second, second, true))
                .hasMessage("probeTimeout in ms is 1000, but must be 1 to 999");
    }
}
