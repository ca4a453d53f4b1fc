package io.quorate.tests.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Saves that keep failing degrade the status on both engines, without a command and while the shards are idle. */
@Tag("integration")
class FailingSavesTest {
    private static final List<String> SHARDS = List.of("raft", "paxos");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    final QuorateCluster cluster = QuorateCluster.of(node -> node.application(() -> new LinksItsOptions(false))
            .initialShard("raft", "linking")
            .initialShard("paxos", "linking", Consensus.of("paxos")));

    /** Saves a file as a hard link, as RocksDB's checkpoints do. */
    private record LinksItsOptions(boolean declared) implements StatefulApplication {
        @Override
        public String name() {
            return "linking";
        }

        @Override
        public boolean isImmutable(String file) {
            return declared;
        }

        @Override
        public Optional<Duration> checkpointInterval(ShardId shard) {
            return Optional.of(Duration.ofMillis(500));
        }

        @Override
        public OwnState open(ShardId shard, Path directory) throws IOException {
            Path options = directory.resolve("OPTIONS");
            if (Files.notExists(options)) {
                Files.writeString(options, "none");
            }
            return new OwnState() {
                @Override
                public ApplyResult apply(LogEntry entry, ApplyContext context) {
                    return ApplyResult.OK;
                }

                @Override
                public Bytes query(Bytes query) {
                    return Bytes.EMPTY;
                }

                @Override
                public Saver save(Path to) throws IOException {
                    Files.createLink(to.resolve("OPTIONS"), options);
                    return Saver.DONE;
                }
            };
        }
    }

    private ClusterStatus status() {
        return ClusterStatus.of(NodeModules.calls(cluster.admin()).everybody());
    }

    @Test
    void eachReplicaIsAFindingUntilItsNodeHasTheFix() {
        for (String shard : SHARDS) {
            assertThat(cluster.client().shard(new ShardId(shard)).appendAndWait(Bytes.utf8("one")))
                    .isInstanceOf(AppendOutcome.Committed.class);
        }
        awaitFindingsOn("n1", "n2", "n3");
        assertThat(status().state()).isEqualTo(ClusterStatus.State.DEGRADED);

        cluster.restart("n1", () -> new LinksItsOptions(true));
        cluster.restart("n2");
        awaitFindingsOn("n2", "n3");

        List.of("n2", "n3").forEach(node -> cluster.restart(node, () -> new LinksItsOptions(true)));
        awaitFindingsOn();
        SHARDS.forEach(shard -> assertThat(
                        cluster.admin().typed().checkpoint(new ShardId(shard)).values())
                .hasSize(3)
                .allSatisfy(result -> assertThat(result.error()).isEmpty()));
    }

    private void awaitFindingsOn(String... nodes) {
        List<String> replicas = SHARDS.stream()
                .flatMap(shard -> List.of(nodes).stream().map(node -> shard + " on " + node))
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(status().findings())
                        .allSatisfy(finding -> {
                            assertThat(finding.code()).isEqualTo(ClusterFinding.Code.CHECKPOINT_FAILING);
                            assertThat(finding.message()).contains("'OPTIONS' was saved as a hard link");
                        })
                        .map(finding -> finding.shard() + " on " + finding.node())
                        .containsExactlyInAnyOrderElementsOf(replicas));
    }
}
