package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.MetadataShard.Change;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The routes of the cluster, in its metadata: carried out on the metadata shard's leader. Blocking. */
public final class RouteOperations {
    private RouteOperations() {}

    /** Lists the routes; {@code last} includes those that have ended. The version is the LSN of the last change of the topology. */
    public static ShardOps.Routes list(MetadataShard metadata) {
        long version = Stream.of(NodeRecord.PREFIX, ShardRecord.PREFIX, RouteJson.PREFIX)
                .mapToLong(metadata::lastChange)
                .max()
                .orElse(0);
        Map<String, Route> routes = new TreeMap<>();
        Map<String, Route> last = new TreeMap<>();
        for (Document<ObjectNode> document : metadata.documents(RouteJson.PREFIX, ObjectNode.class)) {
            String name = document.key().substring(RouteJson.PREFIX.length());
            document.value().map(RouteJson::read).ifPresent(route -> last.put(name, route));
            document.value().flatMap(RouteJson::find).ifPresent(route -> routes.put(name, route));
        }
        return new ShardOps.Routes(version, routes, last);
    }

    /** Returns the routes that have not ended. Any replica of the metadata may call this. */
    public static Map<String, Route> present(MetadataShard metadata) {
        Map<String, Route> routes = new TreeMap<>();
        for (Document<ObjectNode> document : metadata.documents(RouteJson.PREFIX, ObjectNode.class)) {
            String name = document.key().substring(RouteJson.PREFIX.length());
            document.value().flatMap(RouteJson::find).ifPresent(route -> routes.put(name, route));
        }
        return routes;
    }

    /**
     * Who asks has made sure that those whose keys others get never take writes again; they are
     * noted in the same transaction, so that no other shard gets their names. Refused if the route is not what it was taken for; again is a
     * no-op.
     */
    public static ShardOps.Reroute change(MetadataShard metadata, ShardOps.Reroute request) {
        String name = DescriptorJson.parse(() -> new ShardId(request.name()).value());
        Optional<Route> after = request.after();
        if (find(metadata, name)
                .filter(shard -> shard.state() != ShardRecord.State.REMOVED)
                .isPresent()) {
            throw new AdminException("EXISTS", "there is a shard '" + name + "', and a route needs a name of its own");
        }
        if (after.filter(route -> route.shards().contains(MetadataShard.ID)).isPresent()) {
            throw new AdminException(
                    "REFUSED", "shard " + MetadataShard.ID + " is the cluster's own, and takes no keys");
        }
        after.ifPresent(route -> route.shards().forEach(shard -> checkTakesKeys(metadata, name, shard)));
        Document<ObjectNode> document = metadata.document(RouteJson.PREFIX + name);
        Optional<Route> last = document.value().map(RouteJson::read);
        if (document.value().flatMap(RouteJson::find).equals(after)) {
            return request;
        }
        if (!last.equals(request.last())) {
            throw new AdminException(
                    "CHANGED", "route " + name + " was changed by somebody else meanwhile; look again");
        }
        if (request.dryRun()) {
            return request;
        }
        List<Change> changes = new ArrayList<>();
        changes.add(document.toOrDeleted(after.map(RouteJson::write).or(() -> last.map(RouteJson::writeEnded))));
        for (ShardId split : request.split()) {
            Document<ShardRecord> shard = metadata.document(ShardRecord.key(split.value()), ShardRecord.class);
            shard.value().ifPresent(record -> changes.add(shard.to(record.asSplit())));
        }
        metadata.replaceAll(changes);
        return request;
    }

    private static void checkTakesKeys(MetadataShard metadata, String route, ShardId shard) {
        if (find(metadata, shard.value()).filter(ShardRecord::split).isPresent()) {
            throw new AdminException(
                    "REFUSED",
                    "route " + route + " names shard " + shard
                            + ", whose keys went to others: it takes no more writes");
        }
    }

    private static Optional<ShardRecord> find(MetadataShard metadata, String shard) {
        return metadata.get(ShardRecord.key(shard), ShardRecord.class);
    }

    /** A route and a shard of one name could not be told apart by commands; and who was split has clients that still know its name. */
    static void checkNameFree(MetadataShard metadata, ShardId shard, Optional<ShardRecord> known) {
        if (known.filter(ShardRecord::split).isPresent()) {
            throw new AdminException(
                    "SPLIT",
                    "the keys of an earlier shard " + shard
                            + " went to others by a route, and clients may still look for them"
                            + " here: choose another name");
        }
        Optional<Route> route =
                metadata.document(RouteJson.PREFIX + shard).value().flatMap(RouteJson::find);
        if (route.isPresent()) {
            throw new AdminException(
                    "EXISTS",
                    "there is a route '" + shard + "', and a shard needs a name of its own; the route's shards are "
                            + route.get().shards());
        }
    }
}
