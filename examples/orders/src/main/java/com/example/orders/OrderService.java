package com.example.orders;

import io.quorate.server.QuorateServer;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Runs a node with the orders, and prints the payments of the shards that it leads. Arguments: NAME ADDRESS ADDRESS_OF_EACH_NODE... */
public final class OrderService {
    public static void main(String[] args) throws IOException {
        ShardId first = new ShardId("orders-1");
        NodeBuilder builder = QuorateNode.builder(args[0], args[1], Path.of("data", args[0]))
                .application(Orders::new)
                .bootstrap(List.of(args).subList(2, args.length))
                .initialShard(first.value(), "orders")
                .initialRoute("orders", new KeyRanges(List.of(new KeyRanges.Range("", "", first))));
        QuorateNode node = QuorateServer.builder(builder).failover().start().node();
        ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(2);
        scheduler.execute(() -> {}); // Its thread keeps the process alive.
        node.listenToRoute(
                "orders",
                shard -> TableClient.of(Orders.SCHEMA, node.client().shard(shard))
                        .relayOnLeader(Orders.PAYMENTS, System.out::println, scheduler));
    }
}
