package io.quorate.server.http;

import io.quorate.server.users.HttpCallers;
import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.client.trace.Stage;
import io.quorate.statemachine.client.trace.Tracing;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.resource.HeapShares;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each request of one port through routing, authorization, limits and the audit log. It runs on the threads that serve the
 * connections and never blocks them: an action that {@linkplain HttpRoute#blocks blocks} gets a thread once its body has arrived.
 */
final class Dispatcher {
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);
    private static final int MIN_GZIP_BYTES = 4096;
    private static final Pattern ACCEPTS_GZIP = Pattern.compile("\\bgzip\\s*(,|$)");

    /** A larger request is parsed on a thread of its own, and a larger answer counts towards {@link #answers}. */
    private static final int LARGE_BYTES = 16 << 10;

    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);

    private final List<HttpRoute> routes;
    private final RequestGuard guard;
    private final HttpCallers callers;
    private final HttpMetrics metrics;
    private final AcceptedRequests accepted;
    private final AnswerBudget answers;
    private final StreamPlaces streams;
    private final Http2Budget http2;
    private final Map<Lane, LaneLimiter> limiters = new EnumMap<>(Lane.class);
    private final Map<Lane, LaneQueues> queues = new EnumMap<>(Lane.class);
    private volatile Supplier<Optional<CallLog>> calls = Optional::empty;

    /** The state of one request, which passes from thread to thread. */
    private static final class Exchange {
        final Request request;
        final Response response;
        final long startNanos = System.nanoTime();
        final long id = Tracing.newId();
        /** Run when the action and the response have both ended, even if the client left earlier. */
        final List<Runnable> releases = new ArrayList<>();

        /** Completes if the stream of an HTTP/2 request is reset, or loses its connection. */
        final CompletableFuture<Void> aborted = new CompletableFuture<>();

        Optional<HttpProblem> overload = Optional.empty();
        Optional<HttpRoute> route = Optional.empty();
        Optional<HttpCall> call = Optional.empty();
        Optional<PortCall> reported = Optional.empty();
        Optional<HttpProblem> problem = Optional.empty();

        Exchange(Request request, Response response) {
            this.request = request;
            this.response = response;
        }

        boolean changes() {
            return route.map(HttpRoute::changes)
                    .orElseGet(() -> !List.of("GET", "HEAD").contains(request.getMethod()));
        }
    }

    Dispatcher(
            List<HttpRoute> routes,
            RequestGuard guard,
            HttpCallers callers,
            HttpMetrics metrics,
            AcceptedRequests accepted,
            HeapShares heap) {
        // The most frequent requests are matched first.
        this.routes = routes.stream()
                .sorted(Comparator.comparing(route -> route.lane() != Lane.KEYS))
                .toList();
        this.guard = guard;
        this.callers = callers;
        this.metrics = metrics;
        this.accepted = accepted;
        this.answers = new AnswerBudget(heap);
        this.streams = new StreamPlaces(heap);
        this.http2 = new Http2Budget(heap);
        for (Lane lane : Lane.values()) {
            if (lane.maxRunning > 0) {
                limiters.put(lane, new LaneLimiter(lane, System::nanoTime));
            }
            if (lane.maxRunning > 0 && lane != Lane.STREAMS) {
                queues.put(lane, new LaneQueues(lane, heap));
            }
        }
    }

    void reportCallsTo(Supplier<Optional<CallLog>> log) {
        calls = log;
    }

    void handle(Request request, Response response, Callback callback) {
        // The idle timeout is for clients that stall. A handler that waits for the cluster has its own.
        request.addIdleTimeoutListener(timeout -> false);
        Exchange exchange = new Exchange(request, response);
        if (HttpVersions.isHttp2(request)) {
            Optional<Http2Budget.Claim> claim = http2.claim(request);
            if (claim.isEmpty()) {
                callback.failed(new Request.Handler.AbortException("too many refusals are unread"));
                return;
            }
            exchange.releases.add(claim.get().release());
            exchange.overload = claim.get().refusal();
            request.addFailureListener(_ -> exchange.aborted.complete(null));
        }
        metrics.opened();
        CompletableFuture.completedFuture(exchange)
                .thenCompose(this::route)
                .exceptionally(failure -> problem(exchange, Completions.cause(failure)))
                .thenCompose(reply -> send(exchange, reply, accepted.isStopping()))
                .whenComplete((sent, failure) -> {
                    metrics.closed();
                    exchange.releases.forEach(Runnable::run);
                    complete(callback, failure);
                });
    }

    private static void complete(Callback callback, Throwable failure) {
        if (failure == null) {
            callback.succeeded();
        } else {
            callback.failed(Completions.cause(failure));
        }
    }

    private HttpReply problem(Exchange exchange, Throwable failure) {
        if (failure instanceof HttpProblem problem) {
            metrics.failed(problem);
            return refusal(exchange, problem);
        }
        log.error(
                "{} {} failed",
                exchange.request.getMethod(),
                exchange.route.map(HttpRoute::path).orElse("request"),
                failure);
        return refusal(
                exchange,
                HttpProblem.indeterminate(
                                500, "INTERNAL", "failed: " + failure.getMessage() + "; the node's log has more")
                        .forLimitedCallers("failed: " + StoredText.ofAnyShard(String.valueOf(failure.getMessage()))));
    }

    private static HttpReply refusal(Exchange exchange, HttpProblem whole) {
        HttpProblem problem = exchange.call.map(call -> call.shown(whole)).orElse(whole);
        exchange.problem = Optional.of(problem);
        // An error that Jetty finds itself has no route.
        if (exchange.route.map(route -> route.lane() == Lane.STREAMS).orElseGet(() -> !exchange.changes())) {
            HttpFields headers = exchange.request.getHeaders();
            Optional<String> lastId = Optional.ofNullable(headers.get(EventText.LAST_EVENT_ID));
            if (EventText.mustStream(problem, Optional.ofNullable(headers.get("Accept")), lastId)) {
                return HttpReply.of(200, EventText.CONTENT_TYPE, Bytes.utf8(EventText.retry(problem, lastId)))
                        .with("X-Accel-Buffering", "no");
            }
        }
        // Other routes leave no record, and the repeat of a write gets the same body.
        boolean hasId =
                exchange.call.isEmpty() || PortCall.isOne(exchange.call.get().route());
        return problem.reply(
                exchange.changes(), Optional.of(CallTag.text(exchange.id)).filter(_ -> hasId));
    }

    private CompletableFuture<HttpReply> route(Exchange exchange) {
        Request request = exchange.request;
        if (exchange.overload.isPresent()) {
            throw exchange.overload.get();
        } else if (isPreflight(request)) {
            return CompletableFuture.completedFuture(guard.preflight(request));
        } else if (request.getHttpURI().getFragment() != null) {
            throw new HttpProblem(
                    400, "MALFORMED", "the URL has a fragment; in a key, send '#' as %23 or use encoding=base64url");
        }
        String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
        String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
        for (HttpRoute route : routes) {
            Optional<Map<String, String>> variables =
                    route.method().equals(method) ? route.match(path) : Optional.empty();
            if (variables.isPresent()) {
                exchange.route = Optional.of(route);
                boolean crossOrigin = guard.isFromListedOrigin(request);
                return HttpCall.senderOf(request, crossOrigin, callers).thenCompose(sender -> {
                    exchange.call = Optional.of(new HttpCall(request, route, variables.get(), sender, guard, answers));
                    return checkAndServe(exchange, exchange.call.get(), crossOrigin);
                });
            }
        }
        List<String> allowed = routes.stream()
                .filter(route -> route.match(path).isPresent())
                .map(route -> route.method().equals("GET") ? "GET, HEAD" : route.method())
                .toList();
        if (allowed.isEmpty()) {
            throw new HttpProblem(
                    404,
                    "UNKNOWN_ROUTE",
                    "no route " + path
                            + "; the 'http' port has /metrics, /health, /ready, /serving and the routes in /api/v1/openapi.json");
        }
        String methods = String.join(", ", allowed);
        HttpProblem problem =
                new HttpProblem(405, "METHOD_NOT_ALLOWED", path + " takes " + methods + ", not " + method);
        return CompletableFuture.completedFuture(problem(exchange, problem).with("Allow", methods));
    }

    private CompletableFuture<HttpReply> checkAndServe(Exchange exchange, HttpCall call, boolean crossOrigin) {
        if (PortCall.isOne(call.route())) {
            exchange.reported = calls.get().map(log -> PortCall.arrived(call, exchange.id, exchange.startNanos, log));
        }
        guard.check(call, crossOrigin);
        exchange.reported.ifPresent(PortCall::authorized);
        return serve(exchange, call);
    }

    private static boolean isPreflight(Request request) {
        return request.getMethod().equals("OPTIONS")
                && request.getHeaders().contains(HttpHeader.ORIGIN)
                && request.getHeaders().contains(HttpHeader.ACCESS_CONTROL_REQUEST_METHOD);
    }

    private CompletableFuture<HttpReply> serve(Exchange exchange, HttpCall call) {
        Lane lane = call.route().lane();
        refuseIgnoredKey(call);
        if (lane == Lane.KEYS || lane == Lane.ADMIN) {
            accepted.enter();
            exchange.releases.add(accepted::leave);
        }
        if (lane.carriesData() || lane == Lane.ADMIN) {
            accepted.requireServing();
        }
        boolean confirms = lane == Lane.ADMIN && !RequestGuard.actsAsOperator(call);
        CompletableFuture<Void> received = admitAndRead(exchange, call, confirms ? Lane.CONFIRMATIONS : lane);
        // A writer only confirms slots, and could flood the audit log with that.
        Function<Void, CompletableFuture<HttpReply>> action = ready -> {
            exchange.reported.ifPresent(it -> it.times().enter(Stage.SHARD, System.nanoTime()));
            return lane == Lane.ADMIN && !confirms ? audited(exchange.request, call) : answer(call);
        };
        return received.thenCompose(
                        ready -> call.route().blocks() || call.body().length() > LARGE_BYTES
                                ? received.thenComposeAsync(action, call.executor())
                                : action.apply(ready))
                .thenApply(reply -> lane == Lane.KEYS ? reserved(exchange, call, reply) : reply);
    }

    /** A caller that sends a key repeats its request without looking, so a route must not act on it and forget the key. */
    private static void refuseIgnoredKey(HttpCall call) {
        HttpRoute route = call.route();
        if (route.changes()
                && !route.honoursIdempotencyKey()
                && call.header(HttpRoute.IDEMPOTENCY_KEY).isPresent()) {
            throw HttpProblem.invalid(route.method() + " " + route.path() + " does not take an "
                    + HttpRoute.IDEMPOTENCY_KEY + ", because it cannot store one; send the request without it,"
                    + " and read the present state before you repeat it");
        }
    }

    private CompletableFuture<Void> admitAndRead(Exchange exchange, HttpCall call, Lane lane) {
        if (lane.maxRunning == 0) {
            return CompletableFuture.completedFuture(null);
        }
        limiters.get(lane).enter(call.account());
        boolean checked = call.route().lane().reachesCluster();
        if (checked) {
            call.readQuery();
        }
        int bodyBytes = checked ? call.checkBody() : 0;
        if (lane == Lane.STREAMS) {
            long requestBytes =
                    bodyBytes + exchange.request.getHttpURI().getPathQuery().length();
            exchange.releases.add(streams.enter(
                    call.account(),
                    call.caller().user().isPresent(),
                    StreamPlaces.bytesOf(call.route(), requestBytes)));
            return call.readBody();
        }
        LaneQueues queue = queues.get(lane);
        LaneQueues.Ticket ticket = queue.enter(LaneQueues.Demand.of(call, bodyBytes));
        exchange.releases.add(() -> queue.leave(ticket));
        if (!ticket.admitted.isDone() && lane != Lane.METRICS) {
            Scheduler.Task timeout = exchange.request
                    .getComponents()
                    .getScheduler()
                    .schedule(() -> ticket.admitted.completeExceptionally(LaneQueues.full()), QUEUE_TIMEOUT);
            exchange.releases.add(timeout::cancel);
        }
        if (!checked) {
            return ticket.admitted;
        }
        return ticket.admitted
                .thenCompose(ready -> {
                    if (call.route().changes()) {
                        // A change that leaves the queue during a stop might not have the time to finish.
                        accepted.requireServing();
                    }
                    return call.readBody();
                })
                .thenRun(() -> {
                    if (call.body().length() < bodyBytes) {
                        queue.shrink(
                                ticket, LaneQueues.Demand.of(call, call.body().length()));
                    }
                });
    }

    /** Bounds the memory that slow readers of all shards hold together. The answer to a write cannot be refused any more. */
    private HttpReply reserved(Exchange exchange, HttpCall call, HttpReply reply) {
        int bytes = reply.body().length();
        if (bytes > LARGE_BYTES) {
            AnswerBudget.Hold hold = exchange.changes() && !call.route().receivesEvents()
                    ? answers.hold(call.account(), bytes)
                    : answers.tryHold(call.account(), bytes)
                            .orElseThrow(() -> new HttpProblem(
                                    503,
                                    "BUSY",
                                    "clients have yet to read earlier answers, which fill this caller's share of "
                                            + answers.capacity() + " bytes"));
            exchange.releases.add(hold::release);
        }
        return reply;
    }

    private static CompletableFuture<HttpReply> answer(HttpCall call) {
        try {
            return call.route().action().answer(call).thenApply(reply -> compressed(call, call.shown(reply)));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(BodyReader.incomplete());
        } catch (HttpProblem problem) {
            return CompletableFuture.failedFuture(problem);
        }
    }

    private static HttpReply compressed(HttpCall call, HttpReply reply) {
        boolean compress = call.route().lane() == Lane.STATUS
                && reply.body().length() >= MIN_GZIP_BYTES
                && call.header("Accept-Encoding")
                        .filter(ACCEPTS_GZIP.asPredicate())
                        .isPresent();
        return compress ? reply.gzipped() : reply;
    }

    private CompletableFuture<HttpReply> audited(Request request, HttpCall call) {
        // The log truncates long lines, so padding must not push the arguments out.
        String action = (request.getMethod() + " " + request.getHttpURI().getPathQuery() + " "
                        + call.body().utf8())
                .replaceAll("\\s+", " ")
                .replaceAll("&+", "&")
                .strip();
        guard.access().audit(call.caller(), action);
        return answer(call).whenComplete((reply, failure) -> {
            if (Completions.cause(failure) instanceof HttpProblem problem) {
                guard.access().audit(call.caller(), call.describe() + " failed (" + problem.getMessage() + ")");
            }
        });
    }

    /** Answers the errors that Jetty finds itself, such as a malformed request. Jetty closes a connection of HTTP/1.1 after them. */
    boolean handleError(Request request, Response response, Callback callback) {
        boolean shared = HttpVersions.isHttp2(request);
        if (shared && request.getAttribute(ErrorHandler.ERROR_EXCEPTION) instanceof EOFException reset) {
            // A client that cancels a request gets no answer, and the metrics must not show a failure of the node.
            callback.failed(reset);
            return true;
        }
        int status = response.getStatus();
        String detail =
                Objects.toString(request.getAttribute(ErrorHandler.ERROR_MESSAGE), HttpStatus.getMessage(status));
        HttpProblem problem = switch (status) {
            case 414, 431 ->
                new HttpProblem(
                        status,
                        "TOO_LARGE",
                        "the URL and the headers may have at most " + NodeHttpServer.MAX_HEADER_BYTES + " bytes");
            case 500, 503 -> HttpProblem.indeterminate(500, "INTERNAL", detail);
            default ->
                new HttpProblem(
                        status, "MALFORMED", detail + "; if a key is the cause, send it with encoding=base64url");
        };
        Exchange exchange = new Exchange(request, response);
        send(exchange, problem(exchange, problem), !shared)
                .whenComplete((sent, failure) -> complete(callback, failure));
        return true;
    }

    private CompletableFuture<Void> send(Exchange exchange, HttpReply reply, boolean close) {
        long now = System.nanoTime();
        metrics.answered(exchange.route, reply.status(), now - exchange.startNanos);
        exchange.reported.ifPresent(call -> call.answered(exchange.problem, now));
        exchange.response.getHeaders().put(PortCall.ID_HEADER, CallTag.text(exchange.id));
        Request request = exchange.request;
        ResponseWriter writer = new ResponseWriter(request, exchange.response, reply, close);
        if (reply.producer().isEmpty()) {
            return writer.write(true, reply.body());
        }
        HttpStream stream = new HttpStream(
                writer,
                request.getConnectionMetaData().getConnector().getServer().getThreadPool());
        accepted.add(stream);
        if (request.getMethod().equals("HEAD")) {
            stream.close();
        }
        try {
            reply.producer().get().accept(stream);
        } catch (RuntimeException e) {
            log.error("the stream of {} failed", request.getHttpURI().getPath(), e);
            stream.close();
        }
        exchange.aborted.thenRun(stream::close);
        return stream.ended();
    }

    boolean refusesStreams() {
        return streams.refusesAny();
    }
}
