package com.example.inventory;

import com.codahale.metrics.Counter;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.WriteConcern;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A service with a Quorate node inside. It answers each line of its input, and stops gracefully when the input ends.
 *
 * @param address where other nodes and clients reach this node
 * @param http where it serves health checks, metrics and the topology page
 * @param cluster the addresses of the initial nodes
 */
public record InventoryService(String name, String address, String http, Path dataDirectory, List<String> cluster) {
    private static final ShardId SHARD = new ShardId("stock");
    private static final String COUNT = "count ";
    /** The first request also waits for the cluster to form. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static void main(String[] args) throws IOException {
        if (args.length < 3) {
            System.err.println("usage: InventoryService NAME ADDRESS HTTP_ADDRESS [ADDRESS_OF_EACH_NODE...]");
            System.exit(2);
        }
        List<String> cluster =
                args.length == 3 ? List.of(args[1]) : List.of(args).subList(3, args.length);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        new InventoryService(args[0], args[1], args[2], Path.of("data", args[0]), cluster)
                .serve(input.lines(), System.out::println);
    }

    void serve(Stream<String> requests, Consumer<String> replies) throws IOException {
        NodeBuilder node = QuorateNode.builder(name, address, dataDirectory)
                .application(Inventory::new)
                .bootstrap(cluster)
                .initialShard(SHARD.value(), Inventory.NAME);
        try (QuorateServer server =
                QuorateServer.builder(node).http(http).failover().start()) {
            ShardClient stock = server.node().client().shard(SHARD);
            Counter served = server.metrics().counter("inventory_requests_total");
            requests.forEachOrdered(request -> {
                served.inc();
                replies.accept(answer(stock, request));
            });
        }
    }

    private static String answer(ShardClient shard, String request) {
        if (!request.startsWith(COUNT)) {
            return describe(shard.appendAndWait(Bytes.utf8(request), WriteConcern.MAJORITY, TIMEOUT));
        }
        try {
            Bytes item = Bytes.utf8(request.substring(COUNT.length()).strip());
            return shard.queryAndWait(item, ReadPreference.PRIMARY, TIMEOUT)
                    .value()
                    .utf8();
        } catch (ReadUnavailableException e) {
            return "unavailable: " + e.getMessage();
        }
    }

    private static String describe(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed committed) {
            String text = committed.result().value().utf8();
            return committed.result().refused() ? "refused: " + text : text;
        }
        if (outcome instanceof AppendOutcome.Rejected rejected) {
            return "not booked: " + rejected.message();
        }
        return "outcome unknown: send it again with the same id";
    }
}
