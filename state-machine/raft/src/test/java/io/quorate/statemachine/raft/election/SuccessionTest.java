package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.statemachine.raft.group.TestPeers;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SuccessionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String ADDRESS = "127.0.0.1:1";

    private final NodeExecutors executors = NodeExecutors.create("succession-test");
    private final TestGroup group = new TestGroup("a", "b", "c");
    private final TestPeers peers = new TestPeers();
    private final List<PeerId> campaigns = new CopyOnWriteArrayList<>();
    private final Set<String> gone = ConcurrentHashMap.newKeySet();
    private final Succession succession =
            new Succession(group, UUID.randomUUID(), peers, executors, gone::contains, campaigns::add);

    @AfterEach
    void stop() {
        executors.close();
    }

    /** All questions to c: it is asked until the election timeout is near, and neither this voter nor the leader is. */
    private List<TestPeers.AskedForLeader> asked(int times) {
        return Awaitility.await("questions").atMost(PATIENCE).until(peers::openForLeader, all -> all.size() == times);
    }

    /** What c says of its log, each time that it is asked; this one has 1000 entries. */
    private void sayThatTheOtherHas(long entries) {
        Awaitility.await("question for the log")
                .atMost(PATIENCE)
                .until(() -> !peers.open().isEmpty());
        while (!peers.open().isEmpty()) {
            peers.take().answer().complete(new PeerCalls.LogState(1, entries, 1));
        }
    }

    @Test
    void aVoterWhoAloneHasLostTheLeaderDoesNotCampaign() {
        group.follow("b");
        succession.nodeGone(ADDRESS);
        List<TestPeers.AskedForLeader> all = asked(10);
        assertThat(all).allSatisfy(asked -> {
            assertThat(asked.peer().id()).isEqualTo(TestGroup.id("c"));
            assertThat(asked.term()).isEqualTo(group.term());
        });
        all.forEach(asked -> asked.answer().complete(false));
        assertThat(campaigns).isEmpty();
    }

    @Test
    void onceAMajorityHasLostTheLeaderThereIsOneCampaignAgainstIt() {
        group.follow("b");
        succession.nodeGone(ADDRESS);
        List<TestPeers.AskedForLeader> all = asked(10);
        all.get(0).answer().completeExceptionally(new IllegalStateException("planted"));
        all.get(1).answer().complete(false);
        assertThat(campaigns).isEmpty();
        all.stream().skip(2).forEach(asked -> asked.answer().complete(true));
        sayThatTheOtherHas(1000);
        Awaitility.await("a campaign").atMost(PATIENCE).until(() -> !campaigns.isEmpty());
        assertThat(campaigns).containsExactly(TestGroup.id("b"));
    }

    @Test
    void asLongAsTheLeaderIsGoneOthersAreAskedAgain() {
        group.follow("b");
        gone.add(ADDRESS);
        succession.nodeGone(ADDRESS);
        List<TestPeers.AskedForLeader> all = asked(12);
        all.get(10).answer().complete(true);
        sayThatTheOtherHas(1001);
        assertThat(campaigns).as("the other has more, and would refuse").isEmpty();
        all.get(11).answer().complete(true);
        sayThatTheOtherHas(999);
        Awaitility.await("a campaign").atMost(PATIENCE).until(() -> !campaigns.isEmpty());
    }

    @Test
    void aVoterThatHasForgottenItsLeaderCampaignsWhenAnotherReturnsAndAgrees() {
        group.follow("b");
        succession.nodeGone(ADDRESS);
        asked(10);
        group.followNobody();

        succession.resume();

        List<TestPeers.AskedForLeader> all = asked(20);
        assertThat(campaigns).isEmpty();
        all.get(10).answer().complete(true);
        sayThatTheOtherHas(999);
        Awaitility.await("a campaign").atMost(PATIENCE).until(() -> !campaigns.isEmpty());
        assertThat(campaigns).containsExactly(TestGroup.id("b"));
    }

    /** Of so many that their turns would last longer than anybody waits here. */
    @Test
    void nobodyWaitsForTheTurnsOfThoseThatHaveLess() {
        int earlier = 500;
        group.become(Stream.concat(IntStream.range(0, earlier).mapToObj(i -> "a-" + i), Stream.of("a", "b"))
                .toArray(String[]::new));
        group.follow("b");
        succession.nodeGone(ADDRESS);
        Awaitility.await("questions").atMost(PATIENCE).until(() -> peers.open().size() == earlier);
        assertThat(peers.openForLeader()).isEmpty();

        sayThatTheOtherHas(999);

        Awaitility.await("its turn")
                .atMost(PATIENCE)
                .until(() -> !peers.openForLeader().isEmpty());
    }

    @Test
    void aVoterAgreesOnceItHasLostTheLeaderOfThatTermItself() {
        group.follow("b");
        assertThat(succession.agrees(group.term())).isFalse();
        gone.add(ADDRESS);
        assertThat(succession.agrees(group.term())).isTrue();
        assertThat(succession.agrees(group.term() - 1)).as("an earlier term").isFalse();
        assertThat(succession.agrees(group.term() + 1))
                .as("a term that it has not heard of yet")
                .isTrue();
    }

    @Test
    void aVoterThatWasStartedAMomentAgoAndHasHeardOfNoLeaderAgrees() {
        group.followNobody();
        assertThat(succession.agrees(group.term())).isTrue();
    }

    @Test
    void aNodeThatDoesNotLeadEndsUnnoticed() {
        group.follow("b");
        succession.nodeGone("127.0.0.1:2");
        executors.close();
        assertThat(peers.openForLeader()).isEmpty();
        assertThat(campaigns).isEmpty();
    }

    @Test
    void aNodeThatIsShortOfCpuRepeatsNoOpenQuestion() throws Exception {
        IntStream.range(0, 3).forEach(sample -> executors.threads().cpu().record(50));
        group.follow("b");
        gone.add(ADDRESS);
        succession.nodeGone(ADDRESS);
        asked(1);
        executors.scheduler().schedule(() -> {}, 200, TimeUnit.MILLISECONDS).get();

        asked(1).get(0).answer().complete(false);
        Awaitility.await("a further question")
                .atMost(PATIENCE)
                .until(() -> peers.openForLeader().stream()
                        .anyMatch(question -> !question.answer().isDone()));
    }
}
