package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.wire.EventDeletion;
import io.quorate.tables.wire.EventKey;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** The routes through which any program consumes an outbox. This node needs neither the application's jar nor a replica. Thread-safe. */
final class OutboxApi {
    static final String WAIT = "waitMillis";
    static final Set<String> RECEIVE_PARAMETERS = Set.of(WAIT);

    /** It is below the read timeouts of common HTTP clients, and the time that a stopping node gives its requests. */
    private static final long MAX_WAIT_MILLIS = 5000;

    /** A consumer that is forgotten begins again at the first key. */
    private static final int MAX_CONSUMERS = 4096;

    record Event(
            String id,
            String key,
            String revision,
            int position,
            @JsonRawValue String value,
            String receipt) {}

    record Batch(List<Event> events) {}

    /** Go writes an empty list as null. A record could not tell that from a missing field. */
    private static final class Acknowledgement {
        @JsonSetter(nulls = Nulls.AS_EMPTY, contentNulls = Nulls.FAIL)
        List<String> receipts;
    }

    private record Consumer(String caller, ShardId source, String outbox) {}

    /** In the order of their last use. Guarded by this. */
    private final Map<Consumer, JsonOutbox> consumers = new LinkedHashMap<>(16, 0.75f, true);

    CompletableFuture<HttpReply> receive(ShardTarget shard, HttpCall call) {
        return receive(call, deadline(call), List.of(shard.id()), id -> reach(shard));
    }

    RoutedCall.Attempt receiveOfRoute(HttpCall call) {
        long deadlineNanos = deadline(call);
        return routed -> receive(call, deadlineNanos, routed.route().shards(), reach(routed));
    }

    private static long deadline(HttpCall call) {
        if (!call.body().isEmpty()) {
            throw HttpProblem.invalid("this request takes no body; its only parameter is '" + WAIT + "'");
        }
        long waitMillis = call.number(WAIT, 0, MAX_WAIT_MILLIS).orElse(MAX_WAIT_MILLIS);
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    }

    private CompletableFuture<HttpReply> receive(
            HttpCall call, long deadlineNanos, List<ShardId> shards, JsonOutbox.Reach reach) {
        shards.forEach(shard -> call.reauthorize(AccessRole.WRITER, shard));
        JsonOutbox outbox = outbox(call);
        return outbox.receive(shards, reach, call.executor()).thenCompose(events -> {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (!events.isEmpty() || leftMillis <= 0) {
                return CompletableFuture.completedFuture(ApiJson.ok(
                        new Batch(events.stream().map(OutboxApi::event).toList())));
            }
            return outbox.arrival(shards, reach)
                    .completeOnTimeout(null, leftMillis, TimeUnit.MILLISECONDS)
                    .thenComposeAsync(woken -> receive(call, deadlineNanos, shards, reach), call.executor());
        });
    }

    private static Event event(JsonOutbox.Received event) {
        EventKey key = event.key();
        return new Event(
                key.id(), key.key(), Long.toString(key.revision()), key.position(), event.value(), event.receipt());
    }

    CompletableFuture<HttpReply> acknowledge(ShardTarget shard, HttpCall call) {
        Deletion deletion = new Deletion(call);
        return deletion.run(List.of(shard.id()), key -> shard.id(), id -> reach(shard));
    }

    /** The attempts run in here, so that only the last one's failure is judged. */
    RoutedCall.Attempt acknowledgeOfRoute(HttpCall call) {
        Deletion deletion = new Deletion(call);
        return first -> first.run(routed -> deletion.run(routed.route().shards(), routed::shardOf, reach(routed)))
                .exceptionally(failure -> {
                    RuntimeException cause = ApiErrors.translate(failure);
                    throw deletion.begun.get() && cause instanceof HttpProblem problem
                            ? HttpProblem.indeterminate(
                                    504,
                                    problem.code(),
                                    problem.getMessage() + "; some of the events are deleted, so repeat the request")
                            : cause;
                });
    }

    /** One request to acknowledge. */
    private final class Deletion {
        final JsonOutbox outbox;
        final List<String> receipts;
        final AtomicBoolean begun = new AtomicBoolean();

        Deletion(HttpCall call) {
            DataOptions.requireUnconditional(call);
            outbox = outbox(call);
            Acknowledgement body = ApiJson.readData(call, Acknowledgement.class);
            if (body == null || body.receipts == null) {
                throw HttpProblem.invalid("'receipts' is missing");
            }
            receipts = body.receipts;
        }

        CompletableFuture<HttpReply> run(
                List<ShardId> shards, Function<Bytes, ShardId> shardOfKey, JsonOutbox.Reach reach) {
            return CompletableFuture.allOf(outbox.acknowledge(receipts, shards, shardOfKey, reach).stream()
                            .map(outcome -> outcome.thenAccept(this::check))
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> HttpReply.empty(204));
        }

        private void check(AppendOutcome outcome) {
            if (!EventDeletion.succeeded(outcome)) {
                ApplicationApi.reply(outcome, refused -> {
                    throw new HttpProblem(
                            409, "REFUSED", refused.result().value().utf8());
                });
            }
            begun.set(true);
        }
    }

    private static CompletableFuture<ShardClient> reach(ShardTarget shard) {
        return CompletableFuture.completedFuture(shard.writer());
    }

    private static JsonOutbox.Reach reach(RoutedCall routed) {
        return id -> routed.reach(id).thenApply(ShardTarget::writer);
    }

    private synchronized JsonOutbox outbox(HttpCall call) {
        JsonOutbox outbox = consumers.computeIfAbsent(
                new Consumer(
                        call.caller().name(),
                        ApiInput.shard(call),
                        call.text("outbox").orElseThrow()),
                consumer -> new JsonOutbox(consumer.source(), consumer.outbox()));
        if (consumers.size() > MAX_CONSUMERS) {
            consumers.remove(consumers.keySet().iterator().next());
        }
        return outbox;
    }
}
