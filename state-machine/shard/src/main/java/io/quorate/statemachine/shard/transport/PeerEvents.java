package io.quorate.statemachine.shard.transport;

import java.nio.channels.ClosedChannelException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** The two log events about a peer that goes and returns. Code that meets the same outage logs it at the level debug. */
public final class PeerEvents {
    public static final Marker DOWN = MarkerFactory.getMarker("peer_down");
    public static final Marker UP = MarkerFactory.getMarker("peer_up");

    private PeerEvents() {}

    /** Returns whether a call ends with this status when its peer stops, dies or is cut off. */
    public static boolean isConnectionLoss(Status status) {
        Status.Code code = status.getCode();
        return code == Status.Code.UNAVAILABLE
                || code == Status.Code.CANCELLED
                || code == Status.Code.DEADLINE_EXCEEDED
                // gRPC reports a write to a connection that has just closed in this way.
                || code == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException;
    }
}
