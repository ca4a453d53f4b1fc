package io.quorate.server.http;

import io.quorate.wal.resource.CallerShares;
import io.quorate.wal.resource.HeapShares;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.server.Request;

/**
 * Bounds the memory of a port's open HTTP/2 requests, as the limit of connections does for HTTP/1.1. The lanes cannot do that: a request
 * that they refuse, or that needs no place, also stays until its client takes the answer. The caller is not known yet, so IP addresses share
 * the budget. Thread-safe.
 */
final class Http2Budget {
    /** The objects of a request and its stream. */
    private static final int REQUEST_BYTES = 3 << 10;

    private static final int FIELD_BYTES = 64;
    private static final int MAX_UNREAD_REFUSALS = 1024;

    /**
     * A request's claim, which must be released when its answer has ended.
     *
     * @param refusal the answer, if the request may not run
     */
    record Claim(Optional<HttpProblem> refusal, Runnable release) {}

    private final CallerShares bytes;
    private final Semaphore refusals = new Semaphore(MAX_UNREAD_REFUSALS);

    Http2Budget(HeapShares heap) {
        this.bytes = new CallerShares(heap.bytesOf(HeapShares.Share.HTTP2_REQUESTS));
    }

    /** Returns empty if there is not even room for a refusal. */
    Optional<Claim> claim(Request request) {
        String address = Objects.requireNonNullElse(Request.getRemoteAddr(request), "an unknown address");
        long needed = bytesOf(request);
        if (bytes.tryTake(address, needed)) {
            return Optional.of(new Claim(Optional.empty(), () -> bytes.giveBack(address, needed)));
        } else if (!refusals.tryAcquire()) {
            return Optional.empty();
        }
        HttpProblem busy = new HttpProblem(
                503,
                "BUSY",
                "the open HTTP/2 requests from " + address + " fill its share of " + bytes.capacity() + " bytes");
        return Optional.of(new Claim(Optional.of(busy), refusals::release));
    }

    private static long bytesOf(Request request) {
        long declared = request.getLength();
        long sum =
                REQUEST_BYTES + Math.min(Http2Protocol.STREAM_WINDOW_BYTES, declared < 0 ? Long.MAX_VALUE : declared);
        for (HttpField field : request.getHeaders()) {
            sum += FIELD_BYTES
                    + field.getName().length()
                    + Objects.requireNonNullElse(field.getValue(), "").length();
        }
        return sum
                + Objects.requireNonNullElse(request.getHttpURI().getPathQuery(), "")
                        .length();
    }
}
