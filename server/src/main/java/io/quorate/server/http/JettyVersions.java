package io.quorate.server.http;

import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.server.AbstractHTTP2ServerConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.ServerConnector;

/** The settings that differ between Jetty 12.1 and 12.0, which an application's BOM, such as that of Spring Boot 3.5, may impose. */
final class JettyVersions {
    private JettyVersions() {}

    /** Allows any path. It also allows a fragment, which only Jetty 12.1 can refuse, so {@link Dispatcher} does that. */
    static UriCompliance anyPath() {
        return UriCompliance.UNSAFE.without("KEYS", UriCompliance.Violation.USER_INFO);
    }

    /** Limits the resets, pings and empty frames that a connection may send in a second. The type of the setter's parameter has moved. */
    @SuppressWarnings({"deprecation", "removal"})
    static void limitResets(AbstractHTTP2ServerConnectionFactory http2, int perSecond) {
        Object limit = new org.eclipse.jetty.http2.WindowRateControl.Factory(perSecond);
        try {
            Class<?> type = AbstractHTTP2ServerConnectionFactory.class
                    .getMethod("getRateControlFactory")
                    .getReturnType();
            AbstractHTTP2ServerConnectionFactory.class
                    .getMethod("setRateControlFactory", type)
                    .invoke(http2, limit);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Jetty has no limit for the resets of HTTP/2", e);
        }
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
