package io.quorate.statemachine.raft.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.topology.ClusterId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedHeartbeatsTest {
    private static final long PERIOD = 300;

    private final List<Message> sent = new ArrayList<>();
    private final CpuShortage cpu = new CpuShortage();
    private final SharedHeartbeats heartbeats =
            new SharedHeartbeats(new ClusterId(new UUID(1, 1)), Duration.ofMillis(3 * PERIOD), false, this::send, cpu);

    private record Message(String address, List<Led> groups, CompletableFuture<byte[]> answer) {
        void answer(int... taken) {
            BitSet bits = new BitSet();
            for (int i : taken) {
                bits.set(i);
            }
            answer.complete(HeartbeatMessage.encodeAnswer(bits));
        }
    }

    private CompletableFuture<byte[]> send(String address, byte[] message) {
        Message sending = new Message(address, HeartbeatMessage.decode(message).groups(), new CompletableFuture<>());
        sent.add(sending);
        return sending.answer();
    }

    /** Time is what the test says. */
    private static final class Follower implements SharedHeartbeats.Follower {
        private final String address;
        private final Led led;
        private long silence = PERIOD;
        private boolean quiet = true;
        private boolean closed;
        private long stuckMillis;
        private int answers;
        private int refusals;
        private int wakes;

        Follower(String address, long group) {
            this.address = address;
            this.led = new Led(new UUID(0, group), 7);
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public Led led() {
            return led;
        }

        @Override
        public long silenceMillis() {
            return silence;
        }

        @Override
        public boolean isQuiet() {
            if (closed) {
                throw new IllegalStateException("the log is closed");
            }
            return quiet;
        }

        @Override
        public boolean workedWithin(long millis) {
            return stuckMillis < millis;
        }

        @Override
        public void refused() {
            refusals++;
        }

        @Override
        public void answered() {
            answers++;
        }

        @Override
        public void signal() {
            wakes++;
        }

        @Override
        public void wake() {
            wakes++;
        }
    }

    private Follower follower(String address, long group) {
        Follower follower = new Follower(address, group);
        heartbeats.add(follower);
        return follower;
    }

    @Test
    void oneMessageToANodeSpeaksForAllItsQuietFollowers() {
        for (long group = 1; group <= 100; group++) {
            follower("a", group);
            follower("b", group);
        }
        heartbeats.look();
        assertThat(sent).extracting(Message::address).containsExactlyInAnyOrder("a", "b");
        assertThat(sent).allSatisfy(message -> assertThat(message.groups()).hasSize(100));
    }

    @Test
    void whoWasHeardOfAMomentAgoIsLeftAlone() {
        Follower busy = follower("a", 1);
        busy.silence = PERIOD / 2 - 1;
        heartbeats.look();
        assertThat(sent).isEmpty();
        assertThat(busy.wakes).isZero();
    }

    @Test
    void whoLacksSomethingIsSentForByItsOwnLeader() {
        Follower behind = follower("a", 1);
        behind.quiet = false;
        heartbeats.look();
        assertThat(sent).isEmpty();
        assertThat(behind.wakes).isOne();
    }

    @Test
    void aGroupThatIsBeingClosedSilencesNoOther() {
        for (long group = 1; group <= 20; group++) {
            follower("a", group).closed = group % 2 == 0;
        }
        heartbeats.look();
        assertThat(sent.get(0).groups()).hasSize(10);
    }

    @Test
    void onlyWhoTookItCountsAsHeard() {
        Follower one = follower("a", 1);
        Follower other = follower("a", 2);
        heartbeats.look();
        Message message = sent.get(0);
        message.answer(message.groups().indexOf(other.led()), 63);
        assertThat(one.answers).isZero();
        assertThat(other.answers).isOne();
        assertThat(List.of(one.refusals, other.refusals)).containsExactly(1, 0);
        heartbeats.look();
        sent.get(1).answer().completeExceptionally(new IllegalStateException("no answer"));
        assertThat(List.of(one.refusals, other.refusals)).containsExactly(2, 1);
    }

    @Test
    void aNodeThatDoesNotAnswerIsNotSentMore() {
        follower("a", 1);
        heartbeats.look();
        heartbeats.look();
        assertThat(sent).hasSize(1);
        sent.get(0).answer().completeExceptionally(new IllegalStateException("an older build"));
        heartbeats.look();
        assertThat(sent).hasSize(2);
        sent.get(1).answer().complete(new byte[] {9});
        heartbeats.look();
        assertThat(sent).as("an answer that is none").hasSize(3);
    }

    @Test
    void thePeriodDoublesOnlyWhileEveryNodeAllowsIt() {
        SharedHeartbeats patient = new SharedHeartbeats(
                new ClusterId(new UUID(1, 1)), Duration.ofMillis(3 * PERIOD), true, this::send, cpu);
        patient.add(new Follower("new", 1));
        patient.look();
        assertThat(patient.periodMillis()).isEqualTo(PERIOD);
        sent.get(0).answer(0, 1);
        patient.look();
        assertThat(patient.periodMillis()).isEqualTo(4 * PERIOD);
        assertThat(patient.dueMillis()).isEqualTo(5 * PERIOD);

        Follower old = new Follower("old", 1);
        patient.add(old);
        assertThat(patient.periodMillis()).isEqualTo(PERIOD);
        patient.look();
        sent.get(2).answer(0);
        patient.look();
        assertThat(patient.periodMillis()).isEqualTo(PERIOD);

        patient.remove(old);
        sent.get(1).answer().completeExceptionally(new IllegalStateException("it restarts, perhaps as an older build"));
        patient.look();
        assertThat(patient.periodMillis()).isEqualTo(PERIOD);
    }

    @Test
    void aNodeWithItsOwnTimeoutsKeepsItsPeriod() {
        follower("a", 1);
        heartbeats.look();
        sent.get(0).answer(0, 1);
        heartbeats.look();
        assertThat(heartbeats.periodMillis()).isEqualTo(PERIOD);
    }

    private Follower overdue(long group) {
        Follower follower = follower("a", group);
        follower.quiet = false;
        follower.silence = heartbeats.dueMillis();
        follower.stuckMillis = follower.silence;
        return follower;
    }

    @Test
    void aFewOverdueFollowersAreLeftToTimeOut() {
        for (long group = 1; group <= 32; group++) {
            overdue(group);
        }
        heartbeats.look();
        heartbeats.look();
        assertThat(sent).isEmpty();
    }

    @Test
    void manyOverdueFollowersAreCoveredUntilTheirSendersSeemStuck() {
        for (long group = 1; group <= 99; group++) {
            overdue(group);
        }
        Follower stuck = overdue(100);
        stuck.stuckMillis = 30_000;
        heartbeats.look();
        heartbeats.look();
        assertThat(sent.get(0).groups()).hasSize(99).doesNotContain(stuck.led());
        assertThat(stuck.wakes).isEqualTo(2);
        assertThat(heartbeats.spacingMillis()).isEqualTo(5_000);
    }

    @Test
    void aFormerFollowerIsNotSpokenFor() {
        Follower former = follower("a", 1);

        heartbeats.remove(former);
        heartbeats.look();
        assertThat(sent).isEmpty();
    }

    @Test
    void aSlowNodeTellsEachWorkingFollowerAndWakesNoneForALateAnswer() {
        IntStream.range(0, 3).forEach(sample -> cpu.record(100));
        Follower busy = overdue(1);
        busy.silence = 0;
        overdue(2).stuckMillis = 30_000;

        heartbeats.look();
        sent.get(0).answer().completeExceptionally(new IllegalStateException("no answer in time"));

        assertThat(sent.get(0).groups()).containsExactly(busy.led(), new Led(new UUID(0, 0), 4));
        assertThat(busy.refusals).isZero();
        assertThat(busy.answers).isZero();
    }

    @Test
    void aLeaderWithSpareCpuAdaptsToASlowFollowerWhileItHasOne() {
        Follower slow = follower("a", 1);
        heartbeats.look();
        sent.get(0).answer(0, 6); // Bit 6 stands for a slowdown of 16.
        heartbeats.look();
        assertThat(heartbeats.slowdown()).isEqualTo(Slowdown.of(16));
        assertThat(heartbeats.slowSpacingMillis()).isEqualTo(32 * heartbeats.dueMillis());
        assertThat(sent.get(1).groups()).as("it claims no slowdown of its own").containsExactly(slow.led());

        heartbeats.remove(slow);
        heartbeats.look();
        assertThat(heartbeats.slowSpacingMillis()).isZero();
    }
}
