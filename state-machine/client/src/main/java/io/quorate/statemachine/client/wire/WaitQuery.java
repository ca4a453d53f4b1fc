package io.quorate.statemachine.client.wire;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;

/**
 * A long poll, which is sent as a query. A replica runs the query inside it, and answers when its result may no longer be the one that the
 * caller has. The answer holds no data, so every result comes from an ordinary read, with that read's checks.
 *
 * <pre>
 * request   0xff 0x00 "quorate.wait/1" | u8 first | 16 bytes of the result's SHA-256 | the query
 * answer    u8, the ordinal of an {@link Outcome}
 * </pre>
 *
 * @param first true until the watch has been admitted once. Such a wait is refused earlier, so that it takes no other watch's place
 */
public record WaitQuery(Bytes query, Bytes digest, boolean first) {
    private static final Bytes START = Bytes.wrap(
            new byte[] {(byte) 0xff, 0, 'q', 'u', 'o', 'r', 'a', 't', 'e', '.', 'w', 'a', 'i', 't', '/', '1'});
    private static final int DIGEST_BYTES = 16;
    private static final int HEADER_BYTES = START.length() + 1 + DIGEST_BYTES;

    /** Why a wait has ended. */
    public enum Outcome {
        /** The result may have changed, or the replica can no longer tell. */
        CHANGED,
        /** The time is up, and nothing that the query has read was written. */
        UNCHANGED,
        /** The node has no room for a further watcher. */
        FULL;

        public Bytes encode() {
            return Bytes.wrap(new byte[] {(byte) ordinal()});
        }

        /** @throws IllegalArgumentException if the bytes are no outcome */
        public static Outcome decode(Bytes answer) {
            if (answer.length() != 1 || answer.at(0) < 0 || answer.at(0) >= values().length) {
                throw new IllegalArgumentException("the answer to a wait is malformed: " + answer);
            }
            return values()[answer.at(0)];
        }
    }

    public WaitQuery {
        if (digest.length() != DIGEST_BYTES) {
            throw new IllegalArgumentException("a digest has " + DIGEST_BYTES + " bytes, not " + digest.length());
        }
    }

    public static Bytes digestOf(Bytes result) {
        return Bytes.wrap(Sha256.of(result), 0, DIGEST_BYTES);
    }

    public static boolean isOne(Bytes request) {
        Bytes wait = CallerQuery.anonymous(request);
        return wait.length() >= HEADER_BYTES && wait.startsWith(START);
    }

    /** Returns the query inside a wait, and any other request as it is. A wait needs the permission of that query. */
    public static Bytes unwrap(Bytes request) {
        return isOne(request) ? decode(request).query : request;
    }

    /** Replaces what {@link #unwrap} returns. */
    public static Bytes withQuery(Bytes request, Bytes query) {
        if (!isOne(request)) {
            return query;
        }
        WaitQuery wait = decode(request);
        return new WaitQuery(query, wait.digest, wait.first).encode();
    }

    /**
     * Decodes a request that {@linkplain #isOne is a wait}. The query gets the {@linkplain CallerQuery caller} that the node has put before
     * the wait. A name inside it comes from the client, and is dropped.
     */
    public static WaitQuery decode(Bytes request) {
        Bytes wait = CallerQuery.anonymous(request);
        return new WaitQuery(
                CallerQuery.as(CallerQuery.callerOf(request), wait.slice(HEADER_BYTES, wait.length() - HEADER_BYTES)),
                wait.slice(START.length() + 1, DIGEST_BYTES),
                wait.at(START.length()) != 0);
    }

    public Bytes encode() {
        byte[] bytes = new byte[HEADER_BYTES + query.length()];
        START.copyTo(bytes, 0);
        bytes[START.length()] = (byte) (first ? 1 : 0);
        digest.copyTo(bytes, START.length() + 1);
        query.copyTo(bytes, HEADER_BYTES);
        return Bytes.wrap(bytes);
    }
}
