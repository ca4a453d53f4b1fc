package io.quorate.statemachine.raft;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;

class NodeChannelsTest {
    @Test
    void theNextCallDoesNotInheritTheFailureOfAnEarlierAttemptToConnect() throws IOException {
        try (Socket refusing = new Socket();
                NodeChannels channels = new NodeChannels(Optional.empty(), Optional.empty())) {
            refusing.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
            String address = "127.0.0.1:" + refusing.getLocalPort();
            ManagedChannel channel = channels.to(address);
            await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);

            await().until(() -> channels.to(address).getState(false) == ConnectivityState.IDLE);
        }
    }
}
