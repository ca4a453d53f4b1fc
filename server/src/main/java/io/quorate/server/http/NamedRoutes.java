package io.quorate.server.http;

import io.quorate.statemachine.access.Permission;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Knows the routes whose path names a request of a service. A caller with permissions in place of a role can use no other route. */
final class NamedRoutes {
    private static final String SERVICE = "/api/v1/shards/{shard}/";
    private static final Pattern NAMED =
            Pattern.compile(Pattern.quote(SERVICE) + "(commands|queries|watches|outboxes)/\\{(\\w+)}(/[a-z-]+)?");

    private NamedRoutes() {}

    /** Returns the permission that opens a call on the route or shard in its path; empty if only a role does. */
    static Optional<Permission> permissionOf(HttpCall call) {
        String path = call.route().path();
        if (path.equals(SERVICE + "openapi.json")) {
            return Optional.of(Permission.DESCRIPTION);
        }
        Matcher named = NAMED.matcher(path);
        if (!named.matches()) {
            return Optional.empty();
        }
        return call.text(named.group(2)).map(name -> switch (named.group(1)) {
            case "commands" -> Permission.command(name);
            case "outboxes" -> Permission.outbox(name);
            default -> Permission.query(name);
        });
    }
}
