package io.quorate.server.http;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import java.util.Map;
import java.util.Set;

/** Where a caller needs a route's role. A route for operators needs it on the whole cluster, unless it is listed here. */
enum RouteScope {
    CLUSTER,
    /** The shard in the path. */
    PATH,
    /** The shard in the body. A role on any shard admits the request, and the handler must then check that shard. */
    BODY;

    private static final String SHARD = "/api/v1/shards/{shard}";
    private static final Set<String> ROUTABLE = Set.of(
            SHARD + "/keys",
            SHARD + "/keys/{key...}",
            SHARD + "/transactions",
            SHARD + "/changes",
            SHARD + "/items",
            SHARD + "/items/{key...}",
            SHARD + "/commands/{request}",
            SHARD + "/queries/{request}",
            SHARD + "/watches/{query}",
            SHARD + "/openapi.json",
            SHARD + "/outboxes/{outbox}/receive",
            SHARD + "/outboxes/{outbox}/acknowledge",
            SHARD + "/outboxes/{outbox}/fail",
            SHARD + "/outboxes/{outbox}/release",
            SHARD + "/outboxes/{outbox}/extend",
            SHARD + "/outboxes/{outbox}/resend-rows",
            SHARD + "/entries",
            SHARD + "/query");
    private static final Map<String, RouteScope> OPERATOR_ROUTES = Map.of(
            "POST " + SHARD + "/slots",
            PATH,
            "DELETE " + SHARD + "/slots/{slot}",
            PATH,
            "POST /api/v1/replication/failover",
            BODY,
            "POST /api/v1/replication/promote",
            BODY,
            "POST /api/v1/replication/demote",
            BODY,
            "POST " + HttpShipping.PATH,
            BODY);

    /**
     * Returns whether the path may name a route of keys in place of a shard. A role on any shard then admits the request, and the handler
     * must check each shard that it reaches.
     */
    static boolean isRoutable(HttpRoute route) {
        return ROUTABLE.contains(route.path());
    }

    static RouteScope of(HttpRoute route) {
        return route.path().startsWith(SHARD)
                        && route.role().filter(AccessRole.WRITER::includes).isPresent()
                ? PATH
                : OPERATOR_ROUTES.getOrDefault(route.method() + " " + route.path(), CLUSTER);
    }
}
