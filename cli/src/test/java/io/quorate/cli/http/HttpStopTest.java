package io.quorate.cli.http;

import io.quorate.cli.process.FreePorts;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A planned stop of a node that is answering a write to a user's own application. */
@Tag("integration")
class HttpStopTest {
    private final CompletableFuture<Void> applying = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Answers with what it was sent, once the test releases it. */
    private final class Echo implements Application {
        @Override
        public String name() {
            return "echo";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            applying.complete(null);
            released.join();
            return new ApplyResult(false, entry.payload());
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return query;
        }
    }

    @Test
    void anAcceptedWriteGetsItsResult(@TempDir Path directory) throws Exception {
        List<String> addresses =
                FreePorts.pick(2).stream().map(port -> "127.0.0.1:" + port).toList();
        NodeBuilder node =
                QuorateNode.builder("n1", addresses.get(0), directory).application(Echo::new);
        ApiCaller api = new ApiCaller(
                HttpClient.newHttpClient(), "http://" + addresses.get(1), new OpenApiDocument(), Map.of());
        QuorateServer server =
                QuorateServer.builder(node).http(addresses.get(1)).start();
        try (ClusterAdmin admin = ClusterAdmin.of(addresses.get(0))) {
            admin.init(1);
            admin.typed().createShard(new ShardId("s"), "echo", List.of(), 1);
            api.post("shards/s/query", "ping").expect(200, "ping");
            var write = CompletableFuture.supplyAsync(() -> api.post("shards/s/entries", "hello"));
            applying.get(30, TimeUnit.SECONDS);

            FutureTask<Boolean> stop = new FutureTask<>(() -> {
                server.close();
                return true;
            });
            new Thread(stop).start();
            Awaitility.await().untilAsserted(() -> api.get("shards/s/keys").expect(503, "NOT_SERVING"));
            api.get("shards").expect(200);
            released.complete(null);

            write.join().expect(200, "hello");
            stop.get(30, TimeUnit.SECONDS);
        } finally {
            released.complete(null);
            server.close();
        }
    }
}
