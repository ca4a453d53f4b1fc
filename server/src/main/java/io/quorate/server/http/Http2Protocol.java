package io.quorate.server.http;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.api.server.ServerSessionListener;
import org.eclipse.jetty.http2.frames.HeadersFrame;
import org.eclipse.jetty.http2.server.HTTP2CServerConnectionFactory;
import org.eclipse.jetty.http2.server.internal.HTTP2ServerConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;

/**
 * Jetty's HTTP/2, for clients that choose it in the TLS handshake, or that begin a plain connection with it. The limits of a connection
 * are wide, because a backend or a proxy sends all its requests over one. {@link Http2Budget} bounds the memory of all connections together.
 */
final class Http2Protocol extends HTTP2CServerConnectionFactory {
    /** How much of a body a client may send before the node reads it. */
    static final int STREAM_WINDOW_BYTES = 128 << 10;

    /** More than the lanes admit. Java's client fails a further request, where HTTP/1.1 would open a further connection. */
    private static final int MAX_STREAMS = 10_000;

    /**
     * Twice the windows of all requests in a lane, since Jetty renews it by halves. The unread bodies of waiting requests must not use
     * it up, because those wait for requests whose bodies have yet to arrive.
     */
    private static final int CONNECTION_WINDOW_BYTES = 2 * Lane.KEYS.maxRunning * STREAM_WINDOW_BYTES;

    /** Copies the configuration, because Jetty changes it for HTTP/2. */
    Http2Protocol(HttpConfiguration http, boolean tls) {
        super(new HttpConfiguration(http), tls ? "h2" : "h2c");
        setMaxConcurrentStreams(MAX_STREAMS);
        setInitialStreamRecvWindow(STREAM_WINDOW_BYTES);
        setInitialSessionRecvWindow(CONNECTION_WINDOW_BYTES);
        // Jetty's own limit would end a connection whose client closes all its watches at once.
        JettyVersions.limitResets(this, Lane.STREAMS.maxRunning);
        setConnectProtocolEnabled(false);
    }

    /** The port speaks only TLS 1.3, and HTTP/2 allows all its ciphers. */
    @Override
    public boolean isAcceptable(String protocol, String tlsProtocol, String tlsCipher) {
        return true;
    }

    /** Ignores {@code Upgrade: h2c}, which RFC 9113 deprecates. It would let a caller tunnel through a proxy that forwards the header. */
    @Override
    public Connection upgradeConnection(
            Connector connector, EndPoint endPoint, MetaData.Request request, HttpFields.Mutable response101) {
        return HttpMethod.PRI.is(request.getMethod())
                ? super.upgradeConnection(connector, endPoint, request, response101)
                : null;
    }

    /** Jetty would keep the objects of a connection's greatest burst of requests until the connection ends. */
    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        Connection connection = super.newConnection(connector, endPoint);
        ((HTTP2ServerConnection) connection).setRecycleHttpChannels(false);
        return connection;
    }

    @Override
    protected ServerSessionListener newSessionListener(Connector connector, EndPoint endPoint) {
        return new HTTPServerSessionListener(endPoint) {
            @Override
            public Stream.Listener onNewStream(Stream stream, HeadersFrame frame) {
                return super.onNewStream(stream, frame.isEndStream() ? withoutBody(frame) : frame);
            }
        };
    }

    /** Declares the length 0. Jetty would report an unknown length, for which the node reserves the memory of the largest body. */
    private static HeadersFrame withoutBody(HeadersFrame frame) {
        if (frame.getMetaData() instanceof MetaData.Request request && !(request instanceof MetaData.ConnectRequest)) {
            MetaData.Request empty = new MetaData.Request(
                    request.getBeginNanoTime(),
                    request.getMethod(),
                    request.getHttpURI(),
                    request.getHttpVersion(),
                    request.getHttpFields(),
                    0,
                    null);
            return new HeadersFrame(frame.getStreamId(), empty, frame.getPriority(), true);
        }
        return frame;
    }
}
