package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.client.wire.AdminReply;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/**
 * The caller of a connection or a call. It is identified once, and again only when the policy has been replaced, so that a check
 * compares just a reference and a role. Thread-safe.
 */
final class CallAccess {
    /** Set on every call that has passed an {@link AccessGate}. */
    static final Attributes.Key<CallAccess> KEY = Attributes.Key.create("quorate-caller");

    private record Decision(AccessPolicy policy, Caller caller) {}

    private final AccessControl control;
    private final Optional<X509Certificate> certificate;
    private final Optional<String> authorization;
    private final Optional<String> address;
    private volatile Decision decision;

    CallAccess(
            AccessControl control,
            Optional<X509Certificate> certificate,
            Optional<String> authorization,
            Optional<String> address) {
        this.address = address;
        this.control = control;
        this.certificate = certificate;
        this.authorization = authorization;
        this.decision = decide();
    }

    /** Returns empty on a port without a policy. */
    static Optional<CallAccess> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(KEY));
    }

    /** Returns the IP address at the other end of a connection. */
    static Optional<String> addressOf(Attributes connection) {
        return connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? Optional.of(remote.getAddress().getHostAddress())
                : Optional.empty();
    }

    /** Writes an action to the audit log. On a port without a policy, its caller is anonymous. */
    static void audit(Optional<CallAccess> access, NodeId node, String action) {
        AccessControl log = access.map(call -> call.control).orElseGet(() -> new AccessControl(node, Optional.empty()));
        log.audit(
                access.map(CallAccess::caller).orElseGet(() -> log.identify(Optional.empty(), Optional.empty())),
                action);
    }

    CallAccess withAuthorization(String header) {
        return new CallAccess(control, certificate, Optional.of(header), address);
    }

    /** The policy is read first, so a concurrent replacement leaves a decision that is seen to be stale. */
    private Decision decide() {
        AccessPolicy policy = control.policy().orElseThrow();
        Caller caller = control.identify(certificate, authorization);
        return new Decision(policy, address.map(caller::from).orElse(caller));
    }

    Caller caller() {
        Decision current = decision;
        if (current.policy() != control.policy().orElseThrow()) {
            current = decide();
            decision = current;
        }
        return current.caller();
    }

    /** Returns a message without the stored values that the caller may not read. */
    String shown(String message) {
        return control.disclosure().shownTo(caller(), message);
    }

    /** Does the same for a reply. */
    AdminReply shown(AdminReply reply) {
        return switch (reply) {
            case AdminReply.Done(Bytes json) ->
                new AdminReply.Done(control.disclosure().jsonShownTo(caller(), json));
            case AdminReply.Failed(String error, String message) -> new AdminReply.Failed(error, shown(message));
        };
    }

    /** Returns the check for a group of requests, if the caller has permissions in place of a role. */
    Optional<LimitedRequests> limits(ShardId shard, ShardLocator locator, Consumer<Answer> answers) {
        Caller caller = caller();
        return caller.isLimited()
                ? Optional.of(new LimitedRequests(control, caller, locator, shard, answers))
                : Optional.empty();
    }

    /** Returns the refusal, which has been audited, if the caller lacks the role. The two texts are joined only then. */
    Optional<String> refusal(AccessRole needed, String action, String target) {
        Caller caller = caller();
        return caller.has(needed) ? Optional.empty() : Optional.of(control.deny(caller, needed, action + " " + target));
    }

    /** Returns the refusal, which has been audited, if the caller lacks the role on a shard. */
    Optional<String> refusal(AccessRole needed, String action, ShardId shard) {
        Caller caller = caller();
        return caller.has(needed, shard)
                ? Optional.empty()
                : Optional.of(control.deny(caller, needed, shard, action + " " + shard));
    }
}
