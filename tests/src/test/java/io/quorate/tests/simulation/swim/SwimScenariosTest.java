package io.quorate.tests.simulation.swim;

import static io.quorate.wal.membership.MemberState.ALIVE;
import static io.quorate.wal.membership.MemberState.DEAD;
import static io.quorate.wal.membership.MemberState.LEFT;
import static io.quorate.wal.membership.MemberState.SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gossip.swim.Rumor;
import io.quorate.gossip.swim.SwimCore;
import io.quorate.gossip.swim.SwimMessage;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MembershipCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Situations that trouble the users of gossip protocols. */
class SwimScenariosTest {
    private SwimCluster cluster;
    private SwimHost[] hosts;

    private void form(int members, long seed) {
        form(members, seed, SwimSettings.lan());
    }

    private void form(int members, long seed, SwimSettings settings) {
        cluster = SwimCluster.formed(new Simulator(seed), members, 1, settings);
        hosts = cluster.hosts;
        cluster.run(3);
    }

    /** Returns the members that enter a state from now on, in any view. */
    private Set<PeerId> watch(MemberState state) {
        Set<PeerId> seen = new HashSet<>();
        cluster.observer = cluster.observer.andThen((host, status) -> {
            if (status.member().state() == state) {
                seen.add(status.member().id());
            }
        });
        return seen;
    }

    private boolean allSee(SwimHost subject, MemberState state) {
        return cluster.running().stream().allMatch(host -> host == subject || host.sees(subject, state));
    }

    @Test
    void oneBrokenLinkMakesNoSuspect() {
        form(5, 1);
        Set<PeerId> suspects = watch(SUSPECT);
        cluster.network.cut(0, 1);
        cluster.run(100);
        assertThat(suspects).isEmpty();
    }

    @Test
    void aSlowMemberIsNamedAsTheAccuserAndKillsNoHealthyOne() {
        form(5, 1);
        Set<PeerId> dead = watch(DEAD);
        hosts[4].blockedUntil = cluster.simulator.now() + 4_000;
        cluster.run(4);
        assertThat(hosts[4].core.view().localHealth()).isPositive();
        cluster.run(30);

        assertThat(dead).isEmpty();
        assertThat(hosts[0].core.view().members().subList(0, 4).stream().flatMap(status -> status.refuted().stream()))
                .containsOnly(hosts[4].id);
        assertThat(hosts[4].core.view().localHealth()).isZero();
    }

    @Test
    void aPausedMemberAccusesNoOther() {
        form(5, 1);
        hosts[4].process.pause();
        cluster.run(60);
        Set<PeerId> suspects = watch(SUSPECT);
        hosts[4].process.resume();
        assertThat(cluster.within(5, cluster::agrees)).isTrue();
        assertThat(suspects).isEmpty();
    }

    @Test
    void aDeadMemberNamesItsAccusersAndCanBeEvicted() {
        form(3, 1);
        hosts[0].step(core -> core.evict(hosts[2].id));
        assertThat(allSee(hosts[2], ALIVE)).isTrue();
        hosts[2].process.crash();
        assertThat(cluster.within(10, () -> allSee(hosts[2], DEAD))).isTrue();
        assertThat(hosts[0].statusOf(hosts[2]).orElseThrow().suspectedBy())
                .containsExactlyInAnyOrder(hosts[0].id, hosts[1].id);

        hosts[0].step(core -> core.evict(hosts[2].id));
        assertThat(cluster.within(2, () -> allSee(hosts[2], LEFT))).isTrue();
    }

    @Test
    void aBrokenConnectionIsProbedAtOnce() {
        form(64, 1);
        hosts[9].process.crash();
        hosts[0].step(core -> core.connectionBroke(hosts[9].address));
        cluster.simulator.runFor(1_100);
        assertThat(hosts[0].statusOf(hosts[9]).orElseThrow().suspectedBy()).contains(hosts[0].id);
    }

    @Test
    void aMemberThatLeavesIsNeverSuspectedAndHandsOnTheCoordinator() {
        form(9, 1);
        Set<PeerId> suspects = watch(SUSPECT);
        assertThat(hosts[0].core.view().coordinates()).isTrue();
        hosts[0].step(SwimCore::leave);
        hosts[0].process.crash();
        cluster.run(20);
        assertThat(suspects).isEmpty();
        assertThat(allSee(hosts[0], LEFT)).isTrue();
        assertThat(cluster.running())
                .allMatch(host -> host.core.view().coordinator().orElseThrow().equals(hosts[1].id));
    }

