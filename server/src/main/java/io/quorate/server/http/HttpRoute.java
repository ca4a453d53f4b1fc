package io.quorate.server.http;

import io.quorate.statemachine.access.AccessRole;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One row of the route table.
 *
 * @param path a template in which {@code {name}} matches one segment, and a final {@code {name...}} matches the rest
 * @param role the least role that may call it; empty if anyone may
 * @param parameters the query parameters that it accepts
 */
public record HttpRoute(
        String method, String path, Optional<AccessRole> role, Lane lane, Set<String> parameters, Action action) {
    /** Answers a request, or throws {@link HttpProblem}. */
    public interface Action {
        /** @throws IOException if the request's body cannot be read */
        HttpReply answer(HttpCall call) throws IOException;
    }

    public HttpRoute {
        parameters = Set.copyOf(parameters);
    }

    /** Returns a route that anyone may read. Its action must not block. */
    public static HttpRoute open(String path, Action action) {
        return new HttpRoute("GET", path, Optional.empty(), Lane.UNLIMITED, Set.of(), action);
    }

    /** Returns the template's variables if the path matches. Nothing is decoded or normalized, so a path has only one reading. */
    Optional<Map<String, String>> match(String rawPath) {
        String[] template = path.split("/", -1);
        String[] segments = rawPath.split("/", path.endsWith("...}") ? template.length : -1);
        if (segments.length != template.length) {
            return Optional.empty();
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < template.length; i++) {
            if (template[i].startsWith("{") && !segments[i].isEmpty()) {
                variables.put(template[i].substring(1, template[i].length() - 1).replace("...", ""), segments[i]);
            } else if (!template[i].equals(segments[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
