package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * What a watcher asks for, and the opening of its {@link ChangeStream}.
 *
 * @param after a position for each shard in the order of their names, which each shard checks; none to start now
 * @param afterEnding what follows the positions in the watcher's id
 */
record ChangeRequest(HttpCall call, Bytes prefix, long limit, List<ChangePosition> after, String afterEnding) {
    static final Set<String> PARAMETERS = Set.of("after", "prefix", "encoding", "slot", "limit");

    /** An id has a position for each shard, and must fit in a header that proxies accept. */
    private static final int MAX_SHARDS = 64;

    /** Starts the end of an id that tells which of the watched keys had no shard. A position never has this letter. */
    private static final String GAPS = ChangeStream.ID_SEPARATOR + "g";

    static CompletableFuture<HttpReply> ofShard(ShardTarget shard, HttpCall call) {
        AccessRole role = LogOps.CHANGES.role(shard.id().value());
        return parse(call).open(List.of(shard), "", () -> call.reauthorize(role, shard.id()));
    }

    static RoutedCall.Attempt ofRoute(HttpCall call) {
        if (call.text("slot").isPresent()) {
            throw HttpProblem.invalid("a slot belongs to one shard; name that shard instead of the route");
        }
        return parse(call)::open;
    }

    private static ChangeRequest parse(HttpCall call) {
        // A client that reconnects repeats its URL, so the header is the newer position.
        Optional<String> last =
                call.header(EventText.LAST_EVENT_ID).filter(id -> !id.isEmpty()).or(() -> call.text("after"));
        String ending = last.filter(id -> id.contains(GAPS))
                .map(id -> id.substring(id.indexOf(GAPS)))
                .orElse("");
        List<ChangePosition> after = HttpProblem.validated(() -> last.stream()
                .map(id -> id.substring(0, id.length() - ending.length()))
                .flatMap(id -> Arrays.stream(id.split(ChangeStream.ID_SEPARATOR, -1)))
                .map(ChangePosition::parse)
                .toList());
        long limit = call.number("limit", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        return new ChangeRequest(call, ByteEncoding.key(call, "prefix"), limit, after, ending);
    }

    private CompletableFuture<HttpReply> open(RoutedCall routed) {
        List<ShardId> shards = shardsOf(routed.route());
        if (shards.isEmpty()) {
            throw new HttpProblem(
                    409,
                    RoutedCall.UNROUTED_KEY,
                    "route " + routed.name() + " sends no key with this prefix to a shard");
        }
        if (shards.size() > MAX_SHARDS) {
            throw HttpProblem.invalid("this watch needs " + shards.size() + " shards of route " + routed.name()
                    + ", and the limit is " + MAX_SHARDS + "; give a longer prefix, or watch the shards themselves");
        }
        List<CompletableFuture<ShardTarget>> targets =
                shards.stream().map(routed::reach).toList();
        AtomicReference<Route> checked = new AtomicReference<>(routed.route());
        Runnable check = () -> {
            shards.forEach(shard -> call.reauthorize(routed.role(), shard));
            // No shard would tell a watcher of a range that is added to the route.
            Optional<Route> now =
                    routed.cluster().routes().peek(routed.name().value()).route();
            if (now.isEmpty()
                    || now.get() != checked.getAndSet(now.get())
                            && !RouteScan.agree(routed.route(), now.get(), KvQuery.prefix(prefix))) {
                throw startOver("route " + routed.name() + " has changed");
            }
        };
        // A stream passes over the keys in the route's gaps, so its ids are void once a gap has a shard.
        String ending = RouteScan.gaps(routed.route(), KvQuery.prefix(prefix))
                .map(GAPS::concat)
                .orElse("");
        return all(targets).thenCompose(found -> open(found, ending, check)).exceptionally(failure -> {
            // A shard that was sealed a moment ago is still in the route. A new watcher waits for its halves.
            if (after.isEmpty()
                    && ApiErrors.translate(failure) instanceof HttpProblem problem
                    && problem.code().equals(RoutedCall.ROUTE_CHANGED)) {
                throw new HttpProblem(409, "STANDBY", problem.getMessage());
            }
            throw ApiErrors.translate(failure);
        });
    }

    private List<ShardId> shardsOf(Route route) {
        KvQuery.Range range = HttpProblem.validated(() -> KvQuery.prefix(prefix));
        return RouteScan.shardsOf(route, range).keySet().stream().sorted().toList();
    }

    private CompletableFuture<HttpReply> open(List<ShardTarget> shards, String idEnding, Runnable check) {
        shards.forEach(this::requireWatchable);
        if (!after.isEmpty() && (after.size() != shards.size() || !afterEnding.equals(idEnding))) {
            throw startOver("the id is of other shards or ranges than those that have these keys now");
        }
        ChangeFeeds feeds = shards.get(0).cluster().changes();
        List<ChangeFeed> joined = new ArrayList<>();
        return CompletableFuture.runAsync(
                        () -> shards.forEach(
                                shard -> joined.add(feeds.join(call.account(), shard.descriptor(), call.text("slot")))),
                        call.executor())
                .thenCompose(ready -> {
                    List<CompletableFuture<ChangeStream.Source>> sources = new ArrayList<>();
                    for (int i = 0; i < shards.size(); i++) {
                        sources.add(source(
                                shards.get(i),
                                joined.get(i),
                                after.stream().skip(i).findFirst()));
                    }
                    return all(sources);
                })
                .handleAsync(
                        (sources, failure) -> {
                            if (failure != null) {
                                joined.forEach(feeds::leave);
                                throw ChangeStream.problem(failure);
                            }
                            return HttpReply.stream(EventText.CONTENT_TYPE, out -> {
                                out.closed().thenRun(() -> joined.forEach(feeds::leave));
                                new ChangeStream(sources, idEnding, limit, out, check, feeds.senders()).start();
                            });
                        },
                        call.executor());
    }

    private CompletableFuture<ChangeStream.Source> source(
            ShardTarget shard, ChangeFeed feed, Optional<ChangePosition> position) {
        Optional<Route> route =
                shard.route().filter(any -> shard.descriptor().application().equals(KvApplication.NAME));
        Optional<ShardId> own = Optional.of(shard.id());
        Predicate<Bytes> keys = key -> key.startsWith(prefix)
                && (route.isEmpty() || route.get().shardOf(key.toArray()).equals(own));
        return feed.open(position, prefix)
                .thenApply(start -> new ChangeStream.Source(
                        shard.id(), shard.route().isPresent(), feed, new ChangeCursor(start, keys)));
    }

    private void requireWatchable(ShardTarget shard) {
        if (shard.isGossip()) {
            throw new HttpProblem(
                    409,
                    "WRONG_ENGINE",
                    "shard " + shard.id() + " is a gossip shard, whose writes have no order to follow");
        }
        if (!prefix.isEmpty()) {
            shard.requireKv();
        }
    }

    private static HttpProblem startOver(String reason) {
        return new HttpProblem(
                410, RoutedCall.ROUTE_CHANGED, reason + "; watch without a position, and read the state again");
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