    @Test
    void eachSideOfAPartitionHasACoordinatorAndHealingKillsNoNeighbour() {
        form(6, 1);
        for (int i = 0; i < 9; i++) {
            cluster.network.cut(i / 3, 3 + i % 3);
        }
        cluster.run(120);
        assertThat(cluster.running())
                .filteredOn(host -> host.core.view().coordinates())
                .containsExactly(hosts[0], hosts[3]);

        Set<PeerId> dead = watch(DEAD);
        cluster.network.mendAll();
        assertThat(cluster.within(10, cluster::agrees)).isTrue();
        assertThat(dead).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 30})
    void aMemberReturnsAtAnotherAddress(int periodsAway) {
        form(5, periodsAway);
        hosts[2].process.crash();
        cluster.run(periodsAway);
        cluster.start(5, hosts[2].id, 0);
        assertThat(cluster.within(4, cluster::agrees)).isTrue();
    }

    @Test
    void aMemberAtAReusedAddressDoesNotAnswerForTheOldOne() {
        form(5, 1);
        SwimHost old = hosts[2];
        old.process.crash();
        Set<PeerId> suspects = watch(SUSPECT);
        cluster.start(2, SwimCluster.peer(7, 1), 0);
        cluster.run(60);
        assertThat(cluster.agrees()).isTrue();
        assertThat(suspects).containsExactly(old.id);
    }

    @Test
    void aMemberThatAdvertisesAnothersAddressMakesNoBystanderFlap() {
        form(5, 1);
        Set<PeerId> suspects = watch(SUSPECT);
        SwimHost impostor = cluster.start(5, SwimCluster.peer(5, 1), hosts[2].address, 0);
        cluster.run(120);
        assertThat(suspects).containsExactly(impostor.id);
        assertThat(hosts[2].core.view().count(MembershipCounter.MISADDRESSED)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aSecondProcessWithOneIdYieldsUntilTheFirstHasGone(int seed) {
        form(5, 1);
        Set<PeerId> suspects = watch(SUSPECT);
        SwimHost copy = cluster.start(5, hosts[2].id, seed);
        cluster.run(120);
        assertThat(copy.core.view().duplicateOf()).contains(hosts[2].address);
        assertThat(hosts[0].statusOf(copy).orElseThrow().member().address()).isEqualTo(hosts[2].address);
        assertThat(hosts[0].statusOf(copy).orElseThrow().member().incarnation()).isEqualTo(1);
        assertThat(suspects).isEmpty();

        hosts[2].process.crash();
        assertThat(cluster.within(10, cluster::agrees)).isTrue();
    }

    @Test
    void aBurstOfNewsIsPassedOnWhole() {
        form(3, 1, withExchangesEvery(Duration.ofDays(1), Duration.ofDays(1)));
        List<Rumor> burst = IntStream.range(10, 1_010)
                .mapToObj(i -> Rumor.of(new Member(SwimCluster.peer(i, 1), SwimCluster.address(3), 0, LEFT)))
                .toList();
        Map<PeerId, Integer> sends = new HashMap<>();
        cluster.wiretap = (host, send) -> send.message().rumors().stream()
                .filter(rumor -> host == hosts[0])
                .forEach(rumor -> sends.merge(rumor.member().id(), 1, Integer::sum));
        Member sender = hosts[0].statusOf(hosts[1]).orElseThrow().member();
        hosts[0].step(core -> core.receive(
                new SwimMessage(SwimMessage.Kind.GOSSIP, sender, Optional.empty(), 0, Optional.empty(), burst)));
        cluster.run(20);
        assertThat(burst).allMatch(rumor -> sends.get(rumor.member().id()) == 4);
    }

    @Test
    void theOnlyPossibleRelayIsAlwaysFound() {
        form(3, 1);
        Set<PeerId> suspects = watch(SUSPECT);
        cluster.network.cut(0, 1);
        cluster.run(2_000);
        assertThat(suspects).isEmpty();
    }

    @Test
    void theDeadAreForgottenEverywhereThoughMembersKeepRestarting() {
        form(4, 1, withExchangesEvery(Duration.ofSeconds(5), Duration.ofSeconds(60)));
        hosts[3].process.crash();
        for (int restart = 0; restart < 9; restart++) {
            cluster.run(10);
            hosts[restart % 3].process.crash();
            cluster.start(restart % 3, hosts[restart % 3].id, (restart + 1) % 3);
        }
        cluster.run(5);
        assertThat(cluster.running()).allMatch(host -> host.statusOf(hosts[3]).isEmpty());
    }

    @Test
    void aSeedThatNeverAnswersIsNoMemberAndIsAskedTwiceAMinute() {
        form(3, 1);
        hosts[0].core.setSeeds(List.of(SwimCluster.address(1), SwimCluster.address(3)));
        cluster.run(60);
        List<SwimMessage> sent = new ArrayList<>();
        cluster.wiretap = (host, send) -> {
            if (send.address().equals(SwimCluster.address(3))) {
                sent.add(send.message());
            }
        };
        cluster.run(600);
        assertThat(sent).hasSize(20);
        assertThat(cluster.agrees()).isTrue();
        assertThat(hosts[0].core.view().unanswered()).containsExactly(SwimCluster.address(3));
    }

    private static SwimSettings withExchangesEvery(Duration interval, Duration retention) {
        SwimSettings lan = SwimSettings.lan();
        return new SwimSettings(
                lan.period(), lan.probeTimeout(), 3, lan.gossipInterval(), 4, interval, retention, true);
    }

    /** As in a new cluster: three nodes know each other, and only the metadata shard's leader knows the other two. */
    @Test
    void fiveMembersThatJoinTogetherAgreeWithoutWaitingForThePeriodicExchange() {
        List<Integer> slowSeeds = new ArrayList<>();
        for (int seed = 0; seed < Integer.getInteger("quorate.seeds", 300); seed++) {
            cluster = new SwimCluster(new Simulator(seed), 5, SwimSettings.lan());
            int[][] seeds = {{1, 2, 3, 4}, {0, 2}, {0, 1}, {}, {}};
            for (int host = 0; host < seeds.length; host++) {
                cluster.start(host, SwimCluster.peer(host, 1), seeds[host]);
                cluster.simulator.runFor(cluster.simulator.between(0, 700));
            }
            if (!cluster.within(10, cluster::agrees)) {
                slowSeeds.add(seed);
            }
        }

        assertThat(slowSeeds).isEmpty();
    }
}
