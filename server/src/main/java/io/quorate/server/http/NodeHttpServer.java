package io.quorate.server.http;

import com.codahale.metrics.MetricRegistry;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.server.users.HttpCallers;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a table of routes on one port. Threads start on demand. There may be more of them than all {@linkplain Lane lanes} together
 * can block, so a probe always finds one.
 */
public final class NodeHttpServer implements AutoCloseable {
    /** How long a client may take to send a body or to read a response. */
    static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);

    static final int MAX_HEADER_BYTES = 16 << 10;

    private static final Logger log = LoggerFactory.getLogger(NodeHttpServer.class);
    private static final int MAX_CONNECTIONS = 10_000;
    private static final int SPARE_THREADS = 16;
    private static final int SELECTORS = Math.min(4, 1 + Runtime.getRuntime().availableProcessors() / 4);
    private static final int KEEP_ALIVE_MILLIS = 30_000;
    private static final int KEEP_ALIVE_AT_LIMIT_MILLIS = 1000;
    private static final int STOP_MILLIS = 500;

    private final Server server;
    private final InetSocketAddress address;
    private final AcceptedRequests accepted;
    private final Dispatcher dispatcher;
    private final HttpCallers callers;

    private NodeHttpServer(
            Server server,
            InetSocketAddress address,
            AcceptedRequests accepted,
            Dispatcher dispatcher,
            HttpCallers callers) {
        this.callers = callers;
        this.dispatcher = dispatcher;
        this.accepted = accepted;
        this.server = server;
        this.address = address;
    }

    /**
     * Starts serving.
     *
     * @param address where; port 0 takes a free one
     * @throws IOException if the port cannot be taken; the message names it
     */
    public static NodeHttpServer start(
            InetSocketAddress address,
            Optional<TlsMaterial> tls,
            Supplier<AccessControl> access,
            List<HttpRoute> routes)
            throws IOException {
        return start(address, tls, access, routes, new MetricRegistry());
    }

    /** Starts serving, and counts the requests in a registry. */
    public static NodeHttpServer start(
            InetSocketAddress address,
            Optional<TlsMaterial> tls,
            Supplier<AccessControl> access,
            List<HttpRoute> routes,
            MetricRegistry metrics)
            throws IOException {
        return start(address, tls, access, routes, metrics, HttpSettings.defaults());
    }

    /** Starts serving with further settings. */
    public static NodeHttpServer start(
            InetSocketAddress address,
            Optional<TlsMaterial> tls,
            Supplier<AccessControl> access,
            List<HttpRoute> routes,
            MetricRegistry metrics,
            HttpSettings settings)
            throws IOException {
        RequestGuard guard = new RequestGuard(address, tls, access, settings);
        return start(address, tls, guard, routes, metrics, settings);
    }

    static NodeHttpServer start(
            InetSocketAddress address,
            Optional<TlsMaterial> tls,
            RequestGuard guard,
            List<HttpRoute> routes,
            MetricRegistry metrics,
            HttpSettings settings)
            throws IOException {
        Server server = new Server(threads(), new ScheduledExecutorScheduler("http-timer", true), null);
        ServerConnector connector = connector(
                server,
                address,
                tls.map(material -> secured(material, guard.access().isEnforced())));
        AcceptedRequests accepted = new AcceptedRequests();
        HttpCallers callers = new HttpCallers(
                guard::access,
                settings.development(),
                settings.heap(),
                server.getThreadPool(),
                InstantSource.system(),
                System::nanoTime);
        Dispatcher dispatcher =
                new Dispatcher(routes, guard, callers, new HttpMetrics(metrics), accepted, settings.heap());
        server.setHandler(guard.origins().around(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                SelectorConnector.handle(request, () -> dispatcher.handle(request, response, callback));
                return true;
            }
        }));
        server.setErrorHandler(dispatcher::handleError);
        try {
            server.start();
        } catch (Exception e) {
            stop(server);
            throw new IOException(
                    "cannot serve HTTP at " + address + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage()
                            + "; is another process using the port?",
                    e);
        }
        return new NodeHttpServer(
                server,
                new InetSocketAddress(address.getAddress(), connector.getLocalPort()),
                accepted,
                dispatcher,
                callers);
    }

    /** Begins to report the commands and queries of tables. The log is empty while the node is in no cluster. */
    public void reportCallsTo(Supplier<Optional<CallLog>> calls) {
        dispatcher.reportCallsTo(calls);
    }

    /** Begins to accept the users of the policy's issuers, and keeps copies of their keys in a directory. */
    public void acceptUsers(Path keyDirectory) {
        callers.acceptUsers(keyDirectory);
        pollKeysLater();
    }

    /** A scheduler that has stopped takes no more tasks, which ends the polls. */
    private void pollKeysLater() {
        server.getScheduler()
                .schedule(
                        () -> {
                            pollKeysLater();
                            callers.poll();
                        },
                        HttpCallers.POLL_PERIOD);
    }

    /** Returns true while a further change stream would be refused. */
    public boolean refusesStreams() {
        return dispatcher.refusesStreams();
    }

    private static QueuedThreadPool threads() {
        int blocked = WalEndpoint.MOST_AT_ONCE
                + Arrays.stream(Lane.values())
                        .filter(lane -> !lane.carriesData())
                        .mapToInt(lane -> lane.maxRunning)
                        .sum();
        QueuedThreadPool threads = new QueuedThreadPool(blocked + SPARE_THREADS, 2, KEEP_ALIVE_MILLIS);
        threads.setName("http");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        threads.setMaxEvictCount(SPARE_THREADS);
        threads.setStopTimeout(STOP_MILLIS);
        return threads;
    }

    /** Nothing blocks these threads, so a few are enough. */
    private static QueuedThreadPool connectionThreads() {
        int workers = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
        QueuedThreadPool threads = new QueuedThreadPool(SELECTORS + workers, SELECTORS + 1, KEEP_ALIVE_MILLIS) {
            @Override
            public void execute(Runnable task) {
                if (!SelectorConnector.resume(task)) {
                    super.execute(task);
                }
            }
        };
        threads.setName("http-io");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        threads.setStopTimeout(STOP_MILLIS);
        return threads;
    }

    private static ServerConnector connector(
            Server server, InetSocketAddress address, Optional<SslContextFactory.Server> tls) {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(MAX_HEADER_BYTES);
        // This timeout fails a write in progress, so it must not fire just as a timed-out request is answered.
        http.setIdleTimeout(CLIENT_TIMEOUT.plusSeconds(1).toMillis());
        http.setHeaderCacheCaseSensitive(true); // tokens differ by case
        http.setHeaderCacheSize(0); // the cache takes about 100 KB for each connection
        // A key may hold any bytes. Routes match the raw path and none maps it to a file, so no path is ambiguous here.
        http.setUriCompliance(JettyVersions.anyPath());
        // Probes and scrapers use addresses that the certificate need not name. RequestGuard checks the host for the
        // other routes.
        tls.ifPresent(secured -> http.addCustomizer(new SecureRequestCustomizer(false)));
        ServerConnector connector = new SelectorConnector(server, connectionThreads(), SELECTORS, protocols(http, tls));
        connector.setHost(address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setIdleTimeout(KEEP_ALIVE_MILLIS);
        connector.setAcceptQueueSize(MAX_CONNECTIONS);
        server.addConnector(connector);
        JettyVersions.limitConnections(connector, MAX_CONNECTIONS, KEEP_ALIVE_AT_LIMIT_MILLIS);
        return connector;
    }

    /** A client gets HTTP/1.1 unless it asks for HTTP/2. */
    private static ConnectionFactory[] protocols(HttpConfiguration http, Optional<SslContextFactory.Server> tls) {
        HttpConnectionFactory http1 = new HttpConnectionFactory(http);
        Http2Protocol http2 = new Http2Protocol(http, tls.isPresent());
        if (tls.isEmpty()) {
            return new ConnectionFactory[] {http1, http2};
        }
        // The handshake fails if a client offers only protocols without a factory, as 'curl --http1.0' would.
        ConnectionFactory oldest = new AbstractConnectionFactory("http/1.0") {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                return http1.newConnection(connector, endPoint);
            }
        };
        ALPNServerConnectionFactory choice = new ALPNServerConnectionFactory("h2", "http/1.1", "http/1.0");
        choice.setDefaultProtocol("http/1.1");
        return AbstractConnectionFactory.getFactories(tls.get(), choice, http2, http1, oldest);
    }

    /** With an access policy the certificate is optional, because the holder of a token has none. */
    private static SslContextFactory.Server secured(TlsMaterial tls, boolean hasPolicy) {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(tls.context());
        factory.setIncludeProtocols(TlsFiles.PROTOCOL);
        factory.setNeedClientAuth(tls.mutual() && !hasPolicy);
        factory.setWantClientAuth(tls.mutual() && hasPolicy);
        return factory;
    }

    /** Where it serves, with the port that was taken. */
    public InetSocketAddress address() {
        return address;
    }

    /** Refuses further changes and requests for data, and ends the streams. Probes, metrics and status are still served. */
    public void stopAccepting() {
        accepted.stop();
    }

    /** After {@link #stopAccepting}, waits for the answers to earlier requests, and returns whether all were sent. */
    public boolean awaitAccepted(Duration timeout) {
        try {
            return accepted.await(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops at once; requests under way are cut off. */
    @Override
    public void close() {
        stop(server);
    }

    private static void stop(Server server) {
        boolean interrupted = Thread.interrupted(); // or Jetty would stop only half-way
        try {
            server.stop();
        } catch (Exception e) {
            log.warn("the HTTP server did not stop cleanly", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
