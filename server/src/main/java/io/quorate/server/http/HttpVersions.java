package io.quorate.server.http;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.thread.Scheduler;

/** What differs between a request of HTTP/1.1, which has its connection to itself, and one of HTTP/2, which shares it. */
final class HttpVersions {
    /** How long a reset may wait for a connection that takes no more bytes. */
    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(5);

    private HttpVersions() {}

    static boolean isHttp2(Request request) {
        return request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2;
    }

    /** Returns the host and port that the client has asked for, or an empty text. */
    static String hostOf(Request request) {
        String authority = isHttp2(request) ? request.getHttpURI().getAuthority() : null;
        return authority != null
                ? authority
                : Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.HOST), "");
    }

    /** Returns whether a body of any length may follow. {@link Http2Protocol} gives the length 0 to a request without a body. */
    static boolean hasUndeclaredBody(Request request) {
        return isHttp2(request) ? request.getLength() < 0 : request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    /** Tells the client to send no further request on this connection. Those that it has sent are still answered. */
    static void retireConnection(Request request, Response response) {
        if (request.getConnectionMetaData().getConnection() instanceof HTTP2Connection shared) {
            shared.getSession().shutdown();
        } else {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
    }

    /** Fails a request unless a read or write completes in time. Other requests of its connection continue, if that still works. */
    static void abortUnless(CompletableFuture<?> done, Duration timeout, Request request) {
        Scheduler timer = request.getComponents().getScheduler();
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        Runnable reset = () -> {
            unless(done, RESET_TIMEOUT, timer, connection::close);
            request.fail(new TimeoutException("the client took more than " + timeout.toSeconds() + " s"));
        };
        unless(done, timeout, timer, isHttp2(request) ? reset : connection::close);
    }

    private static void unless(CompletableFuture<?> done, Duration timeout, Scheduler timer, Runnable action) {
        Scheduler.Task deadline = timer.schedule(action, timeout);
        done.whenComplete((_, _) -> deadline.cancel());
    }
}
