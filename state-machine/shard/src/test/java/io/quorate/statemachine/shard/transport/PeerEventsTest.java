package io.quorate.statemachine.shard.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ClosedChannelException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class PeerEventsTest {
    @Test
    void onlyAClosedChannelMakesAnUnknownStatusALostConnection() {
        assertThat(PeerEvents.isConnectionLoss(Status.UNKNOWN.withCause(new ClosedChannelException())))
                .isTrue();
        assertThat(PeerEvents.isConnectionLoss(Status.UNKNOWN.withCause(new IllegalStateException())))
                .isFalse();
    }
}
