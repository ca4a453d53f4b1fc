package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The addresses are literals, so nothing is looked up or contacted. */
class ListenAddressTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8001, 127.0.0.1:7001, false, http://127.0.0.1:8001",
        "[::1]:8001,     [::1]:7001,     false, http://[::1]:8001",
        "0.0.0.0:8001,   192.0.2.1:7001, true,  https://192.0.2.1:8001",
        "192.0.2.9:8001, 192.0.2.1:7001, true,  https://192.0.2.9:8001",
        "127.0.0.1:8001, 192.0.2.1:7001, false,"
    })
    void anHttpPortHasAnOriginIfThoseWhoReachItsNodeReachIt(String http, String node, boolean tls, String origin) {
        assertThat(ListenAddress.parse(http).origin(tls, ListenAddress.parse(node)))
                .isEqualTo(Optional.ofNullable(origin));
    }
}
