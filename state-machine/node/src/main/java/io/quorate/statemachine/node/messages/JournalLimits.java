package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.topology.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Knows how large the journals of messages may be on other nodes. Every member of a shard holds its journals, so the leader trims them to the
 * smallest limit. The couriers of a node share the answers. Thread-safe.
 */
final class JournalLimits {
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    /** A call to a node that is gone holds a thread until its timeout, so such a node is asked less often. */
    private static final long SILENT_NANOS = Duration.ofSeconds(20).toNanos();

    /** An older answer, as from before a pause of the couriers, is not acted on. */
    private static final long EXPIRY_NANOS = Duration.ofMinutes(10).toNanos();

    private record Known(long limitBytes, long askedNanos, CompletableFuture<NodeOps.Space> answer) {
        /** A node that does not answer sets no limit, and neither does one of an earlier release. */
        long newestLimitBytes() {
            return switch (answer.state()) {
                case RUNNING -> limitBytes;
                case SUCCESS -> answer.join().journalBytes() > 0 ? answer.join().journalBytes() : Long.MAX_VALUE;
                case FAILED, CANCELLED -> Long.MAX_VALUE;
            };
        }

        boolean isDue(long nowNanos) {
            return answer.isDone()
                    && nowNanos - askedNanos >= (answer.isCompletedExceptionally() ? SILENT_NANOS : FRESH_NANOS);
        }
    }

    private final Function<String, CompletableFuture<NodeOps.Space>> ask;
    private final LongSupplier nanos;
    private final Map<String, Known> byAddress = new HashMap<>();

    /** @param ask asks the node at an address, and does not block */
    JournalLimits(Function<String, CompletableFuture<NodeOps.Space>> ask, LongSupplier nanos) {
        this.ask = ask;
        this.nanos = nanos;
    }

    /** Returns the smallest limit that the members with data have last reported, and asks them again for the next call. Does not block. */
    synchronized long of(List<Peer> members) {
        long now = nanos.getAsLong();
        byAddress.values().removeIf(known -> now - known.askedNanos() > EXPIRY_NANOS);
        return members.stream()
                .filter(member -> member.role().holdsData())
                .mapToLong(member -> limitAt(member.address(), now))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private long limitAt(String address, long nowNanos) {
        Known known = byAddress.get(address);
        long limitBytes = known == null ? Long.MAX_VALUE : known.newestLimitBytes();
        if (known == null || known.isDue(nowNanos)) {
            byAddress.put(address, new Known(limitBytes, nowNanos, ask.apply(address)));
        }
        return limitBytes;
    }
}
