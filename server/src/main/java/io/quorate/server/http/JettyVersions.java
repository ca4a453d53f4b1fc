package io.quorate.server.http;

import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.ServerConnector;

/** The settings that differ between Jetty 12.1 and 12.0, which an application's BOM, such as that of Spring Boot 3.5, may impose. */
final class JettyVersions {
    private JettyVersions() {}

    /** Allows any path. It also allows a fragment, which only Jetty 12.1 can refuse, so {@link Dispatcher} does that. */
    static UriCompliance anyPath() {
        return UriCompliance.UNSAFE.without("KEYS", UriCompliance.Violation.USER_INFO);
    }

    /** Limits the open connections, and shortens their idle timeout while the limit is reached. */
    @SuppressWarnings({"deprecation", "removal"})
    static void limitConnections(ServerConnector connector, int maxConnections, long idleMillis) {
        try {
            NetworkConnectionLimit limit = new NetworkConnectionLimit(maxConnections, connector);
            limit.setEndPointIdleTimeout(idleMillis);
            connector.getServer().addBean(limit);
        } catch (NoClassDefFoundError earlyJetty12) {
            var limit = new org.eclipse.jetty.server.ConnectionLimit(maxConnections, connector);
            limit.setIdleTimeout(idleMillis);
            connector.getServer().addBean(limit);
        }
    }
}
