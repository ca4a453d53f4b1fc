package io.quorate.server.http;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.handler.CrossOriginHandler;

/**
 * The other origins whose pages may call a port (CORS). This class only tells the browser so. {@link RequestGuard} decides what such a
 * page may do, because a browser sends some requests without asking first.
 */
public final class ListedOrigins {
    /** The origins that {@code quorate dev} allows. */
    public static final List<String> LOCALHOST = Stream.of("localhost", "127.0.0.1", "[::1]")
            .flatMap(host -> Stream.of("http://" + host + ":*", "https://" + host + ":*"))
            .toList();

    private static final String ANY_PORT = ":*";
    private static final int MAX_PORT = 65_535;
    private static final Pattern ORIGIN = Pattern.compile(
            "(https?)://([a-z0-9_-]+(?:\\.[a-z0-9_-]+)*\\.?|\\[[0-9a-f:]+])(:\\*|:[1-9][0-9]{0,4})?(/.*)?");

    /** Chromium keeps the answer to a preflight no longer. It grants nothing, since the guard checks each request. */
    private static final Duration PREFLIGHT_LIFETIME = Duration.ofHours(2);

    private final Optional<Pattern> pattern;

    /** @param origins each has passed {@link #check} */
    ListedOrigins(Collection<String> origins) {
        String alternatives = origins.stream().map(ListedOrigins::regexOf).collect(Collectors.joining("|"));
        this.pattern = origins.isEmpty()
                ? Optional.empty()
                : Optional.of(Pattern.compile(alternatives, Pattern.CASE_INSENSITIVE));
    }

    private static String regexOf(String origin) {
        return origin.endsWith(ANY_PORT)
                ? Pattern.quote(origin.replace(ANY_PORT, "")) + "(?::[0-9]{1,5})?"
                : Pattern.quote(origin);
    }

    /**
     * Returns its argument.
     *
     * @throws IllegalArgumentException unless it is an origin as a browser sends it, or one with {@code *} for its port
     */
    public static String check(String origin) {
        if (origin.equals("*") || origin.equalsIgnoreCase("null")) {
            throw new IllegalArgumentException("'" + origin
                    + "' would let any site call the node; list each origin, as in https://shop.example.com");
        }
        Matcher parts = ORIGIN.matcher(origin.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + origin + "' is not an origin; write http:// or https://, a host in"
                    + " ASCII without wildcards, and optionally a port or ':*'");
        }
        String port = Optional.ofNullable(parts.group(3)).orElse("");
        if (!port.isEmpty() && !port.equals(ANY_PORT) && Integer.parseInt(port.substring(1)) > MAX_PORT) {
            throw new IllegalArgumentException("the port of '" + origin + "' is above " + MAX_PORT);
        }
        String defaultPort = parts.group(1).equals("https") ? ":443" : ":80";
        String asSent = parts.group(1) + "://" + parts.group(2) + (port.equals(defaultPort) ? "" : port);
        if (!asSent.equals(origin)) {
            throw new IllegalArgumentException("write '" + origin + "' as '" + asSent
                    + "': an origin is in lower case, and has no path, final slash or default port");
        }
        return origin;
    }

    boolean isEmpty() {
        return pattern.isEmpty();
    }

    boolean contains(String origin) {
        return pattern.isPresent() && pattern.get().matcher(origin).matches();
    }

    /** Adds the headers of CORS to each answer of a handler, which must also answer the preflights. */
    Handler around(Handler handler) {
        if (pattern.isEmpty()) {
            return handler;
        }
        CrossOriginHandler cors = new CrossOriginHandler();
        cors.setAllowedOriginPatterns(Set.of(pattern.get().pattern()));
        cors.setAllowCredentials(false);
        cors.setAllowedMethods(Set.of("GET", "HEAD", "POST", "PUT", "DELETE"));
        cors.setAllowedHeaders(Set.of(
                "Authorization",
                "Content-Type",
                HttpRoute.IDEMPOTENCY_KEY,
                EventText.LAST_EVENT_ID,
                PortCall.TRACE_HEADER,
                "tracestate",
                "If-Match",
                "If-None-Match"));
        cors.setExposedHeaders(Set.of(
                "Retry-After",
                "WWW-Authenticate",
                "ETag",
                PortCall.ID_HEADER,
                "Quorate-Lsn",
                "Quorate-Missing",
                "Quorate-Siblings",
                "Quorate-Warning"));
        cors.setPreflightMaxAge(PREFLIGHT_LIFETIME);
        cors.setDeliverPreflightRequests(true);
        cors.setHandler(handler);
        return cors;
    }
}
