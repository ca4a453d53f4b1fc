package io.quorate.tests.page;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.server.ui.PageFile;
import io.quorate.server.ui.TopologyPage;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Serves the real page with a topology that the test makes up. Every change fails with an indeterminate outcome. */
final class GeneratedAnswers implements AutoCloseable {
    private final TopologyPage page = new TopologyPage();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final List<HttpExchange> unanswered = new CopyOnWriteArrayList<>();
    private volatile String topology;
    private volatile String backups = "{}";
    private volatile String token;
    private volatile boolean hung;

    GeneratedAnswers() throws IOException {
        server.createContext("/ui/", this::serveFile);
        server.createContext("/api/", this::serveApi);
        server.start();
    }

    /** Returns a healthy cluster of n1 to n3, with the shards s0, s1 and so on, all led by n1. */
    static ObjectNode cluster(int shards) {
        ObjectNode topology = JsonNodeFactory.instance
                .objectNode()
                .put("cluster", "c1")
                .put("answeredBy", "n1")
                .put("metadataLeader", "n1");
        ObjectNode health = topology.putObject("health").put("state", "healthy");
        health.put("nodesUp", 3)
                .put("nodesKnown", 3)
                .put("shardsHealthy", shards)
                .put("shardsKnown", shards);
        health.putArray("findings");
        topology.putObject("caller").put("name", "ada").put("role", "operator").put("mayOperate", true);
        List.of("standbys", "rebuilds", "history").forEach(topology::putArray);
        List<String> nodes = List.of("n1", "n2", "n3");
        for (String node : nodes) {
            add(topology, "nodes")
                    .put("name", node)
                    .put("address", node + ":7001")
                    .put("reachable", true)
                    .put("health", "healthy");
        }
        for (int i = 0; i < shards; i++) {
            ObjectNode shard = add(topology, "shards").put("name", "s" + i).put("leader", "n1");
            shard.put("engine", "paxos").put("application", "kv").put("lifecycle", "active");
            shard.put("state", "healthy").put("epoch", 1).put("appliedLsn", i).putArray("problems");
            for (String node : nodes) {
                add(shard, "replicas")
                        .put("node", node)
                        .put("role", "voter")
                        .put("health", "healthy")
                        .put("lagEntries", 0);
            }
        }
        return topology;
    }

    static ObjectNode add(ObjectNode parent, String array) {
        return parent.withArrayProperty(array).addObject();
    }

    int port() {
        return server.getAddress().getPort();
    }

    void show(ObjectNode answer) {
        topology = answer.toString();
        hung = false;
        unanswered.forEach(HttpExchange::close);
    }

    void showBackups(ObjectNode answer) {
        backups = answer.toString();
    }

    /** Leaves requests unanswered until the next {@link #show}. */
    void hang() {
        hung = true;
    }

    void requireToken(String required) {
        token = required;
    }

    /** Returns the method and path of each change that the page has asked for. */
    List<String> changes() {
        return List.copyOf(changes);
    }

    private void serveFile(HttpExchange exchange) throws IOException {
        PageFile file = page.find(exchange.getRequestURI().getPath()).orElseThrow();
        TopologyPage.HEADERS.forEach(exchange.getResponseHeaders()::set);
        send(exchange, 200, file.contentType(), file.content());
    }

    private void serveApi(HttpExchange exchange) throws IOException {
        if (token != null
                && !("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            sendProblem(exchange, 401, "the token is unknown", "rejected");
        } else if (!exchange.getRequestMethod().equals("GET")) {
            changes.add(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
            sendProblem(exchange, 504, "<b>n2</b> did not answer", "indeterminate");
        } else if (hung) {
            unanswered.add(exchange);
        } else {
            boolean ofBackups = exchange.getRequestURI().getPath().endsWith("/backups/schedule");
            send(exchange, 200, "application/json", Bytes.utf8(ofBackups ? backups : topology));
        }
    }

    private static void sendProblem(HttpExchange exchange, int status, String detail, String outcome)
            throws IOException {
        ObjectNode problem = JsonNodeFactory.instance.objectNode();
        problem.put("status", status).put("detail", detail).put("outcome", outcome);
        send(exchange, status, "application/problem+json", Bytes.utf8(problem.toString()));
    }

    private static void send(HttpExchange exchange, int status, String type, Bytes body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length());
            body.writeTo(exchange.getResponseBody());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
