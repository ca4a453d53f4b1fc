package io.quorate.server.http;

import io.quorate.server.tls.TlsMaterial;
import io.quorate.server.users.Identity;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.Permission;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.node.check.NodeCertificate;
import io.quorate.topology.ShardId;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call a route, and audits refusals. A browser reaches loopback ports and presents client certificates for any page
 * that it shows, so the checks of origin and host apply to every caller, and to reads as well. A page of a {@linkplain
 * ListedOrigins listed origin} gets nothing from that certificate, and reaches only the data of shards. Thread-safe.
 */
final class RequestGuard {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|::1|(0:){7}1");
    private static final Pattern PORT_AND_BRACKETS = Pattern.compile(":[0-9]*$|[\\[\\]]");
    private static final String CHANGES_OFF =
            "HTTP listens beyond the loopback interface, so it makes no changes until the node has an access policy";

    private static final String FOREIGN_ORIGIN = "FOREIGN_ORIGIN";
    private static final String ACCEPTED_HOST = RequestGuard.class.getName() + ".acceptedHost";

    private final InetSocketAddress listen;
    private final Optional<TlsMaterial> tls;
    private final Supplier<AccessControl> access;
    private final Set<String> furtherHosts;
    private final ListedOrigins origins;

    RequestGuard(
            InetSocketAddress listen,
            Optional<TlsMaterial> tls,
            Supplier<AccessControl> access,
            HttpSettings settings) {
        this.furtherHosts = settings.furtherHosts();
        this.origins = new ListedOrigins(settings.origins());
        this.listen = listen;
        this.tls = tls;
        this.access = access;
    }

    AccessControl access() {
        return access.get();
    }

    ListedOrigins origins() {
        return origins;
    }

    /** Returns whether a request comes from a listed origin that is not the port's own. */
    boolean isFromListedOrigin(Request request) {
        String origin = origins.isEmpty() ? null : request.getHeaders().get(HttpHeader.ORIGIN);
        return origin != null && origins.contains(origin) && !isOwnOrigin(origin, HttpVersions.hostOf(request));
    }

    /** Answers a browser that asks whether a page may send a request. The page learns more from that request's own refusal. */
    HttpReply preflight(Request request) {
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (!origins.contains(origin)) {
            throw new HttpProblem(403, FOREIGN_ORIGIN, unlisted(origin, HttpVersions.hostOf(request)));
        }
        return HttpReply.empty(204);
    }

    /**
     * @param crossOrigin the result of {@link #isFromListedOrigin}
     * @throws HttpProblem if the call is refused
     */
    void check(HttpCall call, boolean crossOrigin) {
        if (crossOrigin) {
            checkListedOrigin(call);
        }
        if (call.route().lane().reachesCluster()) {
            String host = call.host().toLowerCase(Locale.ROOT);
            checkHost(call, host);
            if (!crossOrigin) {
                checkOwnOrigin(call, host);
            }
            checkExposure(call);
        }
        call.route().role().filter(role -> !admitsForNow(call, role)).ifPresent(role -> require(call, role));
    }

    /** Returns whether an admitted call is an operator's. The operator of one shard may be only a writer of the shard in the path. */
    static boolean actsAsOperator(HttpCall call) {
        Caller caller = call.caller();
        return caller.has(AccessRole.OPERATOR)
                || caller.hasOnAnyShard(AccessRole.OPERATOR)
                        && (RouteScope.of(call.route()) != RouteScope.PATH
                                || caller.has(AccessRole.OPERATOR, shardInPath(call)));
    }

    /** Returns whether a call was admitted although its caller has no role on the name in the path, which may be a route's. */
    static boolean awaitsRoute(HttpCall call) {
        Optional<AccessRole> role =
                call.route().role().filter(needed -> !call.caller().has(needed));
        return role.isPresent()
                && !call.caller().isLimited()
                && RouteScope.isRoutable(call.route())
                && !call.caller().has(role.get(), shardInPath(call));
    }

    private static ShardId shardInPath(HttpCall call) {
        return HttpProblem.validated(() -> new ShardId(call.text("shard").orElseThrow()));
    }

    private static boolean admitsForNow(HttpCall call, AccessRole role) {
        return call.caller().has(role)
                || (RouteScope.of(call.route()) == RouteScope.BODY || RouteScope.isRoutable(call.route()))
                        && call.caller().hasOnAnyShard(role);
    }

    /** Demands a role on the shard in the path if that is the route's scope, and otherwise on the whole cluster. */
    void require(HttpCall call, AccessRole role) {
        Caller caller = accepted(call, call.identity());
        if (caller.has(role) || requirePermission(call, caller, role)) {
            return;
        }
        if (caller.shards().equals(ShardRoles.NONE) || RouteScope.of(call.route()) != RouteScope.PATH) {
            throw denial(caller, access().deny(caller, role, call.describe()));
        }
        require(call, call.identity(), role, shardInPath(call));
    }

    /** @throws HttpProblem with the cause, if the caller's token was not accepted */
    private Caller accepted(HttpCall call, Identity identity) {
        identity.flaw().ifPresent(flaw -> {
            if (flaw.passing()) {
                throw new HttpProblem(503, "TOKEN_UNCHECKED", flaw.reason());
            }
            access().auditRefusal(identity.caller(), call.describe() + ": " + flaw.reason());
            throw new HttpProblem(401, "UNAUTHENTICATED", flaw.reason());
        });
        return identity.caller();
    }

