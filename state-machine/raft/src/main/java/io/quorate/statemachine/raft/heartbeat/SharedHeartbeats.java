package io.quorate.statemachine.raft.heartbeat;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Heartbeat;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.topology.ClusterId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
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
 * <p>If many followers have work at once, their senders wait for a processor, and elections would only add to the load. The message then
 * also covers those that are overdue, for up to 30 s. A single sender that hangs gets no such cover.
 *
 * <p>The same holds while this node or a follower's is short of CPU. The message then lists all working followers, and tells them this
 * node's slowdown, so that they wait longer for it.
 *
 * <p>Nodes of earlier releases may time out after 150 ms. The period is therefore longer only while this node and the nodes of all its
 * followers have the default timeouts, which they say in each answer.
 *
 * <p>{@link #look} belongs to one thread; all else may be called by any.
 */
public final class SharedHeartbeats {
    private static final Logger log = LoggerFactory.getLogger(SharedHeartbeats.class);

    private static final int FEW_FOLLOWERS = 32;
    private static final int RELAXED_PERIODS = 4;
    private static final int FEW_BUSY_FOLLOWERS = 8;
    private static final long COVER_MILLIS = 30_000;
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final long SPACING_MILLIS_PER_FOLLOWER = 50;

    /** A follower of a group that is led here. */
    public interface Follower {
        String address();

        /** What is said of its group. */
        Led led();

        /** Since it last answered, in milliseconds. */
        long silenceMillis();

        /** True if it has all entries, knows what is committed, and need not be sent a heartbeat of its own yet. */
        boolean isQuiet();

        /** Returns true if it is a member whose sender runs, and was quiet or answered that sender within this time. */
        boolean workedWithin(long millis);

        /** It took a shared heartbeat. */
        void answered();

        /** It did not take one, or its node did not answer. */
        void refused();

        /** Has its sender, which sleeps while its follower is quiet, send what there is to send, be it a heartbeat of its own. */
        void wake();

        /** The same, but leaves all work to the sender's thread, so that it waits for no other thread. */
        void signal();
    }

    /** Brings a message to a node, and its answer back; fails if there is none in time. */
    @FunctionalInterface
    public interface Link {
        CompletableFuture<byte[]> send(String address, byte[] heartbeat);
    }

    private final ClusterId cluster;
    private final Link link;
    private final CpuShortage cpu;
    private final long periodMillis;
    private final long dueMillis;
    private final boolean patient;
    private final Set<Follower> followers = ConcurrentHashMap.newKeySet();
    /** The last message to each node. Another one waits for its answer. */
    private final Map<String, CompletableFuture<?>> sent = new HashMap<>();

    /** The nodes whose last answer allowed the longer period. */
    private final Set<String> patientNodes = ConcurrentHashMap.newKeySet();

    private final Map<String, ReportedSlowdown> reports = new ConcurrentHashMap<>();

    /** The largest of the reports, as of the last {@link #look}. */
    private volatile Slowdown followersSlowdown = Slowdown.NONE;

    private volatile boolean relaxed;

    /** As of the last {@link #look}. */
    private volatile int busyFollowers;

    /**
     * @param pace at most the shortest election timeout; a heartbeat is due at half of it
     * @param patient whether this node's timeouts allow the longer period
     */
    public SharedHeartbeats(ClusterId cluster, Duration pace, boolean patient, Link link, CpuShortage cpu) {
        this.cpu = cpu;
        this.patient = patient;
        this.cluster = cluster;
        this.link = link;
        this.periodMillis = pace.toMillis() / 3;
        this.dueMillis = pace.toMillis() / 2;
    }

    /** Returns the silence after which a follower is sent a heartbeat of its own. */
    public long dueMillis() {
        return relaxed ? (RELAXED_PERIODS + 1) * periodMillis : dueMillis;
    }

    /** Returns the least time between two heartbeats of a follower's own sender. Repeating them would add to the load that delays the answers. */
    public long spacingMillis() {
        return isBusy() ? Math.min(COVER_MILLIS / 3, busyFollowers * SPACING_MILLIS_PER_FOLLOWER) : 0;
    }

    /** Returns the slowdown of this node or of its followers' nodes, whichever is larger. */
    public Slowdown slowdown() {
        return cpu.slowdown().max(followersSlowdown);
    }

    /** Returns the least time between two heartbeats that a shortage of CPU demands, or zero. */
    public long slowSpacingMillis() {
        Slowdown slowdown = slowdown();
        return slowdown.isShort() ? Timeout.HEARTBEAT.of(2 * dueMillis, slowdown) : 0;
    }

    /** Returns whether this node leads so many followers that their senders must not poll. */
    public boolean isCrowded() {
        return followers.size() > FEW_FOLLOWERS;
    }

    private boolean isBusy() {
        return isCrowded() && busyFollowers > FEW_BUSY_FOLLOWERS;
    }

    /** Between two calls of {@link #look}. */
    public long periodMillis() {
        return relaxed ? RELAXED_PERIODS * periodMillis : periodMillis;
    }

    /** From now on it is spoken for while it is quiet. */
    public void add(Follower follower) {
        followers.add(follower);
        if (!patientNodes.contains(follower.address())) {
            relaxed = false;
        }
    }

    public void remove(Follower follower) {
        followers.remove(follower);
    }

    /** Says what is to be said now; waits for nothing. */
    public void look() {
        Map<String, List<Follower>> quiet = new HashMap<>();
        Set<String> nodes = new HashSet<>();
        boolean slow = slowdown().isShort();
        boolean busy = slow || isBusy();
        int idle = 0;
        for (Follower follower : followers) {
            try {
                nodes.add(follower.address());
                if (!slow && follower.silenceMillis() < periodMillis / 2) {
                    continue;
                }
                boolean covered = follower.isQuiet();
                if (covered) {
                    idle++;
                } else if (!busy) {
                    follower.wake();
                } else if (slow || follower.silenceMillis() >= dueMillis()) {
                    follower.signal();
                    covered = follower.workedWithin(COVER_MILLIS);
                }
                if (covered) {
                    quiet.computeIfAbsent(follower.address(), there -> new ArrayList<>())
                            .add(follower);
                }
            } catch (RuntimeException e) { // a group that is being closed: the others go on
                log.debug("{} of {} cannot be spoken for", follower.led(), follower.address(), e);
            }
        }
        busyFollowers = followers.size() - idle;
        reports.keySet().retainAll(nodes);
        long now = System.nanoTime();
        followersSlowdown =
                reports.values().stream().map(report -> report.at(now)).reduce(Slowdown.NONE, Slowdown::max);
        patientNodes.retainAll(nodes);
        relaxed = patient && patientNodes.containsAll(nodes);
        sent.values().removeIf(CompletableFuture::isDone);
        quiet.forEach((address, there) -> sent.computeIfAbsent(address, free -> send(address, there)));
    }

    private static void refuse(Follower follower) {
        try {
            follower.refused();
        } catch (RuntimeException e) {
            log.debug("the group {} is being closed", follower.led(), e);
        }
    }

    private CompletableFuture<?> send(String address, List<Follower> quiet) {
        List<Led> led = quiet.stream().map(Follower::led).toList();
        Heartbeat heartbeat = new Heartbeat(cluster, led).slowedBy(cpu.slowdown());
        return link.send(address, HeartbeatMessage.encode(heartbeat))
                .thenAccept(answer -> {
                    BitSet taken = HeartbeatMessage.decodeAnswer(answer);
                    reports.computeIfAbsent(address, first -> new ReportedSlowdown(REPORT_TIMEOUT))
                            .set(heartbeat.slowdownIn(taken), System.nanoTime());
                    if (heartbeat.isPatient(taken)) {
                        patientNodes.add(address);
                    } else {
                        patientNodes.remove(address);
                    }
                    for (int i = 0; i < quiet.size(); i++) {
                        if (taken.get(i)) {
                            quiet.get(i).answered();
                        } else {
                            refuse(quiet.get(i));
                        }
                    }
                })
                .exceptionally(failure -> {
                    patientNodes.remove(address);
                    if (!slowdown().isShort()) { // Otherwise one late message would be replaced by hundreds.
                        quiet.forEach(SharedHeartbeats::refuse);
                    }
                    log.debug("{} took no heartbeat", address, failure);
                    return null;
                });
    }
}
