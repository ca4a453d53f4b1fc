package io.quorate.wal.resource;

/**
 * The table of what each part of a node may hold in the heap. The shares are limits and not reservations. They add up to more than the
 * total, because no workload fills them all. A part may have a minimum of its own, without which it could not work.
 *
 * @param totalBytes the heap that the node plans with
 */
public record HeapShares(long totalBytes) {
    /** The smallest total that a user may set. */
    public static final long MIN_BYTES = 32L << 20;

    /** Each row gives the divisor of the total. */
    public enum Share {
        /** The caches and indexes of all Raft logs. */
        RAFT_LOGS(4),
        /** The open segment of one Raft log, which is a part of {@link #RAFT_LOGS}. */
        RAFT_SEGMENT(96),
        /** The entries that all Paxos replicas hold before they shrink their windows. */
        PAXOS_ENTRIES(8),
        /** The indexes of the Paxos logs that are kept for absent members. */
        ABSENCE_LOGS(16),
        /** The applied entries that wait for listeners, or for the log that slots keep. See {@link BacklogRoom}. */
        BACKLOGS(8),
        /** The large records that the event loops of gossip replicas have decoded. */
        GOSSIP_RECORDS(4),
        /** The ranges of log that gossip replicas exchange to catch up. Each has several copies on its way. */
        GOSSIP_RANGES(16),
        /** The unwritten changes of all batches. A batch can briefly take three times its part, for a rollback and a copy. */
        BATCHES(10),
        /** The writes that sleeping stores hold. */
        SLEEPING_STORES(32),
        /** The buffers of each service for clients on the node's port. Chunks get twice as much, and other nodes four times. */
        PORT_BUFFERS(8),
        /** The open calls of each service on that port. */
        PORT_CALLS(16),
        /** The watched queries that wait at the node's replicas, with the keys that they have read. See {@link WatchRoom}. */
        WATCHERS(8),
        /** The bodies of the HTTP requests that are running. */
        HTTP_BODIES(16),
        /** The objects that large HTTP bodies are being decoded into. */
        HTTP_DECODING(4),
        /** The open watches and change streams of HTTP, without the results of watches. */
        HTTP_STREAMS(4),
        /** The HTTP answers and the results of watches that clients have yet to read. */
        HTTP_ANSWERS(4),
        /** The open requests of HTTP/2, with their headers and the parts of their bodies that may arrive unasked. */
        HTTP2_REQUESTS(4),
        /** The users whose tokens the HTTP API has checked. */
        HTTP_TOKENS(32);

        private final int divisor;

        Share(int divisor) {
            this.divisor = divisor;
        }
    }

    public HeapShares {
        if (totalBytes <= 0) {
            throw new IllegalArgumentException("totalBytes <= 0: " + totalBytes);
        }
    }

    /** Returns the shares of a node that has the JVM to itself. */
    public static HeapShares ofJvm() {
        return new HeapShares(jvmBytes());
    }

    /**
     * Returns the shares of a total that a user has set. No more than the JVM's heap is shared out.
     *
     * @throws IllegalArgumentException if the total is below {@link #MIN_BYTES}
     */
    public static HeapShares atMost(long totalBytes) {
        if (totalBytes < MIN_BYTES) {
            throw new IllegalArgumentException(
                    "a heap budget of " + totalBytes + " bytes is below " + (MIN_BYTES >> 20) + " MiB");
        }
        return new HeapShares(Math.min(totalBytes, jvmBytes()));
    }

    /** Returns the JVM's whole heap, from which no limit may be derived. With Parallel GC, it varies by up to an eighth. */
    public static long jvmBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    public long bytesOf(Share share) {
        return totalBytes / share.divisor;
    }
}
