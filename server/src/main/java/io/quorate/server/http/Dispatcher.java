package io.quorate.server.http;

import io.quorate.statemachine.access.AccessRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes each request of one port through routing, authorization, limits and the audit log. No thread waits for a slow reader. */
final class Dispatcher {
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);
    private static final int MIN_GZIP_BYTES = 4096;
    private static final Pattern ACCEPTS_GZIP = Pattern.compile("\\bgzip\\s*(,|$)");

    /** Values and error messages hold users' bytes, which a browser must neither run nor give to another origin. */
    private static final Map<String, String> DEFAULT_HEADERS = Map.of(
            "Cache-Control", "no-store",
            "X-Content-Type-Options", "nosniff",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");

    private final List<HttpRoute> routes;
    private final RequestGuard guard;
    private final Map<Lane, LaneLimiter> limiters = new EnumMap<>(Lane.class);

    Dispatcher(List<HttpRoute> routes, RequestGuard guard) {
        this.routes = List.copyOf(routes);
        this.guard = guard;
        for (Lane lane : Lane.values()) {
            if (lane.maxRunning > 0) {
                limiters.put(lane, new LaneLimiter(lane, System::nanoTime));
            }
        }
    }

    void handle(Request request, Response response, Callback callback) {
        // The idle timeout is for clients that stall. A handler that waits for the cluster has its own.
        request.addIdleTimeoutListener(timeout -> false);
        send(request, response, answerOrProblem(request), callback);
    }

    private HttpReply answerOrProblem(Request request) {
        String method = request.getMethod();
        try {
            return route(request);
        } catch (HttpProblem problem) {
            return problem.reply(method);
        } catch (IOException e) {
            return new HttpProblem(400, "INCOMPLETE", "the request's body stalled, was cut off or is malformed")
                    .reply(method);
        } catch (RuntimeException e) {
            log.error("{} {} failed", method, request.getHttpURI().getPath(), e);
            return HttpProblem.indeterminate(500, "INTERNAL", "failed: " + e.getMessage() + "; the node's log has more")
                    .reply(method);
        }
    }

    private HttpReply route(Request request) throws IOException {
        if (request.getHttpURI().getFragment() != null) {
            throw new HttpProblem(
                    400, "MALFORMED", "the URL has a fragment; in a key, send '#' as %23 or use encoding=base64url");
        }
        String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
        String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
        List<String> allowed = new ArrayList<>();
        for (HttpRoute route : routes) {
            Optional<Map<String, String>> variables = route.match(path);
            if (variables.isPresent() && route.method().equals(method)) {
                return serve(request, new HttpCall(request, route, variables.get(), guard));
            } else if (variables.isPresent()) {
                allowed.add(route.method().equals("GET") ? "GET, HEAD" : route.method());
            }
        }
        if (allowed.isEmpty()) {
            throw new HttpProblem(
                    404,
                    "UNKNOWN_ROUTE",
                    "no route " + path
                            + "; the 'http' port has /metrics, /health, /ready and the routes in /api/v1/openapi.json");
        }
        String methods = String.join(", ", allowed);
        return new HttpProblem(405, "METHOD_NOT_ALLOWED", path + " takes " + methods + ", not " + method)
                .reply(method)
                .with("Allow", methods);
    }

    private HttpReply serve(Request request, HttpCall call) throws IOException {
        Lane lane = call.route().lane();
        guard.check(call);
        boolean confirms = lane == Lane.ADMIN && !call.caller().hasOnAnyShard(AccessRole.OPERATOR);
        LaneLimiter limiter = limiters.get(confirms ? Lane.CONFIRMATIONS : lane);
        if (limiter != null) {
            limiter.enter(call.caller().authenticated() ? call.caller().name() : Request.getRemoteAddr(request));
            Request.addCompletionListener(request, failure -> limiter.leave());
        }
        if (lane.reachesCluster()) {
            call.readQuery();
            call.readBody();
        }
        // A writer only confirms slots, and could flood the audit log with that.
        HttpReply reply = lane == Lane.ADMIN && !confirms
                ? audited(request, call)
                : call.route().action().answer(call);
        boolean compress = lane == Lane.STATUS
                && reply.body().length() >= MIN_GZIP_BYTES
                && call.header("Accept-Encoding")
                        .filter(ACCEPTS_GZIP.asPredicate())
                        .isPresent();
        return compress ? reply.gzipped() : reply;
    }

    private HttpReply audited(Request request, HttpCall call) throws IOException {
        // The log truncates long lines, so padding must not push the arguments out.
        String action = (request.getMethod() + " " + request.getHttpURI().getPathQuery() + " "
                        + call.body().utf8())
                .replaceAll("\\s+", " ")
                .replaceAll("&+", "&")
                .strip();
        guard.access().audit(call.caller(), action);
        try {
            return call.route().action().answer(call);
        } catch (HttpProblem problem) {
            guard.access().audit(call.caller(), call.describe() + " failed (" + problem.getMessage() + ")");
            throw problem;
        }
    }

    /** Answers the errors that Jetty finds itself, such as a malformed request. */
    static boolean handleError(Request request, Response response, Callback callback) {
        int status = response.getStatus();
        String detail =
                Objects.toString(request.getAttribute(ErrorHandler.ERROR_MESSAGE), HttpStatus.getMessage(status));
        HttpProblem problem =
                switch (status) {
                    case 414, 431 ->
                        new HttpProblem(
                                status,
                                "TOO_LARGE",
                                "the URL and the headers may have at most " + NodeHttpServer.MAX_HEADER_BYTES
                                        + " bytes");
                    case 500, 503 -> HttpProblem.indeterminate(500, "INTERNAL", detail);
                    default ->
                        new HttpProblem(
                                status,
                                "MALFORMED",
                                detail + "; if a key is the cause, send it with encoding=base64url");
                };
        send(request, response, problem.reply(request.getMethod()), callback);
        return true;
    }

    private static void send(Request request, Response response, HttpReply reply, Callback callback) {
        response.setStatus(reply.status());
        DEFAULT_HEADERS.forEach(response.getHeaders()::put);
        reply.headers().forEach(response.getHeaders()::put);
        if (!request.consumeAvailable()) {
            response.getHeaders().put("Connection", "close");
        }
        Scheduler.Task deadline = disconnectAfter(request, NodeHttpServer.CLIENT_TIMEOUT);
        response.write(true, reply.body().buffer(), Callback.from(deadline::cancel, callback));
    }

    /** Bounds a transfer as a whole; the idle timeout alone would let a client trickle forever. */
    static Scheduler.Task disconnectAfter(Request request, Duration timeout) {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        return request.getComponents().getScheduler().schedule(connection::close, timeout);
    }
}
