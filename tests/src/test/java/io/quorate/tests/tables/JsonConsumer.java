package io.quorate.tests.tables;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Consumes an outbox of a driver as the HTTP API does. Each call goes to a node that has not seen this consumer before. */
record JsonConsumer(ShardDriver driver, String outbox, LeaseTerms terms) {
    static final ShardId ROUTE = new ShardId("library");

    JsonOutbox node() {
        return new JsonOutbox(ROUTE, outbox);
    }

    JsonOutbox.Source source() {
        Map<ShardId, ShardClient> shards = driver.route().readAllAndWait(CompletableFuture::completedFuture);
        return new JsonOutbox.Source(
                List.copyOf(shards.keySet()),
                key -> driver.route().atAll(List.of(key)).id(),
                shard -> CompletableFuture.completedFuture(shards.get(shard)));
    }

    List<Received> receive() {
        return receive(node());
    }

    List<Received> receive(JsonOutbox node) {
        return TableService.await(node.receive(source(), terms, 0, Runnable::run));
    }

    void settle(Verdict verdict, List<Received> events) {
        node().settle(source(), receipts(events), verdict, "no luck").forEach(TableService::await);
    }

    boolean extend(List<Received> events) {
        return node().extend(source(), receipts(events), terms.leaseMillis()).stream()
                .allMatch(TableService::await);
    }

    static List<String> receipts(List<Received> events) {
        return events.stream().map(Received::receipt).toList();
    }

    static List<String> ids(List<Received> events) {
        return events.stream().map(Received::id).toList();
    }
}
