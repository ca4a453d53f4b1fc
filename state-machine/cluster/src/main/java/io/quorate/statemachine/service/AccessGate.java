package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.TokenHeader;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Checks the caller's role before any message of a call is read. A service that is not listed here needs the role node, so Ratis'
 * services, the engines' transport and any future service are closed by default. The client and admin services also check each request.
 */
public final class AccessGate implements ServerInterceptor {
    private static final Map<String, AccessRole> LOWEST_ROLES = Map.of(
            QuorateMethods.CLIENT_SERVICE, AccessRole.READER,
            QuorateMethods.ADMIN_SERVICE, AccessRole.READER,
            QuorateMethods.SHIP_SERVICE, AccessRole.SHIPPER,
            QuorateMethods.CHUNK_SERVICE, AccessRole.OPERATOR);

    /** These check the shard of each request, so a role on any shard admits a call. */
    private static final Set<String> CHECK_SHARDS =
            Set.of(QuorateMethods.CLIENT_SERVICE, QuorateMethods.ADMIN_SERVICE, QuorateMethods.SHIP_SERVICE);

    private AccessGate() {}

    /** Guards all services of a server, whenever they are added. The control must have a policy. */
    public static NettyServerBuilder install(NettyServerBuilder server, AccessControl control) {
        return server.intercept(new AccessGate()).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return connection.toBuilder()
                        .set(
                                CallAccess.KEY,
                                new CallAccess(
                                        control,
                                        certificate(connection),
                                        Optional.empty(),
                                        CallAccess.addressOf(connection)))
                        .build();
            }
        });
    }

    private static Optional<X509Certificate> certificate(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session != null && session.getPeerCertificates()[0] instanceof X509Certificate own
                    ? Optional.of(own)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return Optional.empty();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CallAccess connection = CallAccess.of(call).orElseThrow();
        String authorization = headers.get(TokenHeader.KEY);
        GuardedCall<Q, A> guarded = new GuardedCall<>(
                call, authorization == null ? connection : connection.withAuthorization(authorization));
        if (!guarded.admit()) {
            return new ServerCall.Listener<>() {};
        }
        ServerCall.Listener<Q> listener = next.startCall(guarded, headers);
        // Closing a client's stream would leave its appends indeterminate, so it rejects them one by one.
        boolean checksItself =
                QuorateMethods.CLIENT_SERVICE.equals(call.getMethodDescriptor().getServiceName());
        return checksItself ? listener : new GuardedListener<>(listener, guarded);
    }

    /** A call that the gate can close while other threads are still answering it. */
    private static final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final CallAccess access;
        private final AccessRole needed;
        private final boolean checksShards;
        private volatile boolean refused;
        private boolean closed;

        GuardedCall(ServerCall<Q, A> call, CallAccess access) {
            super(call);
            this.access = access;
            this.checksShards = CHECK_SHARDS.contains(call.getMethodDescriptor().getServiceName());
            this.needed = LOWEST_ROLES.getOrDefault(call.getMethodDescriptor().getServiceName(), AccessRole.NODE);
        }

        /** Returns whether the caller has the role, and closes the call if not. */
        boolean admit() {
            if (refused) {
                return false;
            }
            boolean ofClient =
                    QuorateMethods.CLIENT_SERVICE.equals(getMethodDescriptor().getServiceName());
            boolean ofAdmin =
                    QuorateMethods.ADMIN_SERVICE.equals(getMethodDescriptor().getServiceName());
            if (checksShards && access.caller().hasOnAnyShard(needed)
                    || ofAdmin && access.caller().hasAnyRole()
                    || ofClient && access.caller().isLimited()) {
                return true;
            }
            Optional<String> refusal =
                    access.refusal(needed, "calling", getMethodDescriptor().getFullMethodName());
            if (refusal.isPresent()) {
                refused = true;
                Status status = access.caller().authenticated() ? Status.PERMISSION_DENIED : Status.UNAUTHENTICATED;
                close(status.withDescription(refusal.get()), new Metadata());
            }
            return !refused;
        }

        @Override
        public Attributes getAttributes() {
            return super.getAttributes().toBuilder().set(CallAccess.KEY, access).build();
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!refused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!refused) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    /** Ends a call whose caller has lost its role. The service sees a cancellation. */
    private static final class GuardedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final GuardedCall<Q, ?> call;

        GuardedListener(ServerCall.Listener<Q> listener, GuardedCall<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (call.admit()) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (call.admit()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onComplete() {
            if (call.refused) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
