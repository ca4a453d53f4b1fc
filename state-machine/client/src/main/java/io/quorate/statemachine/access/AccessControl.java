package io.quorate.statemachine.access;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node's policy and audit log, shared by its ports. Without a policy, every caller may do everything. Thread-safe. */
@Stable
public final class AccessControl {
    private static final Logger log = LoggerFactory.getLogger("io.quorate.audit");
    private static final String ANONYMOUS = "anonymous";
    private static final String BEARER = "Bearer ";

    private final AuditLog audit;
    private final Disclosure disclosure;
    private volatile Optional<AccessPolicy> policy;
    private volatile Optional<String> rejection = Optional.empty();

    public AccessControl(NodeId node, Optional<AccessPolicy> policy) {
        this.audit = new AuditLog(line -> log.info("[{}] {}", node, line), System::nanoTime);
        Logger details = LoggerFactory.getLogger("io.quorate.withheld");
        this.disclosure = new Disclosure(node, line -> details.info("[{}] {}", node, line), System::nanoTime);
        this.policy = policy;
    }

    /** Returns whether there is a policy. This never changes. If there is one, a port asks for a certificate without requiring it. */
    public boolean isEnforced() {
        return policy.isPresent();
    }

    /** Returns what keeps stored values out of the messages for callers that may not read them. */
    @Internal
    public Disclosure disclosure() {
        return disclosure;
    }

    /** Returns the policy in force. */
    public Optional<AccessPolicy> policy() {
        return policy;
    }

    /**
     * Replaces the policy. It also applies to open connections, from their next request on.
     *
     * @throws IllegalStateException if the node was started without a policy
     */
    public synchronized void update(AccessPolicy next) {
        if (!isEnforced()) {
            throw new IllegalStateException("the node was started without an access policy; restart it with one");
        }
        if (!policy.get().equals(next)) {
            policy = Optional.of(next);
            audit.action(next.toString(), "access policy replaced");
        }
    }

    /** Sets why the policy's source cannot be applied, or clears that. The node's status shows the text to all readers. */
    public void reportRejection(Optional<String> reason) {
        rejection = reason;
    }

    /** Returns why the policy in force is not the one in its source. */
    public Optional<String> rejection() {
        return rejection;
    }

    /** Writes the number of refusals that the audit log left out, if that is due. A node calls this periodically. */
    public void flushAudit() {
        audit.flush();
    }

    /**
     * Identifies a caller. A token takes precedence over a certificate, even if the token is unknown.
     *
     * @param certificate the caller's own certificate, which TLS has verified
     * @param authorization the value of the request's {@code Authorization} header
     */
    @Internal
    public Caller identify(Optional<X509Certificate> certificate, Optional<String> authorization) {
        Optional<AccessPolicy> current = policy;
        if (current.isEmpty()) {
            String name = certificate
                    .map(shown -> shown.getSubjectX500Principal().getName())
                    .orElse(ANONYMOUS);
            return new Caller(name, certificate.isPresent(), Optional.of(AccessRole.NODE));
        }
        return authorization
                .flatMap(AccessControl::bearerToken)
                .map(current.get()::ofToken)
                .or(() -> certificate.map(shown -> current.get().ofCertificate(shown.getSubjectX500Principal())))
                .orElseGet(() -> new Caller(ANONYMOUS, false, Optional.empty()));
    }

    /** Returns the token in the value of an {@code Authorization} header, unless that has another scheme. */
    @Internal
    public static Optional<String> bearerToken(String authorization) {
        return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(authorization.substring(BEARER.length()).strip())
                : Optional.empty();
    }

    /** Writes to the audit log that a caller lacks a role, and returns the message for the caller. */
    @Internal
    public String deny(Caller caller, AccessRole needed, String action) {
        return refuse(
                caller,
                needed,
                action,
                describe(caller.role()) + (caller.shards().equals(ShardRoles.NONE) ? "" : " on the whole cluster"));
    }

    /** Writes to the audit log that a caller lacks a role on a shard, and returns the message for the caller. */
    @Internal
    public String deny(Caller caller, AccessRole needed, ShardId shard, String action) {
        return caller.shards().equals(ShardRoles.NONE)
                ? deny(caller, needed, action)
                : refuse(
                        caller,
                        needed,
                        action,
                        describe(caller.shards().on(shard).or(caller::role)) + " on shard " + shard);
    }

    /**
     * Writes to the audit log that a limited caller lacks a permission, and returns the message for the caller.
     *
     * @param place the route or the shard, as in {@code shard market-1}
     */
    @Internal
    public String deny(Caller caller, Permission needed, String place) {
        return refuse(
                caller,
                nameOf(caller) + " lacks " + AuditLog.printable(needed.toString(), AuditLog.MAX_NAME_CHARS) + " on "
                        + AuditLog.printable(place, AuditLog.MAX_NAME_CHARS));
    }

    private String refuse(Caller caller, AccessRole needed, String action, String held) {
        return refuse(
                caller,
                AuditLog.printable(action, AuditLog.MAX_NAME_CHARS) + " needs the role " + needed + ", but "
                        + nameOf(caller) + " has "
                        + (caller.isLimited() ? "only permissions for listed requests" : held));
    }

    private String refuse(Caller caller, String reason) {
        audit.refusal(
                limitedAs(caller),
                reason + caller.address().map(address -> ", from " + address).orElse(""));
        return "permission denied: " + reason;
    }

    /** Writes an administrative action to the audit log. The text is escaped and truncated. */
    @Internal
    public void audit(Caller caller, String action) {
        audit.action(caller.name(), action, origin(caller));
    }

    /** Writes a refusal for another reason than a role, such as a foreign origin. Refusals are rate-limited in the log. */
    @Internal
    public void auditRefusal(Caller caller, String reason) {
        audit.refusal(
                limitedAs(caller),
                AuditLog.printable(reason, 2 * AuditLog.MAX_NAME_CHARS) + " by " + nameAndAddress(caller));
    }

    private static String describe(Optional<AccessRole> role) {
        return role.map(own -> "the role " + own).orElse("no role");
    }

    private static String nameOf(Caller caller) {
        return AuditLog.printable(caller.name(), AuditLog.MAX_NAME_CHARS);
    }

    private static String nameAndAddress(Caller caller) {
        return nameOf(caller) + origin(caller);
    }

    private static String origin(Caller caller) {
        return caller.address().map(address -> " from " + address).orElse("");
    }

    /** Strangers share a name, so each of their addresses has its own share of the log. */
    private static String limitedAs(Caller caller) {
        return caller.authenticated() ? caller.name() : nameAndAddress(caller);
    }
}
