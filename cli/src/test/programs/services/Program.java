import static io.quorate.wal.log.Bytes.utf8;

import com.sun.net.httpserver.HttpServer;
import io.quorate.archive.s3.S3Access;
import io.quorate.archive.s3.S3ArchiveStore;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.metrics.RatisMetricsBridge;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeFunction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Uses everything that depends on a service file or on a library that a BOM manages. The arguments are those of the other programs. */
public final class Program {
    /** A user's service, which the project lists in a service file. */
    public static final class Greatest implements MergeFunction {
        @Override
        public String name() {
            return "greatest";
        }

        @Override
        public Bytes merge(Bytes key, Bytes one, Bytes other) {
            return one.compareTo(other) > 0 ? one : other;
        }
    }

    public static void main(String[] args) throws Exception {
        NodeBuilder node = QuorateNode.builder("n1", args[2], Path.of(args[1]));
        try (QuorateServer server = QuorateServer.builder(node)
                        .http(args[3])
                        .failover()
                        .start();
                ClusterAdmin admin = ClusterAdmin.of(args[2]);
                QuorateClient client = QuorateClient.of(args[2])) {
            admin.init(1);
            int port = server.httpAddress().orElseThrow().getPort();
            for (Consensus consensus : List.of(
                    Consensus.RAFT, Consensus.of("paxos"), Consensus.GOSSIP.with("conflicts", "merge:greatest"))) {
                ShardId shard = new ShardId(consensus.engine());
                admin.typed().createShard(shard, "kv", List.of(), 1, consensus);
                KvClient.of(client.shard(shard)).put(utf8("a/../%"), utf8("apple"));
                Results.show(consensus.engine(), status(port, "/api/v1/shards/" + shard + "/keys/a%2F..%2F%25"));
            }
            Results.show(
                    "pages",
                    status(port, "/metrics"),
                    status(port, "/api/v1/openapi.json"),
                    status(port, "/health#fragment"));
            Results.show("members", admin.membership().members().size());
            Results.show("metrics of Ratis", RatisMetricsBridge.active().isPresent());
        }
        archive();
        Results.save(args[0]);
    }

    private static String status(int port, String target) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            utf8("GET " + target + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nConnection: close\r\n\r\n")
                    .writeTo(socket.getOutputStream());
            return Bytes.wrap(socket.getInputStream().readAllBytes()).utf8().split(" ")[1];
        }
    }

    /** The SDK finds its HTTP client through a service file, and Spring Boot's BOM sets that client's version. */
    private static void archive() throws IOException {
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        HttpServer s3 = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        s3.createContext("/bucket/prefix/object", exchange -> {
            byte[] stored = object.toByteArray();
            exchange.getRequestBody().transferTo(object);
            exchange.sendResponseHeaders(200, stored.length);
            exchange.getResponseBody().write(stored);
            exchange.close();
        });
        s3.start();
        try {
            URI endpoint = URI.create("http://127.0.0.1:" + s3.getAddress().getPort());
            S3Access access = new S3Access(
                    Optional.of(endpoint), "us-east-1", Optional.of(new S3Access.Credentials("user", "secret")));
            S3ArchiveStore store = new S3ArchiveStore(URI.create("s3://bucket/prefix"), access);
            Results.show("archive", store.putIfAbsent("object", utf8("pear")), store.get("object"));
        } finally {
            s3.stop(0);
        }
    }
}
