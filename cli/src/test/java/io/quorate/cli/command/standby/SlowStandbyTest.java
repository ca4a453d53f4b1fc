package io.quorate.cli.command.standby;

import static io.quorate.cli.command.TwoClusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.SlowProxy;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An entry that takes longer to arrive than every fixed timeout on its way, and than the standby waits before it promotes itself. */
@Tag("integration")
class SlowStandbyTest {
    private static final int BYTES_PER_SECOND = 10_000;
    private static final int TRANSFER_SECONDS = 24;

    @TempDir
    private Path directory;

    private static Socket stalled(int port, String text) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static JsonNode standbys(TwoClusters two) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(two.atA("standby list orders --json"))
                .path("standbys");
    }

    @Test
    void aSlowBatchArrivesOverHttpAndGrpcWhileSlowStrangersAreDisconnected() throws IOException {
        int port = FreePorts.pick(1).get(0);
        String key = "shippingKey: ../key\n";
        String standby = key + "http: 127.0.0.1:" + port + "\npromoteStandbysAfter: 15s\n";
        try (TwoClusters two = new TwoClusters(directory, 1, key, standby);
                SlowProxy http = new SlowProxy(port, BYTES_PER_SECOND);
                SlowProxy grpc = new SlowProxy(Integer.parseInt(two.b.address(1).split(":")[1]), BYTES_PER_SECOND)) {
            two.found();
            two.createOrders("kv");
            two.atB("standby create second --replicas 1");
            two.atA("standby attach orders http://" + http.address());
            two.atA("standby attach orders " + grpc.address() + " --as second --name second");
            two.awaitSentBy(two.a);
            List<String> failures = standbys(two).findValuesAsString("failures");

            String post = "POST " + HttpShipping.PATH + " HTTP/1.1\r\nHost: x\r\n";
            try (Socket inHeaders = stalled(port, post);
                    Socket inBody = stalled(port, post + "Content-Length: 1000\r\n\r\nhalf")) {
                two.atA("kv put orders large " + "x".repeat(TRANSFER_SECONDS * BYTES_PER_SECOND));
                String digest = two.a.digest("orders");
                await().atMost(PATIENCE)
                        .until(() -> digest.equals(two.b.digest("orders")) && digest.equals(two.b.digest("second"))
                                || !standbys(two).findValuesAsString("failures").equals(failures));

                assertThat(standbys(two).findValuesAsString("failures"))
                        .as("%s", standbys(two))
                        .isEqualTo(failures);
                assertThat(inHeaders.getInputStream().readAllBytes()).isEmpty();
                assertThat(inBody.getInputStream().readAllBytes()).asString().contains("401");
            }
            assertThat(List.of("orders", "second"))
                    .allMatch(shard ->
                            two.b.replicas(shard).get(0).shipping().standing().standby());
        }
    }
}
