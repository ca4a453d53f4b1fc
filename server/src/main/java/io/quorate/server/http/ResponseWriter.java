package io.quorate.server.http;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Writes one response without blocking, and aborts it if the client does not take a write in time. */
final class ResponseWriter {
    /** Values and error messages hold users' bytes, which a browser must neither run nor give to another origin. */
    private static final List<HttpField> DEFAULT_HEADERS = List.of(
            new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-store"),
            new PreEncodedHttpField("X-Content-Type-Options", "nosniff"),
            new PreEncodedHttpField("Cross-Origin-Resource-Policy", "same-origin"),
            new PreEncodedHttpField("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'"));

    private final Request request;
    private final Response response;

    /** Sets the status and the headers, which announce it if the connection will be closed. */
    ResponseWriter(Request request, Response response, HttpReply reply, boolean close) {
        this.request = request;
        this.response = response;
        response.setStatus(reply.status());
        DEFAULT_HEADERS.forEach(response.getHeaders()::put);
        reply.headers().forEach(response.getHeaders()::put);
        // HTTP/2 can drop the rest of a body, and keep the connection.
        if (!request.consumeAvailable() && !HttpVersions.isHttp2(request) || close) {
            HttpVersions.retireConnection(request, response);
        }
    }

    /** The previous write must have completed. */
    CompletableFuture<Void> write(boolean last, Bytes bytes) {
        Callback.Completable written = new Callback.Completable();
        response.write(last, bytes.buffer(), written);
        if (!written.isDone()) {
            // The idle timeout alone would let a client read slowly forever.
            HttpVersions.abortUnless(written, NodeHttpServer.CLIENT_TIMEOUT, request);
        }
        return written;
    }
}
