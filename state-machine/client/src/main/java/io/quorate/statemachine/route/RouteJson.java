package io.quorate.statemachine.route;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Routes as JSON: {@code {"hash": ["a", "b"]}}, or {@code {"ranges": [{"to": "m", "shard": "a"}, {"from": "m", "shard": "b"}]}}.
 */
public final class RouteJson {
    /** Before the names of routes in the cluster's metadata. */
    public static final String PREFIX = "route/";

    private static final String ENDED = "ended";

    private RouteJson() {}

    /** Returns whether a query of the metadata reads one route and nothing else. */
    public static boolean isLookup(Bytes query) {
        return lookedUp(query).isPresent();
    }

    /** Returns the name of the route that such a query reads. */
    public static Optional<String> lookedUp(Bytes query) {
        try {
            return KvQuery.decode(query) instanceof KvQuery.Get get
                            && get.key().utf8().startsWith(PREFIX)
                    ? Optional.of(get.key().utf8().substring(PREFIX.length()))
                    : Optional.empty();
        } catch (CorruptFormatException malformed) {
            return Optional.empty();
        }
    }

    public static ObjectNode write(Route route) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        switch (route) {
            case HashRing ring ->
                ring.arcs().forEach(shard -> node.withArray("/hash").add(shard.value()));
            case KeyRanges ranges -> {
                for (Range range : ranges.ranges()) {
                    ObjectNode written = node.withArray("/ranges").addObject();
                    if (!range.from().isEmpty()) {
                        written.put("from", range.from());
                    }
                    if (!range.to().isEmpty()) {
                        written.put("to", range.to());
                    }
                    written.put("shard", range.shard().value());
                }
            }
        }
        return node;
    }

    /**
     * A route that has ended: whoever still goes by it must not meet another of its name that sends keys elsewhere, so it is remembered.
     */
    public static ObjectNode writeEnded(Route route) {
        return write(route).put(ENDED, true);
    }

    /**
     * The route of a document; empty if it has ended.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public static Optional<Route> find(JsonNode node) {
        return node.path(ENDED).asBoolean(false) ? Optional.empty() : Optional.of(read(node));
    }

    /** Does the same for a route's entry in the metadata. */
    public static Optional<Route> findIn(KvEntry entry) {
        try {
            return find(Json.parse(entry.value().utf8()));
        } catch (IOException e) {
            throw new IllegalStateException("the metadata's " + entry.key().utf8() + " is not JSON", e);
        }
    }

    /** @throws IllegalArgumentException if it is none */
    public static Route read(JsonNode node) {
        List<ShardId> ring = new ArrayList<>();
        node.path("hash").forEach(shard -> ring.add(new ShardId(shard.asString(""))));
        if (!ring.isEmpty()) {
            return new HashRing(ring);
        }
        List<Range> ranges = new ArrayList<>();
        node.path("ranges")
                .forEach(range -> ranges.add(new Range(
                        range.path("from").asString(""),
                        range.path("to").asString(""),
                        new ShardId(range.path("shard").asString("")))));
        return new KeyRanges(ranges);
    }
}
