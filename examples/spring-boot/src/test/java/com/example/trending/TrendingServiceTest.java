package com.example.trending;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Runs the whole service on one node. */
class TrendingServiceTest {

    private static final String USER = "X-Forwarded-User";

    @Test
    void servesViewsRunsItsJobAndReportsToActuator(@TempDir Path data) throws IOException {
        try (ConfigurableApplicationContext service = SpringApplication.run(
                TrendingService.class,
                "--server.port=0",
                "--quorate.address=127.0.0.1:" + freePort(),
                "--quorate.data=" + data,
                "--quorate.metrics-period=1s",
                "--trending.half-life=500ms")) {
            RestClient http = RestClient.create(
                    "http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port"));
            http.put().uri("/bookmarks/home").header(USER, "ann").retrieve().toBodilessEntity();
            assertEquals(
                    "{\"rows\":[{\"owner\":\"login|ann\",\"page\":\"home\"}],\"next\":null}", bookmarksOf(http, "ann"));
            assertEquals("{\"rows\":[],\"next\":null}", bookmarksOf(http, "bob"));

            awaitAnswer(http, "/actuator/health/quorate", "UP");
            assertEquals(1, http.post().uri("/pages/home").retrieve().body(Long.class));
            awaitAnswer(http, "/pages/home", "0");
            awaitAnswer(http, "/actuator/metrics/quorate_apply_seconds_count?tag=shard:pages", "VALUE");
            awaitAnswer(http, "/actuator/metrics/quorate_health_node_changes_total", "COUNT");
        }
    }

    private static String bookmarksOf(RestClient http, String user) {
        return http.get().uri("/bookmarks").header(USER, user).retrieve().body(String.class);
    }

    private static void awaitAnswer(RestClient http, String path, String text) {
        await(path)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> http.get().uri(path).retrieve().body(String.class).contains(text));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
