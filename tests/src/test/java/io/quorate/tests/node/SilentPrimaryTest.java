package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Standbys that take the place of a primary without a person; of two clusters of a node each, since a leader that is new leaves it to one. */
@Tag("integration")
class SilentPrimaryTest {
    private static final Duration PATIENCE = LocalCluster.TIMEOUT;
    private static final Duration SILENCE = Duration.ofSeconds(10);
    private static final ShippingConfig PROMOTING =
            new ShippingConfig(Optional.empty(), ShippingConfig.NONE.archives(), Optional.of(SILENCE));
    private static final ShardId AWAITED = new ShardId("awaited");
    private static final ShardId DETACHED = new ShardId("detached");
    private static final String SLOT = "dr";

    @TempDir
    Path directory;

    private static ManagedShard shard(LocalCluster nodes, ShardId shard) {
        return nodes.shard("n1", shard);
    }

    private static void follow(ClusterAdmin primary, ClusterAdmin standby, String address, ShardId shard) {
        primary.typed().createShard(shard, KvApplication.NAME, List.of(), 1, SuiteEngine.consensus());
        standby.typed().createStandby(shard, KvApplication.NAME, List.of(), 1, SuiteEngine.consensus());
        primary.typed().changeSlot(shard, new SlotCommand(Operation.CREATE, SLOT, Lsn.ZERO, 0, address, true));
    }

    private static CompletableFuture<AppendOutcome> put(ManagedShard shard, int key, Duration timeout) {
        Bytes text = Bytes.utf8("k" + key);
        return shard.append(
                LogRecord.sessionless(EntryKind.USER, KvCommand.put(text, text).encode()),
                WriteConcern.MAJORITY,
                timeout);
    }

    private static boolean isEverywhere(AppendOutcome outcome) {
        return outcome instanceof Committed committed && committed.missing().isEmpty();
    }

    private static boolean has(ManagedShard shard, int key) {
        Bytes answer = shard.query(KvQuery.get(Bytes.utf8("k" + key)).encode(), ReadConsistency.LINEARIZABLE, PATIENCE)
                .join()
                .value();
        return ((KvResult.Found) KvResult.decode(answer)).entry().isPresent();
    }

    private static void awaitPromotion(ManagedShard standby) {
        await("it takes the place of its primary")
                .atMost(PATIENCE)
                .until(() -> !standby.shipping().standing().standby());
    }

    @Test
    void aStandbyGoesOnWithAllThatWasAcknowledgedUnlessItWasDetached() throws IOException {
        try (LocalCluster first = LocalCluster.embedded(
                        directory.resolve("a"), name -> new Ledger(), node -> node.shipping(PROMOTING));
                LocalCluster second = LocalCluster.embedded(
                        directory.resolve("b"), name -> new Ledger(), node -> node.shipping(PROMOTING))) {
            first.start("n1");
            String there = second.start("n1").address();
            try (ClusterAdmin primary = first.admin();
                    ClusterAdmin standby = second.admin()) {
                primary.init(1);
                standby.init(1);
                follow(primary, standby, there, DETACHED);
                follow(primary, standby, there, AWAITED);
                ManagedShard detached = shard(second, DETACHED);
                await("it hears of its primary")
                        .atMost(PATIENCE)
                        .until(() -> detached.shipping().silence().isPresent());
                primary.typed().changeSlot(DETACHED, SlotCommand.of(Operation.DROP, SLOT));
                await("it is told that nothing more comes")
                        .atMost(PATIENCE)
                        .until(() -> detached.shipping().silence().isEmpty());
            }
            List<CompletableFuture<AppendOutcome>> puts = new ArrayList<>();
            for (int key = 0; key < 1000; key++) {
                puts.add(put(shard(first, AWAITED), key, PATIENCE));
            }
            puts.get(300).join();
            first.stop("n1"); // in the middle

            ManagedShard promoted = shard(second, AWAITED);
            awaitPromotion(promoted);
            List<Integer> acknowledged = new ArrayList<>();
            for (int key = 0; key < puts.size(); key++) {
                if (isEverywhere(puts.get(key).join())) {
                    acknowledged.add(key);
                }
            }
            assertThat(acknowledged).hasSizeGreaterThan(300).allMatch(key -> has(promoted, key));
            assertThat(isEverywhere(put(promoted, 1000, PATIENCE).join())).isTrue();
            assertThat(promoted.metrics()
                            .getCounters()
                            .get("quorate.standby.promotions;shard=awaited")
                            .getCount())
                    .isOne();

            first.start("n1");
            await("the old primary acknowledges nothing, and hears of its successor")
                    .atMost(PATIENCE)
                    .until(() -> {
                        AppendOutcome late = put(shard(first, AWAITED), 1001, Duration.ofMillis(300))
                                .join();
                        assertThat(isEverywhere(late)).isFalse();
                        return late instanceof Rejected rejected && rejected.reason() == RejectReason.STANDBY;
                    });
            assertThat(shard(first, AWAITED).shipping().silence())
                    .as("nobody whom it would wait for")
                    .isEmpty();
            assertThat(shard(second, DETACHED).shipping().standing().standby())
                    .as("silent for longer than the one that was promoted")
                    .isTrue();
        }
    }
}
