package io.quorate.statemachine.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RouterTest {
    @Test
    void closingTheClientAnswersWaitingRequestsAndEndsTheThreads() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            QuorateClient client = QuorateClient.of("127.0.0.1:" + silent.getLocalPort());
            RouteCache routes = new Router(client, "orders").routes();
            routes.readEvery(Duration.ofSeconds(15));
            long deadline = System.nanoTime() + Duration.ofDays(1).toNanos();
            CompletableFuture<RouteReading> waiting = routes.another("orders", KnownRoute.NONE, deadline);

            client.close();

            assertThat(waiting)
                    .succeedsWithin(Duration.ofMinutes(1))
                    .extracting(reading -> reading.get("orders"))
                    .isEqualTo(KnownRoute.NONE);
            assertThat(routes.another("orders", KnownRoute.NONE, deadline)).isCompleted();
            assertThat(ClientWorkers.of(client).isStopped()).isTrue();
            assertThat(ClientWorkers.of(client).stopAndAwait()).isEmpty();
        }
    }
}
