package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.EngineProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PaxosProviderTest {
    private final EngineProvider provider = new PaxosProvider();

    private static List<Peer> voters(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(LinkedEngines::peer).toList();
    }

    private static ShardDescriptor shard(int voters, String option, String value) {
        return LinkedEngines.shard("s", voters(voters))
                .withConsensus(Consensus.of("paxos").with(option, value));
    }

    private void assertRefused(ShardDescriptor shard, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> provider.check(shard))
                .withMessageContaining(why);
    }

    @Test
    void theServiceLoaderFindsIt() {
        assertThat(ServiceLoader.load(EngineProvider.class))
                .extracting(EngineProvider::name)
                .containsExactly("paxos");
    }

    @Test
    void codingMustFitTheNumberOfVoters() {
        assertThatCode(() -> provider.check(shard(3, "coding", "2"))).doesNotThrowAnyException();
        assertThatCode(() -> provider.check(shard(5, "coding", "3"))).doesNotThrowAnyException();
        assertRefused(shard(3, "coding", "3"), "but the shard has 3");
        assertRefused(shard(1, "coding", "2"), "but the shard has 1");
    }

    @Test
    void anInvalidOrUnknownOptionIsNamed() {
        for (String value : List.of("", "0", "1", "-2", "two", "99999999999")) {
            assertRefused(shard(3, "coding", value), "coding is '" + value + "'");
        }
        assertRefused(shard(3, "speed", "11"), "no option 'speed'");
    }

    @Test
    void aWitnessIsRefused() {
        List<Peer> members = new ArrayList<>(voters(2));
        members.add(LinkedEngines.peer(3).withRole(Role.WITNESS));
        assertRefused(LinkedEngines.shard("s", members), "does not support witnesses");
    }
}
