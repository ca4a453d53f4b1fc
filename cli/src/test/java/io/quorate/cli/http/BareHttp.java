package io.quorate.cli.http;

import io.quorate.server.health.HealthCheck;
import io.quorate.server.http.NodeHttpServer;
import io.quorate.server.http.NodeRoutes;
import io.quorate.server.http.WalEndpoint;
import io.quorate.server.metrics.MetricsPage;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Starts the HTTP server of a node without the node, and without an access policy. */
public final class BareHttp {
    private BareHttp() {}

    public static NodeHttpServer start(
            InetSocketAddress address,
            Optional<TlsMaterial> tls,
            HealthCheck health,
            MetricsPage metrics,
            WalEndpoint standbys)
            throws IOException {
        AccessControl access = new AccessControl(new NodeId("n1"), Optional.empty());
        return NodeHttpServer.start(address, tls, () -> access, NodeRoutes.of(health, metrics, standbys));
    }
}
