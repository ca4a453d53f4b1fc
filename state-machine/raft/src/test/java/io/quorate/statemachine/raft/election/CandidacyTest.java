package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.wal.resource.Slowdown;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private final List<String> asked = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();
    private CompletableFuture<Void> pausing = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> handingOn = CompletableFuture.completedFuture(null);
    private boolean candidate;
    private int reopened;

    private final Candidacy candidacy = new Candidacy(
            new ShardId("s1"),
            new Candidacy.Elections() {
                @Override
                public CompletableFuture<?> pause() {
                    asked.add("pause");
                    return pausing;
                }

                @Override
                public CompletableFuture<?> resume() {
                    asked.add("resume");
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void stepDown() {
                    asked.add("step down");
                }

                @Override
                public boolean isCandidate() {
                    return candidate;
                }
            },
            () -> this.handingOn,
            Runnable::run,
            later::add,
            () -> reopened++);

    private void anElectionLater() {
        later.forEach(Runnable::run);
    }

    @Test
    void whoIsHealedAtOnceCampaignsInTheEndHoweverLongThePauseTakes() {
        pausing = new CompletableFuture<>();
        candidacy.abdicate();
        candidacy.campaignAgain();
        assertThat(asked).containsExactly("pause");
        pausing.complete(null);
        assertThat(asked).containsExactly("pause", "step down", "resume");
    }

    @Test
    void aLeaderStepsDownOnlyOnceItHasHandedItsLogOn() {
        handingOn = new CompletableFuture<>();
        candidacy.abdicate();
        assertThat(asked).containsExactly("pause");
        handingOn.complete(null);
        assertThat(asked).containsExactly("pause", "step down");
    }

    @Test
    void whatFailsKeepsNothingBack() {
        handingOn = CompletableFuture.failedFuture(new IllegalStateException("planted"));
        pausing = CompletableFuture.failedFuture(new IllegalStateException("planted"));
        candidacy.abdicate();
        candidacy.campaignAgain();
        assertThat(asked).containsExactly("pause", "step down", "resume");
    }

    @Test
    void aCandidateThatIsOneStillAnElectionAfterThePauseIsOpenedAnew() {
        candidacy.abdicate();
        candidate = true;
        candidacy.campaignAgain();
        assertThat(reopened).isZero();
        anElectionLater();
        assertThat(reopened).isEqualTo(1);
    }

    @Test
    void whoIsFollowerOrHasFoundALeaderMeanwhileStaysOpen() {
        candidacy.abdicate();
        candidacy.campaignAgain();
        assertThat(later).isEmpty();
        candidacy.abdicate();
        candidate = true;
        candidacy.campaignAgain();
        candidate = false;
        anElectionLater();
        assertThat(reopened).isZero();
    }

    @Test
    void aCandidateWithoutAnElectionIsReopenedOnceUnlessItMustNotCampaign() {
        candidate = true;
        IntStream.range(0, 10).forEach(second -> candidacy.check(() -> second % 2 == 0, Slowdown.NONE));
        candidacy.abdicate();
        IntStream.range(0, 10).forEach(second -> candidacy.check(() -> false, Slowdown.NONE));
        assertThat(reopened).isZero();

        candidacy.campaignAgain();
        IntStream.range(0, 10).forEach(second -> candidacy.check(() -> false, Slowdown.NONE));
        assertThat(reopened).isEqualTo(1);
    }

    @Test
    void aCandidateWhoseElectionIsSlowToStartIsNotReopened() {
        candidate = true;
        IntStream.range(0, 20).forEach(second -> candidacy.check(() -> false, Slowdown.of(10)));
        assertThat(reopened).isZero();

        IntStream.range(0, 2).forEach(second -> candidacy.check(() -> false, Slowdown.NONE));
        assertThat(reopened).as("after the shortage of CPU has ended").isEqualTo(1);
    }
}
