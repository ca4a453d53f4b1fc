package io.quorate.cli.rehearsal;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Calls {@link Counters} from Java and as JSON, so that the archive gets the classes of tables and of the HTTP API. Sustained load would
 * only lengthen the build, because its profiles do not make a new node faster.
 */
record CounterCalls(ShardId shard, String node, String http) {
    /** The first call of a request takes another way than the later ones, and a stream moves to frames after some messages. */
    private static final int ROUNDS = 20;

    private static final int TIMEOUT_MILLIS = 30_000;

    void run() throws IOException {
        try (QuorateClient client = QuorateClient.of(node)) {
            TableClient counters = TableClient.of(Counters.SCHEMA, client.shard(shard));
            for (int round = 0; round < ROUNDS; round++) {
                counters.call(new Counters.Add(round, 1, "from Java"));
                counters.callAsync(new Counters.Get(round)).join();
                HttpURLConnection add = open("commands/Add");
                add.setRequestProperty("Idempotency-Key", UUID.randomUUID().toString());
                post(add, "{\"number\":" + round + ",\"amount\":1,\"note\":\"as JSON\"}");
                post(open("queries/Get"), "{\"number\":" + round + "}");
            }
        }
    }

    private HttpURLConnection open(String request) throws IOException {
        URI address = URI.create("http://" + http + "/api/v1/shards/" + shard + "/" + request);
        return (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    }

    private static void post(HttpURLConnection call, String json) throws IOException {
        call.setReadTimeout(TIMEOUT_MILLIS);
        call.setRequestProperty("Content-Type", "application/json");
        call.setDoOutput(true);
        try (OutputStream body = call.getOutputStream()) {
            body.write(json.getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream answer = call.getInputStream()) {
            answer.transferTo(OutputStream.nullOutputStream());
        }
    }
}
