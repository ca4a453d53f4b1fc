package io.quorate.statemachine.raft.heartbeat;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Heartbeat;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.topology.ClusterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leaders' side: tells each other node, in one message, which groups are led here still. Only quiet followers are spoken for, which
 * lack nothing; all others hear from their own leader by what it sends them. One that did not take it, for whatever reason, falls silent
 * here, and is sent a heartbeat of its own when that is due.
 *
 * <p>{@link #look} belongs to one thread; all else may be called by any.
 */
public final class SharedHeartbeats {
    private static final Logger log = LoggerFactory.getLogger(SharedHeartbeats.class);

    /** A follower of a group that is led here. */
    public interface Follower {
        String address();

        /** What is said of its group. */
        Led led();

        /** Since it last answered, in milliseconds. */
        long silenceMillis();

        /** True if it has all entries, knows what is committed, and need not be sent a heartbeat of its own yet. */
        boolean isQuiet();

        /** It took a shared heartbeat. */
        void answered();

        /** Has its sender, which sleeps while its follower is quiet, send what there is to send, be it a heartbeat of its own. */
        void wake();
    }

    /** Brings a message to a node, and its answer back; fails within about a second if there is none. */
    @FunctionalInterface
    public interface Link {
        CompletableFuture<byte[]> send(String address, byte[] heartbeat);
    }

    private final ClusterId cluster;
    private final Link link;
    private final long periodMillis;
    private final long dueMillis;
    private final Set<Follower> followers = ConcurrentHashMap.newKeySet();
    /** The last message to each node. Another one waits for its answer. */
    private final Map<String, CompletableFuture<?>> sent = new HashMap<>();

    /** @param pace at most the shortest election timeout; a heartbeat is due at half of it */
    public SharedHeartbeats(ClusterId cluster, Duration pace, Link link) {
        this.cluster = cluster;
        this.link = link;
        this.periodMillis = pace.toMillis() / 3;
        this.dueMillis = pace.toMillis() / 2;
    }

    /** Returns the silence after which a follower is sent a heartbeat of its own. */
    public long dueMillis() {
        return dueMillis;
    }

    /** Between two calls of {@link #look}. */
    public long periodMillis() {
        return periodMillis;
    }

    /** From now on it is spoken for while it is quiet. */
    public void add(Follower follower) {
        followers.add(follower);
    }

    public void remove(Follower follower) {
        followers.remove(follower);
    }

    /** Says what is to be said now; waits for nothing. */
    public void look() {
        Map<String, List<Follower>> quiet = new HashMap<>();
        for (Follower follower : followers) {
            try {
                if (follower.silenceMillis() < periodMillis / 2) {
                    continue;
                }
                if (follower.isQuiet()) {
                    quiet.computeIfAbsent(follower.address(), there -> new ArrayList<>())
                            .add(follower);
                } else {
                    follower.wake();
                }
            } catch (RuntimeException e) { // a group that is being closed: the others go on
                log.debug("{} of {} cannot be spoken for", follower.led(), follower.address(), e);
            }
        }
        sent.values().removeIf(CompletableFuture::isDone);
        quiet.forEach((address, there) -> sent.computeIfAbsent(address, free -> send(address, there)));
    }

    private CompletableFuture<?> send(String address, List<Follower> quiet) {
        List<Led> led = quiet.stream().map(Follower::led).toList();
        return link.send(address, HeartbeatMessage.encode(new Heartbeat(cluster, led)))
                .thenAccept(answer -> {
                    BitSet taken = HeartbeatMessage.decodeAnswer(answer);
                    taken.stream().filter(i -> i < quiet.size()).forEach(i -> quiet.get(i)
                            .answered());
                })
                .exceptionally(failure -> {
                    log.debug("{} took no heartbeat; its followers are sent one each", address, failure);
                    return null;
                });
    }
}
