package io.quorate.server.http;

import io.quorate.server.health.HealthCheck;
import io.quorate.server.health.NodeHealth;
import io.quorate.server.metrics.MetricsPage;
import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The routes that a node answers by itself, even while it starts. */
public final class NodeRoutes {
    private NodeRoutes() {}

    /** Returns the routes of the main port. */
    public static List<HttpRoute> of(HealthCheck health, MetricsPage metrics, WalEndpoint standbys) {
        List<HttpRoute> routes =
                new ArrayList<>(probes(health, call -> call.caller().has(AccessRole.READER)));
        routes.add(new HttpRoute(
                "GET",
                "/metrics",
                Optional.of(AccessRole.READER),
                Lane.METRICS,
                Set.of(),
                call -> metrics(metrics, call)));
        routes.add(new HttpRoute(
                "POST", HttpShipping.PATH, Optional.of(AccessRole.SHIPPER), Lane.SHIPPING, Set.of(), standbys::take));
        TopologyPage page = new TopologyPage();
        for (String shortcut : List.of("/", "/ui", "/ui/")) {
            routes.add(HttpRoute.open(shortcut, call -> HttpReply.empty(302).with("Location", TopologyPage.PATH)));
        }
        routes.add(HttpRoute.open("/ui/{file...}", call -> file(page, call.path())));
        return routes;
    }

    /** Returns the routes of the probe port. Anyone may call them, so they do not name shards or problems. */
    public static List<HttpRoute> probes(HealthCheck health) {
        return probes(health, call -> false);
    }

    private static List<HttpRoute> probes(HealthCheck health, Predicate<HttpCall> detailed) {
        return List.of(
                HttpRoute.open("/health", call -> probe(health.look(), NodeHealth::healthy, detailed.test(call))),
                HttpRoute.open("/ready", call -> probe(health.look(), NodeHealth::ready, detailed.test(call))),
                new HttpRoute(
                        "GET",
                        "/serving",
                        Optional.empty(),
                        Lane.UNLIMITED,
                        Set.of(),
                        true,
                        false,
                        call -> serving(health, detailed.test(call))));
    }

    private static CompletableFuture<HttpReply> serving(HealthCheck health, boolean detailed) {
        NodeHealth now = health.look();
        return health.serves(now).thenApply(passes -> probe(now, judged -> passes, detailed));
    }

    private static HttpReply probe(NodeHealth now, Predicate<NodeHealth> passes, boolean detailed) {
        String json =
                detailed ? now.toJson() + "\n" : "{\"healthy\":" + now.healthy() + ",\"ready\":" + now.ready() + "}\n";
        return HttpReply.of(passes.test(now) ? 200 : 503, HttpReply.JSON, Bytes.utf8(json));
    }

    private static HttpReply metrics(MetricsPage metrics, HttpCall call) throws IOException {
        String type = MetricsPage.contentType(call.header("Accept").orElse(null));
        StringWriter text = new StringWriter();
        metrics.write(text, type);
        return HttpReply.of(200, type, Bytes.utf8(text.toString()));
    }

    private static HttpReply file(TopologyPage page, String path) {
        return page.find(path)
                .map(file ->
                        HttpReply.of(200, file.contentType(), file.content()).with(TopologyPage.HEADERS))
                .orElseThrow(() -> new HttpProblem(
                        404, "UNKNOWN_ROUTE", "no file " + path + "; the page is at " + TopologyPage.PATH));
    }
}
