package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.replication.Thrift.Progress;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class ThriftTest {
    @Property
    void thoseThatAreNotSpareAreAMajorityWithTheLeader(@ForAll @Size(max = 8) List<@IntRange(max = 8) Integer> drawn) {
        List<Progress> followers = drawn.stream()
                .map(n -> new Progress(n / 3, Long.MAX_VALUE + n % 3))
                .toList();
        int voters = followers.size() + 1;
        int prompt = 1;
        for (Progress follower : followers) {
            List<Progress> others = new ArrayList<>(followers);
            others.remove(follower);
            prompt += Thrift.isSpare(follower, others, voters) ? 0 : 1;
        }
        assertThat(prompt).isGreaterThan(voters / 2);
    }

    @Test
    void ofTwoFollowersTheOneThatHasLessOrHadItLaterIsSpare() {
        List<Progress> other = List.of(new Progress(7, 100));
        assertThat(Thrift.isSpare(new Progress(6, 99), other, 3)).isTrue();
        assertThat(Thrift.isSpare(new Progress(7, 101), other, 3)).isTrue();
        assertThat(Thrift.isSpare(new Progress(7, 99), other, 3)).isFalse();
        assertThat(Thrift.isSpare(new Progress(8, 101), other, 3)).isFalse();
    }
}
