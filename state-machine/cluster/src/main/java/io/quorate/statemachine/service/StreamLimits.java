package io.quorate.statemachine.service;

/**
 * What clients may have unanswered at a node; bounds its memory. A request counts until its answer was given to the transport.
 *
 * @param maxRequests of one stream; beyond it the node reads no more of the stream
 * @param maxBytes of requests, and of answers that wait to be written, of one stream; beyond it queries are rejected as QUEUE_FULL
 * @param maxTotalBytes of the requests of all streams, and of results that wait to be written; beyond it requests are rejected as
 *     QUEUE_FULL
 * @param maxMessageBytes the largest message that the port takes: what the server was built with
 * @param maxRequestBytes the largest append or query, with its frame; clients learn it, and reject larger ones as TOO_LARGE
 */
public record StreamLimits(
        int maxRequests, long maxBytes, long maxTotalBytes, int maxMessageBytes, int maxRequestBytes) {
    /** What a client reserves for the frames around one request. */
    private static final int FRAME_BYTES = 512;

    private static final int DEFAULT_REQUEST_BYTES = (4 << 20) + FRAME_BYTES;
    /** A message may have this much of smaller requests before its largest one. */
    private static final int NEIGHBOUR_BYTES = 1 << 20;

    public static final StreamLimits DEFAULT = new StreamLimits(32_768, 32L << 20, 128L << 20, 64 << 20);

    public StreamLimits {
        if (maxRequests < 1 || maxBytes < 1 || maxTotalBytes < 1 || maxMessageBytes < 1024) {
            throw new IllegalArgumentException(
                    "stream limits: " + maxRequests + " requests, " + maxBytes + " bytes, " + maxTotalBytes
                            + " bytes of all streams, messages of " + maxMessageBytes + " bytes (at least 1024)");
        }
    }

    public StreamLimits(int maxRequests, long maxBytes, long maxTotalBytes, int maxMessageBytes) {
        this(maxRequests, maxBytes, maxTotalBytes, maxMessageBytes, Math.min(maxMessageBytes, DEFAULT_REQUEST_BYTES));
    }

    /** Returns limits that admit records of this size, as far as the port does. */
    public StreamLimits admitting(int recordBytes) {
        int wanted = (int) Math.min((long) recordBytes + FRAME_BYTES, maxMessageBytes - NEIGHBOUR_BYTES);
        return new StreamLimits(
                maxRequests, maxBytes, maxTotalBytes, maxMessageBytes, Math.max(maxRequestBytes, wanted));
    }

    /** Returns the size at which the node stops reading a message and ends its call. No client sends that much. */
    int maxInboundBytes() {
        return (int) Math.min(maxMessageBytes, 2L * (maxRequestBytes - FRAME_BYTES));
    }
}
