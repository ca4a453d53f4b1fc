package io.quorate.statemachine.shard.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.store.hosted.ShardShipping.Receiver;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes on a network in memory that delivers only when it is told to. */
class FactExchangeTest {
    private static final PeerId A = PeerId.parse("a.0000000000000001");
    private static final PeerId B = PeerId.parse("b.0000000000000002");
    private static final PeerId C = PeerId.parse("c.0000000000000003");

    @TempDir
    private Path directory;

    private final Map<String, Host> hosts = new HashMap<>();
    private final Queue<Runnable> network = new ArrayDeque<>();
    private long nowNanos;

    private final class Host implements PeerTransport {
        private final FactStore store = new FactStore(directory);
        private final FactExchange exchange;

        Host(PeerId self, PeerId... lost) {
            exchange = new FactExchange(self, store, this, () -> nowNanos, () -> {});
            store.add(ClusterFacts.ofLost(Set.of(lost)));
            hosts.put(self.node().value(), this);
        }

        @Override
        public void serve(Receiver receiver) {
            throw new AssertionError("the node sets the receiver");
        }

        @Override
        public boolean send(String to, Bytes message) {
            throw new AssertionError("the exchange only calls");
        }

        @Override
        public CompletableFuture<Bytes> call(String to, Bytes request, Duration timeout) {
            return hosts.containsKey(to)
                    ? CompletableFuture.supplyAsync(
                            () -> hosts.get(to).exchange.answer(request).join(), network::add)
                    : CompletableFuture.failedFuture(new IOException("unreachable"));
        }
    }

    private void deliver() {
        while (!network.isEmpty()) {
            network.remove().run();
        }
    }

    @Test
    void aNodeAsksTheOthersBeforeItServesAndAgainAfterAPause() {
        Host a = new Host(A);
        Host b = new Host(B);
        a.exchange.survey(Set.of("b", "down"));
        assertThat(a.exchange.isInformed()).isFalse();
        deliver();
        assertThat(a.exchange.isInformed()).isTrue();

        b.store.add(ClusterFacts.ofLost(Set.of(A)));
        nowNanos += FactExchange.PAUSE.toNanos() + 1;
        assertThat(a.exchange.isInformed()).as("after the pause").isFalse();
        deliver();
        assertThat(a.exchange.isInformed()).isTrue();
        assertThat(a.store.facts().lost()).containsExactly(A);
    }

    @Test
    void aLostNodeThatKnowsNoOtherNodeIsTold() {
        Host a = new Host(A);
        Host b = new Host(B, A);
        IntStream.range(0, 5).forEach(second -> b.exchange.tick(List.of("a")));
        deliver();
        assertThat(a.store.facts().lost()).containsExactly(A);
        assertThat(b.exchange.rivals()).isEmpty();
    }

    @Test
    void aLostNodeThatRecoversItselfIsReportedAndNotBelieved() {
        Host a = new Host(A, B);
        new Host(B, A);
        a.exchange.spread(Set.of("b"));
        deliver();
        assertThat(a.store.facts().lost()).containsExactly(B);
        assertThat(a.exchange.rivals()).containsExactly(B);
    }

    private static ClusterFacts recoveredOn(PeerId survivor) {
        Generation era = Generation.FIRST.recovered();
        ShardFact metadata = ShardFact.of(era, ShardFact.Stage.ACTIVE, 1, Map.of(survivor, 0L));
        return ClusterFacts.decided(era, Map.of(ShardId.METADATA, metadata), Set.of());
    }

    @Test
    void aNodeThatJoinedARivalIsNotBelievedEither() {
        Host a = new Host(A, B);
        a.store.add(recoveredOn(A));
        ClusterFacts before = a.store.facts();
        Host c = new Host(C, A);
        c.store.add(recoveredOn(B));
        IntStream.range(0, 5).forEach(second -> c.exchange.tick(List.of("a")));
        deliver();
        assertThat(a.store.facts()).isEqualTo(before);
    }

    @Test
    void aSurvivorLearnsThatALaterRecoveryDeclaredItLost() {
        Host a = new Host(A, B);
        a.store.add(recoveredOn(A));
        new Host(C, A, B).exchange.spread(Set.of("a"));
        deliver();
        assertThat(a.store.facts().lost()).contains(A);
    }

    @Test
    void aNodeWhoseExchangeKeepsTickingIsNotTakenForSuspended() {
        Host a = new Host(A);
        new Host(B);
        a.exchange.survey(Set.of("b"));
        deliver();
        for (int second = 0; second <= FactExchange.PAUSE.toSeconds(); second++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            a.exchange.tick(List.of());
        }
        assertThat(a.exchange.isInformed()).isTrue();
    }

    @Test
    void factsOutliveTheProcessAndDamageIsNamed() throws IOException {
        new Host(A, B).store.flush();
        FactStore again = new FactStore(directory);
        again.load();
        assertThat(again.facts().lost()).containsExactly(B);

        Files.writeString(directory.resolve(FactStore.FILE), "damaged");
        assertThatThrownBy(again::load).hasMessageContainingAll("FACTS", "checksum", "Delete it");
    }

    @Test
    void damagedFactsAreDroppedButThoseOfANewerBuildAreRefused() throws IOException {
        Path file = directory.resolve(FactStore.FILE);
        byte[] newer = new Encoder().u8(99).checksum().toBytes().toArray();
        Files.write(file, newer);
        assertThatThrownBy(() -> SharedFiles.dropDamaged(directory, A)).hasMessageContaining("version 99");

        newer[0] ^= 1;
        Files.write(file, newer);
        SharedFiles.dropDamaged(directory, A);
        assertThat(file).doesNotExist();
    }
}
