package io.quorate.statemachine.service;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.AdminCall;
import io.quorate.statemachine.client.wire.AdminReply;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.security.Principal;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.BindableService;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves administrative operations. The handler is called by threads of the server's own pool. */
public final class AdminService implements BindableService {
    private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);

    private final AdminHandler handler;
    private final ArgumentBudget arguments = new ArgumentBudget();

    public AdminService(AdminHandler handler) {
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(QuorateMethods.ADMIN_SERVICE)
                .addMethod(
                        QuorateMethods.ADMIN,
                        (call, headers) -> new UnaryListener(call, message -> answer(call, message)))
                .build();
    }

    private CompletableFuture<WireMessage> answer(ServerCall<WireMessage, WireMessage> call, Bytes message) {
        AdminCall request = AdminCall.decode(message);
        Supplier<CompletableFuture<Bytes>> run = () -> CallAccess.of(call)
                .map(access -> handler.callAs(access.caller(), request.operation(), request.json()))
                .orElseGet(() -> handler.call(
                        request.operation(),
                        request.json(),
                        principal(call),
                        CallAccess.addressOf(call.getAttributes())));
        return reply(request, () -> arguments.run(request.json(), run))
                .thenApply(reply ->
                        CallAccess.of(call).map(access -> access.shown(reply)).orElse(reply))
                .thenApply(AdminReply::encode);
    }

    static CompletableFuture<AdminReply> reply(AdminCall request, Supplier<CompletableFuture<Bytes>> run) {
        CompletableFuture<Bytes> done;
        try {
            done = run.get();
        } catch (RuntimeException refused) {
            done = CompletableFuture.failedFuture(refused);
        }
        return done.handle(
                (json, failure) -> failure == null ? new AdminReply.Done(json) : failed(request.operation(), failure));
    }

    private static AdminReply failed(String operation, Throwable failure) {
        Throwable cause = Completions.cause(failure);
        String message = cause.getMessage() + (DiskErrors.isDiskFull(cause) ? " (DISK_FULL)" : "");
        if (cause instanceof AdminException named) {
            return new AdminReply.Failed(named.error(), message);
        }
        if (cause instanceof IllegalArgumentException) {
            return new AdminReply.Failed("INVALID", message);
        }
        LOG.error("administrative operation {} failed", operation, cause);
        return new AdminReply.Failed("INTERNAL", "'" + operation + "' met a bug, see the node's log: " + message);
    }

    private static Optional<String> principal(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(session.getPeerPrincipal()).map(Principal::getName);
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            LOG.debug("administrative call over TLS without a certificate of the caller", withoutCertificate);
            return Optional.empty();
        }
    }
}
