package io.quorate.tests.simulation.paxos;

import static io.quorate.tests.simulation.paxos.PaxosCluster.ELECTION_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.tests.simulation.SeedRuns;
import io.quorate.tests.simulation.Simulator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Faults under which a group must stay available while they last, which the random runs do not demand. Each scenario runs with many
 * seeds, plain and coded, under all rules. The three partial partitions are those of the OmniPaxos paper.
 */
class PaxosScenariosTest {
    private static final int SEEDS = 20;
    private static final int STALL_MILLIS = 5 * ELECTION_MILLIS;
    private static final int FAILOVER_MILLIS = 10 * ELECTION_MILLIS;

    private String testName;
    private Simulator simulator;
    private PaxosCluster cluster;
    private PaxosNode leader;
    private List<PaxosNode> followers;

    @BeforeEach
    void noteName(TestInfo test) {
        testName = getClass().getSimpleName() + "#"
                + test.getTestMethod().orElseThrow().getName();
    }

    @Test
    void quorumLossElectsTheHubAlthoughItStillHearsTheOldLeader() {
        scenario(5, () -> {
            PaxosNode hub = followers.get(0);
            connectOnlyThrough(hub);
            awaitLeaderAmong(List.of(hub));
            assertSteadyService();
        });
    }

    @Test
    void aConstrainedElectionIsWonByTheOnlyConnectedNodeAlthoughItsLogIsStale() {
        scenario(5, () -> {
            PaxosNode hub = followers.get(0);
            cluster.network().isolate(hub.host());
            assertSteadyService();
            if (simulator.chance(0.5)) {
                cluster.replicas().forEach(replica -> replica.application().checkpoint(0));
            }
            assertThat(hub.image().lastSlot()).isLessThan(cluster.log().last() - 10);
            cluster.network().mendAll();
            connectOnlyThrough(hub);
            cluster.network().isolate(leader.host());
            awaitLeaderAmong(List.of(hub));
            assertSteadyService();
        });
    }

    @Test
    void theEndsOfAChainDoNotDeposeEachOther() {
        scenario(3, () -> {
            long elections = elections();
            connectOnlyThrough(followers.get(0));
            assertSteadyService();
            assertThat(elections()).isEqualTo(elections);
        });
    }

    @Test
    void aNodeThatReturnsFromAPartitionDisturbsNoLeader() {
        returningNode(
                node -> cluster.network().isolate(node.host()),
                node -> cluster.network().mendAll());
    }

    @Test
    void aNodeThatReturnsFromACrashDisturbsNoLeader() {
        returningNode(node -> node.crash(simulator.chance(0.5)), PaxosNode::start);
    }

    @Test
    void aNodeThatReturnsFromAPauseDisturbsNoLeader() {
        returningNode(node -> node.process().pause(), node -> node.process().resume());
    }

    @Test
    void aNodeThatCouldSendButNotReceiveDisturbsNoLeader() {
        returningNode(
                node -> cluster.nodes().forEach(other -> cluster.network().cutOneWay(other.host(), node.host())),
                node -> cluster.network().mendAll());
    }

    private void returningNode(Consumer<PaxosNode> leave, Consumer<PaxosNode> comeBack) {
        scenario(3, () -> {
            Ballot ballot = leader.image().state().promised();
            leave.accept(followers.get(0));
            assertSteadyService();
            comeBack.accept(followers.get(0));
            assertSteadyService();
            assertThat(cluster.nodes())
                    .allMatch(node -> node.image().state().promised().equals(ballot));
        });
    }

    @Test
    void anIdleGroupNeitherSendsNorWrites() {
        scenario(5, () -> {
            List<Action> actions = new ArrayList<>();
            cluster.onAction((node, action) -> actions.add(action));
            simulator.runFor(30 * ELECTION_MILLIS);
            assertThat(actions).isEmpty();
        });
    }

