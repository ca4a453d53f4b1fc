package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Source;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.topology.ShardId;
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
    private static final String WAIT = "waitMillis";
    private static final String LEASE = "leaseMillis";
    private static final String EVENTS = "maxEvents";
    private static final String ATTEMPTS = "maxAttempts";

    private static final String LEASE_LOST = "LEASE_LOST";

    static final Set<String> RECEIVE_PARAMETERS = Set.of(WAIT, LEASE, EVENTS, ATTEMPTS);
    static final Set<String> EXTEND_PARAMETERS = Set.of(LEASE);

    /** It is below the read timeouts of common HTTP clients, and the time that a stopping node gives its requests. */
    private static final long MAX_WAIT_MILLIS = 5000;

    /** A consumer that is forgotten begins again at the first key. */
    private static final int MAX_CONSUMERS = 4096;

    record Event(
            String id,
            String key,
            String revision,
            int position,
            int attempt,
            String traceparent,
            @JsonRawValue String value,
            String receipt) {}

    record Batch(List<Event> events) {}

    /** Go writes an empty list as null. A record could not tell that from a missing field. */
    private static class Receipts {
        @JsonSetter(nulls = Nulls.AS_EMPTY, contentNulls = Nulls.FAIL)
        List<String> receipts;
    }

    private static final class Failure extends Receipts {
        @JsonSetter(nulls = Nulls.SKIP)
        String reason = "the consumer gave no reason";

        @JsonSetter(nulls = Nulls.SKIP)
        boolean setAside;
    }

    /** Checks a request, and returns what answers it from the present shards. */
    interface Operation extends Function<HttpCall, Function<Source, CompletableFuture<HttpReply>>> {}

    private record Consumer(String caller, ShardId source, String outbox) {}

    /** In the order of their last use. Guarded by this. */
    private final Map<Consumer, JsonOutbox> consumers = new LinkedHashMap<>(16, 0.75f, true);

    static CompletableFuture<HttpReply> onShard(Operation operation, ShardTarget shard, HttpCall call) {
        return operation
                .apply(call)
                .apply(new Source(
                        List.of(shard.id()), _ -> shard.id(), _ -> CompletableFuture.completedFuture(shard.writer())));
    }

    /** The attempts run in here, so that only the last one's failure is judged. */
    static RoutedCall.Attempt onRoute(Operation operation, HttpCall call) {
        Function<Source, CompletableFuture<HttpReply>> answer = operation.apply(call);
        RoutedCall.Attempt attempt = routed -> answer.apply(new Source(
                routed.route().shards(), routed::shardOf, id -> routed.reach(id).thenApply(ShardTarget::writer)));
        return answer instanceof Commands commands
                ? first -> first.run(attempt).exceptionally(commands::lastFailure)
                : attempt;
    }

    Function<Source, CompletableFuture<HttpReply>> receive(HttpCall call) {
        requireNoBody(call);
        long waitMillis = call.number(WAIT, 0, MAX_WAIT_MILLIS).orElse(MAX_WAIT_MILLIS);
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        LeaseTerms usual = LeaseTerms.DEFAULT;
        LeaseTerms terms = new LeaseTerms(
                call.number(EVENTS, 1, OutboxRequests.MAX_EVENTS)
                        .map(Long::intValue)
                        .orElse(usual.maxEvents()),
                leaseMillis(call),
                call.number(ATTEMPTS, 1, Integer.MAX_VALUE).map(Long::intValue).orElse(usual.maxAttempts()));
        JsonOutbox outbox = outbox(call);
        return source -> {
            Runnable authorize = () -> source.shards().forEach(shard -> call.reauthorize(AccessRole.WRITER, shard));
            authorize.run();
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            // The caller's token may be withdrawn during the wait.
            Source checked = new Source(source.shards(), source.shardOfKey(), shard -> {
                authorize.run();
                return source.reach().apply(shard);
            });
            return outbox.receive(checked, terms, leftMillis, call.executor())
                    .thenApply(events -> ApiJson.ok(
                            new Batch(events.stream().map(OutboxApi::event).toList())))
                    .exceptionally(failure -> {
                        throw problemOf(failure);
                    });
        };
    }

    private static void requireNoBody(HttpCall call) {
        if (!call.body().isEmpty()) {
            throw HttpProblem.invalid("this request takes no body");
        }
    }

    private static long leaseMillis(HttpCall call) {
        return call.number(LEASE, OutboxRequests.MIN_LEASE_MILLIS, OutboxRequests.MAX_LEASE_MILLIS)
                .orElse(LeaseTerms.DEFAULT.leaseMillis());
    }

    private static Event event(JsonOutbox.Received event) {
        EventKey key = event.key();
        return new Event(
                event.id(),
                key.key(),
                Long.toString(key.revision()),
                key.position(),
                event.attempt(),
                event.traceparent().orElse(null),
                event.value(),
                event.receipt());
    }

    Commands acknowledge(HttpCall call) {
        return settle(call, read(call, Receipts.class), Verdict.DONE, "");
    }

    Commands release(HttpCall call) {
        return settle(call, read(call, Receipts.class), Verdict.RELEASED, "");
    }

    Commands fail(HttpCall call) {
        Failure body = read(call, Failure.class);
        return settle(call, body, body.setAside ? Verdict.HOPELESS : Verdict.FAILED, body.reason);
    }

    private Commands settle(HttpCall call, Receipts body, Verdict verdict, String reason) {
        JsonOutbox outbox = outbox(call);
        return new Commands(source -> outbox.settle(source, body.receipts, verdict, reason));
    }

    Commands extend(HttpCall call) {
        Receipts body = read(call, Receipts.class);
        long leaseMillis = leaseMillis(call);
        JsonOutbox outbox = outbox(call);
        return new Commands(source -> outbox.extend(source, body.receipts, leaseMillis));
    }

    Commands resendRows(HttpCall call) {
        DataOptions.requireUnconditional(call);
        requireNoBody(call);
        JsonOutbox outbox = outbox(call);
        return new Commands(outbox::resendRows);
    }

    private static <T extends Receipts> T read(HttpCall call, Class<T> type) {
        DataOptions.requireUnconditional(call);
        T body = ApiJson.readData(call, type);
        if (body == null || body.receipts == null) {
            throw HttpProblem.invalid("'receipts' is missing");
        }
        return body;
    }

    /** The commands of one request, which may go to several shards. */
    static final class Commands implements Function<Source, CompletableFuture<HttpReply>> {
        private final Function<Source, List<CompletableFuture<Boolean>>> send;
        private final AtomicBoolean begun = new AtomicBoolean();

        private Commands(Function<Source, List<CompletableFuture<Boolean>>> send) {
            this.send = send;
        }

        @Override
        public CompletableFuture<HttpReply> apply(Source source) {
            List<CompletableFuture<Boolean>> answers = send.apply(source);
            return CompletableFuture.allOf(answers.stream()
                            .map(answer -> answer.thenRun(() -> begun.set(true)))
                            .toArray(CompletableFuture<?>[]::new))
                    .handle((_, failure) -> {
                        if (failure != null) {
                            throw problemOf(failure);
                        } else if (!answers.stream().allMatch(CompletableFuture::join)) {
                            throw new HttpProblem(
                                    409,
                                    LEASE_LOST,
                                    "the lease of some of these events has ended, and another consumer may have them");
                        }
                        return HttpReply.empty(204);
                    });
        }

        private HttpReply lastFailure(Throwable failure) {
            RuntimeException cause = ApiErrors.translate(failure);
            throw begun.get()
                            && cause instanceof HttpProblem problem
                            && !problem.code().equals(LEASE_LOST)
                    ? HttpProblem.indeterminate(
                            504, problem.code(), problem.getMessage() + "; a part of the request is done, so repeat it")
                    : cause;
        }
    }

    private static RuntimeException problemOf(Throwable failure) {
        RuntimeException cause = ApiErrors.translate(failure);
        if (cause instanceof TypedShard.NoResultException none) {
            ApplicationApi.reply(none.outcome(), refused -> {
                throw new HttpProblem(409, "REFUSED", refused.result().value().utf8());
            });
        }
        return cause;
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
