package io.quorate.server.http;

import io.quorate.statemachine.access.AccessRole;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One row of the route table.
 *
 * @param path a template in which {@code {name}} matches one segment, and a final {@code {name...}} matches the rest
 * @param role the least role that may call it; empty if anyone may
 * @param parameters the query parameters that it accepts
 * @param blocks whether the action needs a thread of its own
 * @param honoursIdempotencyKey whether the action applies a request once for each {@value #IDEMPOTENCY_KEY}, on whichever node it
 *     arrives and across restarts. Any other route that changes something refuses that header before its action runs
 */
public record HttpRoute(
        String method,
        String path,
        Optional<AccessRole> role,
        Lane lane,
        Set<String> parameters,
        boolean blocks,
        boolean honoursIdempotencyKey,
        AsyncAction action) {
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** Answers a request, or throws {@link HttpProblem}. */
    public interface Action {
        /** @throws IOException if the request's body cannot be read */
        HttpReply answer(HttpCall call) throws IOException;
    }

    /** Starts to answer a request. It may throw {@link HttpProblem}, or fail with it. */
    public interface AsyncAction {
        CompletableFuture<HttpReply> answer(HttpCall call) throws IOException;
    }

    public HttpRoute {
        parameters = Set.copyOf(parameters);
    }

    /** Creates a route whose action may block. */
    public HttpRoute(
            String method, String path, Optional<AccessRole> role, Lane lane, Set<String> parameters, Action action) {
        this(
                method,
                path,
                role,
                lane,
                parameters,
                true,
                false,
                call -> CompletableFuture.completedFuture(action.answer(call)));
    }

    /** Returns a route whose action must not block, because it runs on a thread that serves many connections. */
    public static HttpRoute async(
            String method,
            String path,
            Optional<AccessRole> role,
            Lane lane,
            Set<String> parameters,
            AsyncAction action) {
        return new HttpRoute(method, path, role, lane, parameters, false, false, action);
    }

    /** Returns the same route for an action that stores the request's idempotency key with its change. */
    public HttpRoute honouringIdempotencyKey() {
        return new HttpRoute(method, path, role, lane, parameters, blocks, true, action);
    }

    public HttpRoute withAction(AsyncAction other) {
        return new HttpRoute(method, path, role, lane, parameters, blocks, honoursIdempotencyKey, other);
    }

    /** Returns whether a request may change something. A reader's POST is a query with a body. */
    public boolean changes() {
        return !method.equals("GET") && !(method.equals("POST") && role.equals(Optional.of(AccessRole.READER)));
    }

    /** Returns whether this is the long poll of an outbox, whose answer may be dropped like a read's, because its events come again. */
    boolean receivesEvents() {
        return path.endsWith("/receive");
    }

    /** Returns a route that anyone may read. Its action must not block. */
    public static HttpRoute open(String path, Action action) {
        return new HttpRoute("GET", path, Optional.empty(), Lane.UNLIMITED, Set.of(), action);
    }

    /** Returns the template's variables if the path matches. Nothing is decoded or normalized, so a path has only one reading. */
    Optional<Map<String, String>> match(String rawPath) {
        Map<String, String> variables = new HashMap<>();
        int inTemplate = 0;
        int inPath = 0;
        for (int open = path.indexOf('{'); open >= 0; open = path.indexOf('{', inTemplate)) {
            if (!rawPath.regionMatches(inPath, path, inTemplate, open - inTemplate)) {
                return Optional.empty();
            }
            int start = inPath + open - inTemplate;
            int close = path.indexOf('}', open);
            boolean rest = path.charAt(close - 1) == '.';
            int slash = rest ? -1 : rawPath.indexOf('/', start);
            inPath = slash < 0 ? rawPath.length() : slash;
            if (inPath == start) {
                return Optional.empty();
            }
            variables.put(
                    path.substring(open + 1, rest ? close - "...".length() : close), rawPath.substring(start, inPath));
            inTemplate = close + 1;
        }
        int left = path.length() - inTemplate;
        return rawPath.length() - inPath == left && rawPath.regionMatches(inPath, path, inTemplate, left)
                ? Optional.of(variables)
                : Optional.empty();
    }
}
