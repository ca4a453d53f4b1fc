package io.quorate.statemachine.client.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.node.ClusterAdmin;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAddressTest {
    /** A channel resolves nothing until its first call. */
    @ParameterizedTest
    @ValueSource(strings = {"n-1.q.test:1", "n1.q.test.:1", "3f2a9b:1", "dns:1", "127.0.0.1:1", "[::1]:1", "[::1%1]:1"})
    void grpcAcceptsWhatIsParsed(String address) {
        ManagedChannel channel =
                NodeAddress.parse(address).channel().usePlaintext().build();
        channel.shutdownNow();
        assertThat(channel.authority()).isEqualTo(address);
    }

    @ParameterizedTest
    @CsvSource({
        "app_node_1:7001, underscore",
        "node.1a:7001, starts with a letter",
        "-node:7001, inner hyphens",
        "two words:7001, neither an IP address nor a host name",
        "user@node:7001, neither an IP address nor a host name",
        "node/path:7001, neither an IP address nor a host name",
        "::1:7001, in brackets",
        "unix:7001, gRPC reserves",
        "node, not host:port"
    })
    void anAddressThatOtherNodesCannotUseIsRefusedWithTheCause(String address, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeAddress.checkAdvertised(address))
                .withMessageContaining(cause);
    }

    @Test
    void aSeedMayBeAnIpv6AddressWithoutBrackets() {
        assertThat(NodeAddress.parse("::1:7001")).isEqualTo(new NodeAddress("[::1]", 7001));
    }

    @Test
    void clientsRefuseAnUnusableSeedAtOnce() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfig.of("a_b:1"))
                .withMessageContaining("underscore");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterAdmin.of("a_b:1"))
                .withMessageContaining("underscore");
    }
}
