package io.quorate.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.quorate.statemachine.transport.PeerEvents;
import java.net.ConnectException;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Drops what Ratis repeats for each shard while a peer goes, is away or starts again. The node reports that peer once by itself.
 *
 * <p>Ratis' two transport classes attach an exception to every warning, except to those about gRPC's status and their own retries.
 */
final class PeerNoiseFilter extends Filter<ILoggingEvent> {
    private static final Set<String> TRANSPORT = Set.of(
            "org.apache.ratis.grpc.server.GrpcLogAppender", "org.apache.ratis.grpc.server.GrpcServerProtocolService");
    private static final String REPLICA = "org.apache.ratis.server.RaftServer$Division";
    private static final int MAX_CAUSES = 8;

    private final BooleanSupplier showsAll;

    PeerNoiseFilter(BooleanSupplier showsAll) {
        this.showsAll = showsAll;
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return isNoise(event) && !showsAll.getAsBoolean() ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private static boolean isNoise(ILoggingEvent event) {
        boolean transport = TRANSPORT.contains(event.getLoggerName()) && event.getLevel() == Level.WARN;
        if (!(event.getThrowableProxy() instanceof ThrowableProxy proxy)) {
            return transport;
        }
        Throwable cause = proxy.getThrowable();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            boolean lost = cause instanceof ConnectException
                    || PeerEvents.isConnectionLoss(Status.fromThrowable(cause).getCode());
            boolean starting = cause instanceof ServerNotReadyException;
            if (transport && (lost || starting)
                    || starting && event.getLoggerName().equals(REPLICA)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
