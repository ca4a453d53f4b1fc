package io.quorate.server.http;

import io.quorate.wal.resource.CallerShares;
import io.quorate.wal.resource.HeapShares;

/**
 * Admits watches and change streams. It limits their number and the memory that they hold while they are idle, and shares both among
 * callers. {@link AnswerBudget} counts the results of watches. Thread-safe.
 */
final class StreamPlaces {
    /** Anyone may be able to sign up, so a user gets far less than the share of a backend's token. */
    static final int MAX_PER_USER = 128;

    /** The objects of a connection, its request and its stream. */
    private static final int STREAM_BYTES = 12 << 10;

    /** A change stream also holds one chunk of events while its reader is slow. */
    private static final int CHUNK_BYTES = 16 << 10;

    /** A watch keeps its request as it came, as JSON, and as the query that it waits for. */
    private static final int REQUEST_COPIES = 3;

    private final CallerShares places = new CallerShares(Lane.STREAMS.maxRunning);
    private final CallerShares bytes;

    StreamPlaces(HeapShares heap) {
        this.bytes = new CallerShares(heap.bytesOf(HeapShares.Share.HTTP_STREAMS));
    }

    /** Returns the memory of an idle stream. */
    static long bytesOf(HttpRoute route, long requestBytes) {
        return STREAM_BYTES + (route.path().endsWith("/changes") ? CHUNK_BYTES : 0) + REQUEST_COPIES * requestBytes;
    }

    /**
     * Takes a place, and returns what gives it back.
     *
     * @throws HttpProblem if the caller has used up its share
     */
    Runnable enter(String caller, boolean isUser, long streamBytes) {
        if (isUser && places.heldBy(caller) >= MAX_PER_USER) {
            throw new HttpProblem(
                    503, "BUSY", "a user may have " + MAX_PER_USER + " open streams on a node; close some");
        } else if (!places.tryTake(caller, 1)) {
            throw refusal(caller, places.capacity() + " streams");
        } else if (!bytes.tryTake(caller, streamBytes)) {
            places.giveBack(caller, 1);
            throw refusal(caller, (bytes.capacity() >> 20) + " MiB for streams");
        }
        return () -> {
            bytes.giveBack(caller, streamBytes);
            places.giveBack(caller, 1);
        };
    }

    /** Returns whether some caller could not open a further stream. */
    boolean refusesAny() {
        return places.refusesLargestHolder(1) || bytes.refusesLargestHolder(STREAM_BYTES + CHUNK_BYTES);
    }

    private HttpProblem refusal(String caller, String limit) {
        return new HttpProblem(
                503,
                "BUSY",
                "this caller has " + places.heldBy(caller) + " open streams, which is its share of the node's " + limit
                        + "; close some, or connect to another node");
    }
}