    void require(HttpCall call, Identity identity, AccessRole role, ShardId shard) {
        Caller caller = accepted(call, identity);
        if (!caller.has(role, shard) && !requirePermission(call, caller, role)) {
            throw denial(caller, access().deny(caller, role, shard, call.describe()));
        }
    }

    /**
     * Returns true if a permission stands in for a role. It covers each shard that the name in the path leads to, so it follows splits.
     *
     * @throws HttpProblem if a permission would do, and a limited caller lacks it
     */
    private boolean requirePermission(HttpCall call, Caller caller, AccessRole role) {
        if (!caller.isLimited() || !AccessRole.WRITER.includes(role)) {
            return false;
        }
        Optional<Permission> needed = NamedRoutes.permissionOf(call);
        if (needed.isPresent() && !caller.may(needed.get(), shardInPath(call))) {
            throw denial(
                    caller,
                    access().deny(caller, needed.get(), shardInPath(call).value()));
        }
        return needed.isPresent();
    }

    private static HttpProblem denial(Caller caller, String message) {
        return caller.authenticated()
                ? new HttpProblem(403, PermissionDeniedException.ERROR, message)
                : new HttpProblem(401, "UNAUTHENTICATED", message);
    }

    /** Returns the caller without its role if this port shows it the status, but no data. */
    Caller asReaderOfData(Caller caller) {
        return isExposed() && !caller.authenticated() ? new Caller(caller.name(), false, Optional.empty()) : caller;
    }

    Optional<String> whyNotOperator(Caller caller) {
        if (isExposed()) {
            return Optional.of(CHANGES_OFF);
        }
        return caller.has(AccessRole.OPERATOR) ? Optional.empty() : Optional.of("changes need the role operator");
    }

    /** Goes by the listening address, since a proxy on this machine makes remote callers look local. */
    private boolean isExposed() {
        return !access().isEnforced() && !listen.getAddress().isLoopbackAddress();
    }

    private void checkExposure(HttpCall call) {
        if (isExposed() && call.route().changes()) {
            throw refusal(call, "ACCESS_NOT_CONFIGURED", CHANGES_OFF);
        }
        if (isExposed() && call.route().lane().carriesData() && !call.caller().authenticated()) {
            throw refusal(
                    call,
                    "ACCESS_NOT_CONFIGURED",
                    "HTTP listens beyond the loopback interface, so reading keys needs mutual TLS");
        }
    }

    private void checkListedOrigin(HttpCall call) {
        if (!RouteScope.isRoutable(call.route()) || shardInPath(call).equals(ShardId.METADATA)) {
            throw refusal(
                    call,
                    FOREIGN_ORIGIN,
                    "a page from another origin may use only the data of applications, such as commands, queries and watches");
        }
        if (!access().isEnforced() && tls.filter(TlsMaterial::mutual).isPresent()) {
            throw refusal(
                    call,
                    "ACCESS_NOT_CONFIGURED",
                    "a page from another origin cannot use a certificate, so the node needs an access policy with tokens");
        }
    }

    private void checkOwnOrigin(HttpCall call, String host) {
        Optional<String> origin = call.header("Origin");
        if (origin.isPresent() && !isOwnOrigin(origin.get(), host)) {
            throw refusal(call, FOREIGN_ORIGIN, unlisted(origin.get(), host));
        }
        // Browsers send no Origin when they load an image or a script.
        String site = call.header("Sec-Fetch-Site").orElse("none");
        if (!site.equals("none") && !site.equals("same-origin")) {
            throw refusal(call, FOREIGN_ORIGIN, "a page from another origin may not use the API at " + originOf(host));
        }
    }

    /** A proxy may add TLS in front of a loopback port. */
    private boolean isOwnOrigin(String origin, String host) {
        return origin.equalsIgnoreCase(originOf(host))
                || origin.equalsIgnoreCase("https://" + host) && furtherHosts.contains(nameIn(host));
    }

    private String originOf(String host) {
        return (tls.isPresent() ? "https://" : "http://") + host;
    }

    private static String nameIn(String host) {
        return PORT_AND_BRACKETS.matcher(host.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    private String unlisted(String origin, String host) {
        return "a page from '" + origin + "' may not use the API at " + originOf(host)
                + ", because 'httpOrigins' does not list it";
    }

    /** A connection keeps its last result, because a name of the certificate takes a read of its files. */
    private void checkHost(HttpCall call, String host) {
        if (host.equals(call.connection().getAttribute(ACCEPTED_HOST))) {
            return;
        }
        String name = nameIn(host);
        if (!furtherHosts.contains(name) && !isOwnName(name)) {
            throw refusal(
                    call,
                    "FOREIGN_HOST",
                    "the Host '" + host + "' is not this node; use "
                            + (tls.isPresent() ? "a name in its certificate" : "localhost or a loopback address")
                            + ", or list it under 'httpHosts'");
        }
        call.connection().setAttribute(ACCEPTED_HOST, host);
    }

    /** Looks up no name, because in DNS rebinding a foreign name resolves to this node. */
    private boolean isOwnName(String host) {
        return LOOPBACK.matcher(host).matches()
                || !listen.getAddress().isAnyLocalAddress() && host.equalsIgnoreCase(listen.getHostString())
                || tls.filter(material ->
                                new NodeCertificate(material.keys(), material.trust(), material.mutual()).isFor(host))
                        .isPresent();
    }

    private HttpProblem refusal(HttpCall call, String code, String reason) {
        access().auditRefusal(call.caller(), call.describe() + ": " + reason);
        return new HttpProblem(403, code, reason);
    }
}
