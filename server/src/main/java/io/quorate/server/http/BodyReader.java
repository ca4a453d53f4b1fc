package io.quorate.server.http;

import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/** Collects a request's body as it arrives, without holding a thread. Jetty runs it on one thread at a time. */
final class BodyReader implements Runnable {
    private final Request request;
    private final int maxBytes;
    private final long startNanos = System.nanoTime();
    private final ByteArrayOutputStream received;
    private final CompletableFuture<Bytes> body = new CompletableFuture<>();

    private BodyReader(Request request, int maxBytes) {
        this.request = request;
        this.maxBytes = maxBytes;
        this.received = new ByteArrayOutputStream((int) Math.max(0, Math.min(maxBytes, request.getLength())));
    }

    /** Fails with an {@link HttpProblem} if the body is too large, too slow or incomplete. */
    static CompletableFuture<Bytes> read(Request request, int maxBytes) {
        BodyReader reader = new BodyReader(request, maxBytes);
        reader.run();
        return reader.body;
    }

    static HttpProblem tooLarge(int maxBytes) {
        return new HttpProblem(413, "TOO_LARGE", "the body of this request may have at most " + maxBytes + " bytes");
    }

    static HttpProblem incomplete() {
        return new HttpProblem(400, "INCOMPLETE", "the request's body stalled, was cut off or is malformed");
    }

    @Override
    public void run() {
        while (!body.isDone()) {
            Content.Chunk chunk = request.read();
            // The idle timeout ends a body that stalls, and this check ends one that trickles.
            if (chunk == null && System.nanoTime() - startNanos < NodeHttpServer.CLIENT_TIMEOUT.toNanos()) {
                request.demand(this);
                return;
            }
            if (chunk == null || Content.Chunk.isFailure(chunk)) {
                body.completeExceptionally(incomplete());
            } else {
                take(chunk);
            }
        }
    }

    private void take(Content.Chunk chunk) {
        byte[] bytes = new byte[chunk.remaining()];
        chunk.get(bytes, 0, bytes.length);
        boolean last = chunk.isLast();
        chunk.release();
        if (bytes.length > maxBytes - received.size()) {
            body.completeExceptionally(tooLarge(maxBytes));
            return;
        }
        received.writeBytes(bytes);
        if (last) {
            body.complete(Bytes.wrap(received.toByteArray()));
        }
    }
}
