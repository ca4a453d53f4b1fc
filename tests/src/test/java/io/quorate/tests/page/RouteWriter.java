package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Writes one new key after another through a balancer, and repeats each under its idempotency key until it is acknowledged. */
final class RouteWriter implements AutoCloseable {
    private final BalancedCluster cluster;
    private final Balancer balancer;
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> running;
    private volatile boolean finishing;
    private volatile boolean closed;

    RouteWriter(BalancedCluster cluster, Balancer balancer) {
        this.cluster = cluster;
        this.balancer = balancer;
        running = CompletableFuture.runAsync(this::write, task -> new Thread(task, "writer-" + prefix()).start());
    }

    static String valueOf(String key) {
        return "value of " + key;
    }

    String prefix() {
        return balancer.name();
    }

    private void write() {
        while (!finishing && !closed) {
            String key = prefix() + "/" + acknowledged.size();
            BalancedCluster.eventually().pollDelay(Duration.ofMillis(50)).until(() -> closed || put(key));
        }
    }

    private boolean put(String key) throws IOException, InterruptedException {
        HttpRequest request = BalancedCluster.request(balancer.port(), BalancedCluster.ROUTE + "/keys/" + key)
                .header("Authorization", "Bearer " + cluster.writerToken)
                .header("Idempotency-Key", key)
                .PUT(HttpRequest.BodyPublishers.ofString(valueOf(key)))
                .build();
        HttpResponse<String> response = cluster.http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 500) {
            return false;
        }
        assertThat(response.statusCode()).as("%s: %s", key, response.body()).isEqualTo(200);
        return acknowledged.add(key);
    }

    /** Returns the acknowledged keys in their order, and throws if a write was refused. */
    List<String> acknowledged() {
        running.getNow(null);
        return List.copyOf(acknowledged);
    }

    /** Waits for some writes that begin after this call. */
    void awaitMore() {
        int wanted = acknowledged().size() + 6;
        BalancedCluster.eventually().until(() -> acknowledged().size() >= wanted);
    }

    /** Completes the current write, so that no outcome stays unknown. */
    void finish() {
        finishing = true;
        running.copy()
                .orTimeout(2 * BalancedCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        closed = true;
    }
}
