package io.quorate.tests.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.tests.kit.Scores;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the extension, the nodes' own clients and typed commands as a user's test does. */
@Tag("integration")
class QuorateClusterTest {

    private static final Codec<Long> NUMBER =
            Codec.of(number -> Bytes.utf8(number.toString()), bytes -> Long.valueOf(bytes.utf8()));
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(60);

    @RegisterExtension
    static final QuorateCluster CLUSTER = QuorateCluster.of(node -> node.application(Sum::new)
            .initialShard("raft", "sum")
            .initialShard("paxos", "sum", Consensus.of("paxos"))
            .initialShard("gossip", "kv", Consensus.GOSSIP));

    private static final class Sum implements Application {
        private static final Bytes KEY = Bytes.utf8("sum");

        @Override
        public String name() {
            return "sum";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            return NUMBER.apply(entry, number -> {
                state.put(KEY, NUMBER.encode(NUMBER.decode(query(KEY, state)) + number));
                return ApplyResult.of(query(KEY, state));
            });
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return state.get(KEY).orElse(NUMBER.encode(0L));
        }
    }

    private static ShardClient on(String node, String shard) {
        return CLUSTER.node(node).client().shard(new ShardId(shard));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aLeaderThatIsCutOffServesNothingAndItsAppendsApplyOnceAfterwards(String shard) {
        TypedShard<Long, Long> sum = TypedShard.of(CLUSTER.client().shard(new ShardId(shard)), NUMBER, NUMBER);
        long before = sum.queryAndWait(0L);
        for (String node : CLUSTER.names()) {
            assertThat(sum.resultOf(on(node, shard).appendAndWait(NUMBER.encode(1L), WriteConcern.ALL, LONG)))
                    .isEqualTo(++before);
        }
        String leader = CLUSTER.leader(shard);
        ShardClient local = on(leader, shard);
        List<CompletableFuture<AppendOutcome>> appends = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            appends.add(local.append(NUMBER.encode(1L), LONG));
        }
        appends.get(0).join();
        CLUSTER.partition(leader);
        appends.add(local.append(NUMBER.encode(1L), LONG));

        assertThat(sum.appendAndWait(1000L)).isBetween(before + 1001, before + 1500);
        assertThat(CLUSTER.leader(shard)).isNotEqualTo(leader);
        assertThatThrownBy(() -> local.queryAndWait(Bytes.EMPTY, ReadPreference.NEAREST, SHORT))
                .isInstanceOf(ReadUnavailableException.class);
        assertThat(appends.get(500)).isNotDone();

        CLUSTER.heal();
        assertThat(appends.stream().map(CompletableFuture::join).map(sum::resultOf))
                .doesNotHaveDuplicates();
        CLUSTER.stop(CLUSTER.leader(shard));
        assertThat(sum.queryAndWait(0L)).isEqualTo(before + 1501);
    }

    @Test
    void aGossipReplicaTakesWritesWhileItIsCutOffAndKeepsThemOverARestart() {
        Bytes key = Bytes.utf8("k");
        CLUSTER.partition("n1");
        KvClient.of(on("n1", "gossip")).put(key, key);
        CLUSTER.restart("n1");
        assertThat(KvClient.of(on("n2", "gossip")).get(key)).isEmpty();
        CLUSTER.heal();
        await().atMost(LONG)
                .until(() -> KvClient.of(on("n2", "gossip")).get(key).isPresent());
    }

    @Test
    void anAppendWithoutAResultSaysWhetherItWasApplied() {
        ShardClient shard = CLUSTER.client().shard(new ShardId("raft"));
        Codec<Long> wrong = Codec.of(NUMBER::encode, bytes -> Long.valueOf("x"));
        assertThatThrownBy(() -> TypedShard.of(shard, Codec.UTF8, NUMBER).appendAndWait("seven"))
                .hasMessage("the command was refused: the command cannot be decoded");
        assertThatThrownBy(() -> TypedShard.of(shard, NUMBER, wrong).append(1L).join())
                .cause()
                .isInstanceOf(TypedShard.NoResultException.class)
                .hasMessageContaining("was applied");
        assertThatThrownBy(() -> CLUSTER.restart("n1", () -> Scores.release(1)))
                .hasMessageContaining("no application 'scores'");
        assertThat(CLUSTER.node("n1")).isNotNull();
        assertThatThrownBy(() -> CLUSTER.partition("n4")).hasMessageContaining("only [n1, n2, n3]");
    }
}
