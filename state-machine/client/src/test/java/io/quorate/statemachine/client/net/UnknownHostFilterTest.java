package io.quorate.statemachine.client.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.StreamHandler;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;

class UnknownHostFilterTest {
    /** The JDK refuses an address with an unknown interface by an {@link UnknownHostException}, and asks no name server. */
    private static final String HOST = "[::1%nowhere]";

    @Test
    void onlyTheHostProgramsOwnChannelWarnsOfAnUnknownHost() {
        List<String> warned = new CopyOnWriteArrayList<>();
        StreamHandler handler = new StreamHandler() {
            @Override
            public void publish(LogRecord record) {
                warned.add(String.valueOf(record.getParameters()[0]));
            }
        };
        UnknownHostFilter.CHANNELS.addHandler(handler);
        try {
            failToConnect(new NodeAddress(HOST, 1).channel());
            failToConnect(NettyChannelBuilder.forTarget("dns:///%5B::1%25nowhere%5D:2")
                    .proxyDetector(address -> null));
        } finally {
            UnknownHostFilter.CHANNELS.removeHandler(handler);
        }
        assertThat(warned).isNotEmpty().allMatch(channel -> channel.endsWith(":2)"));
    }

    private static void failToConnect(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.usePlaintext().build();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        } finally {
            channel.shutdownNow();
        }
    }
}
