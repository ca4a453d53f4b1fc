package io.quorate.tests.node;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.subscribe.AuditedEntry;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An audit receives the entries that an ordinary subscription leaves out. */
@Tag("integration")
class AuditSubscriptionTest extends PoisonedShard {
    @Test
    void everyEntryComesWithItsOutcomeAlsoFromANodeThatWasDown() throws IOException {
        poisoned.addAll(List.of("n1", "n2", "n3"));
        try (ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            admin.typed().changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, "audit"));
            admin.typed().changeSlot(SHARD, SlotCommand.of(SlotCommand.Operation.CREATE, "mirror"));
            ShardClient ledger = client.shard(SHARD);
            Lsn poison = commit(ledger, "first").next();
            CompletableFuture<AppendOutcome> skipped = ledger.append(utf8("poison"));
            for (String node : List.of("n1", "n2", "n3")) {
                awaitParkedAt(node, poison);
            }
            admin.typed().skipEntry(SHARD, poison);
            skipped.join();
            nodes.stop("n3");
            commit(ledger, "refuse this");
            Lsn last = commit(ledger, "last");
            nodes.start("n3");
            assertEqualDigests(admin, last, "n1", "n2", "n3");
            admin.typed().transferLeadership(SHARD, new NodeId("n3"));

            List<AuditedEntry> audit = new ArrayList<>();
            deliver(Subscription.withOutcomes(admin, SHARD, "audit", (entries, upTo) -> audit.addAll(entries)), last);
            assertThat(audit)
                    .extracting(each -> each.outcome() + " "
                            + each.entry().map(entry -> entry.payload().utf8()).orElse("at " + each.lsn()))
                    .containsExactly(
                            "TOOK_EFFECT first", "SKIPPED at " + poison, "NO_EFFECT refuse this", "TOOK_EFFECT last");

            List<LogEntry> mirror = new ArrayList<>();
            deliver(
                    new Subscription(admin, SHARD, "mirror", entry -> true, (entries, upTo) -> mirror.addAll(entries)),
                    last);
            assertThat(mirror).extracting(entry -> entry.payload().utf8()).containsExactly("first", "last");
        }
    }

    private static void deliver(Subscription subscription, Lsn last) {
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> subscription.deliver() && subscription.delivered().compareTo(last) >= 0);
    }
}
