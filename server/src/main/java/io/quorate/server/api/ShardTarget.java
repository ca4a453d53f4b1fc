package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpRoute;
import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import java.util.Optional;
import java.util.UUID;

/**
 * The shard that a request reaches, with a client that stays open for as long as one request may take.
 *
 * @param group the descriptor's group id, which takes a hash to compute
 * @param route the route that led to it, unless the request named it
 */
record ShardTarget(
        ClusterGateway cluster, ShardDescriptor descriptor, UUID group, ShardClient client, Optional<Route> route) {
    ShardTarget through(Route taken) {
        return new ShardTarget(cluster, descriptor, group, client, Optional.of(taken));
    }

    /** Returns the shard with a client that passes the request's caller on. The built-in applications and gossip shards take none. */
    ShardTarget withCallerOf(HttpCall call) {
        boolean builtIn = descriptor.application().equals(KvApplication.NAME)
                || descriptor.application().equals(LogApplication.NAME);
        return builtIn || isGossip()
                ? this
                : CallerNames.of(call.caller())
                        .map(name -> new ShardTarget(
                                cluster, descriptor, group, ClientWorkers.forwardedFor(client, name), route))
                        .orElse(this);
    }

    /** Returns the shard with a client whose writes do not follow it if it is created again, perhaps with another application. */
    ShardTarget onlyThisGroup() {
        return new ShardTarget(cluster, descriptor, group, ClientWorkers.onlyIn(client, group), route);
    }

    ShardId id() {
        return descriptor.shard();
    }

    boolean isGossip() {
        return descriptor.consensus().isMultiMaster();
    }

    /** Returns the client for a request's write. Every route that writes data gets its client here. */
    ShardClient writer() {
        if (id().equals(ShardId.METADATA)) {
            throw new HttpProblem(
                    409, "REFUSED", "shard " + ShardId.METADATA + " is the cluster's own; its keys cannot be written");
        }
        return client;
    }

    /** Returns the shard with a client whose writes carry the request's idempotency key, if it has one. */
    ShardTarget withKeyOf(HttpCall call) {
        // The key may be bare or a quoted string.
        return call.header(HttpRoute.IDEMPOTENCY_KEY)
                .map(text -> HttpProblem.validated(() -> new IdempotencyKey(unquoted(text))))
                .map(key -> new ShardTarget(cluster, descriptor, group, client.idempotent(key), route))
                .orElse(this);
    }

    private static String unquoted(String text) {
        boolean quoted = text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"");
        return quoted ? text.substring(1, text.length() - 1) : text;
    }

    /** Returns the shard with a client whose writes are never applied, but get the answer to their idempotency key. */
    ShardTarget onlyForRepeats() {
        return new ShardTarget(cluster, descriptor, group, client.fenced(LogRecord.ONLY_AS_REPEAT), route);
    }

    ShardTarget requireKv() {
        if (!descriptor.application().equals(KvApplication.NAME)) {
            throw new HttpProblem(
                    409,
                    "WRONG_APPLICATION",
                    "shard " + id() + " has the application '" + descriptor.application()
                            + "', and only 'kv' has keys");
        }
        return this;
    }

    ShardTarget requireGossip() {
        if (!isGossip()) {
            throw new HttpProblem(
                    409,
                    "WRONG_ENGINE",
                    "shard " + id() + " is not a gossip shard, so it has no siblings, counters, sets or maps");
        }
        return requireKv();
    }
}