    @Test
    void anIdleGroupReplacesALeaderWhoseDiskHangsAtTheNextWrite() {
        scenario(3, () -> {
            leader.disk().setHung(true);
            simulator.runFor(20 * ELECTION_MILLIS);
            cluster.write(leader.shell().orElseThrow());
            simulator.runFor(STALL_MILLIS);
            awaitLeaderAmong(followers);
            assertSteadyService();
            leader.disk().setHung(false);
        });
    }

    @Test
    void anIdleGroupElectsALeaderAfterTwoSuccessiveCutsWithoutARequest() {
        scenario(3, () -> {
            for (PaxosNode follower : followers) {
                simulator.runFor(simulator.between(1, 30) * ELECTION_MILLIS);
                cluster.network().cut(leader.host(), follower.host());
            }
            awaitLeaderAmong(followers);
            assertSteadyService();
        });
    }

    @Test
    void anIdleGroupReplacesALeaderWhoseReplicaWasClosedOnALiveNode() {
        scenario(3, () -> {
            leader.disk().setFull(true);
            leader.close();
            awaitLeaderAmong(followers);
            assertSteadyService();
            leader.disk().setFull(false);
        });
    }

    @Test
    void aMinorityAloneAnswersNothingAndStepsDown() {
        scenario(5, () -> {
            followers.subList(1, 4).forEach(node -> node.crash(false));
            long answers = simulator.countOf(Milestone.WRITE) + simulator.countOf(Milestone.READ);
            cluster.write(leader.shell().orElseThrow());
            cluster.read(leader.shell().orElseThrow());
            simulator.runFor(FAILOVER_MILLIS);
            assertThat(simulator.countOf(Milestone.WRITE) + simulator.countOf(Milestone.READ))
                    .isEqualTo(answers);
            assertThat(cluster.anyLeader()).isEmpty();
            followers.forEach(PaxosNode::start);
        });
    }

    /** Begins each seed with an idle group that has served requests, and ends it by mending the network and settling. */
    private void scenario(int voters, Runnable steps) {
        new SeedRuns(testName, run -> {
                    simulator = run;
                    int dataShares = run.oneOf(0, 2, voters / 2 + 1);
                    PaxosSettings settings = new PaxosSettings(
                            ELECTION_MILLIS, ELECTION_MILLIS, STALL_MILLIS, 16, 4_000, 1_000, dataShares, 1, 0);
                    cluster = new PaxosCluster(run, new PaxosCluster.Layout(voters, 0, false, 2, () -> settings));
                    cluster.settle();
                    leader = cluster.anyLeader().orElseThrow().node();
                    followers = new ArrayList<>(cluster.nodes());
                    followers.remove(leader);
                    followers.add(0, followers.remove(run.between(0, voters - 2)));
                    steps.run();
                    cluster.network().mendAll();
                    cluster.settle();
                })
                .run(SEEDS);
    }

    private void connectOnlyThrough(PaxosNode hub) {
        for (PaxosNode from : cluster.nodes()) {
            for (PaxosNode to : cluster.nodes()) {
                if (from != hub && to != hub) {
                    cluster.network().cutOneWay(from.host(), to.host());
                }
            }
        }
    }

    /** Sends no request, so the group must notice the fault by itself. */
    private void awaitLeaderAmong(List<PaxosNode> candidates) {
        cluster.await(
                "the only leader to be among " + candidates,
                FAILOVER_MILLIS,
                () -> {
                    List<ReplicaShell> leaders = cluster.leaders();
                    return leaders.size() == 1
                            && candidates.contains(leaders.get(0).node());
                },
                () -> {});
    }

    /** For about twenty election timeouts, requests are served and there is no election. */
    private void assertSteadyService() {
        long elections = elections();
        for (int round = 0; round < 20; round++) {
            cluster.awaitService(3 * ELECTION_MILLIS);
            simulator.runFor(simulator.between(0, ELECTION_MILLIS));
        }
        assertThat(elections()).as("elections").isEqualTo(elections);
    }

    private long elections() {
        return simulator.countOf(Milestone.ELECTION);
    }
}
