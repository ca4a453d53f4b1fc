package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Starvation;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks which other nodes this node can exchange messages with, so that an idle group needs no heartbeat of its own. There is one
 * instance per node, owned by one thread. Only liveness depends on it: a wrong verdict may cost an election, but no entry.
 */
public final class PeerLiveness {
    /** Takes the results. It must not call back. */
    public interface Output {
        /** Sends a ping, which may be lost. */
        void ping(PeerId to, Ping ping);

        /** Passes the event to {@link PaxosReplica#peerChanged} of every group. */
        void changed(PeerId peer, PeerEvent event);
    }

    private static final int PINGS_PER_TIMEOUT = 4;

    /** A pause may begin just before a ping, so the interval counts against the timeout. */
    private static final int MAX_PING_MILLIS = 250;

    /** For how many timeouts a node reports a slowdown after it has fallen. */
    private static final int SLOWDOWN_TIMEOUTS = 10;

    private final class Link {
        final Starvation starvation = new Starvation(timeoutMillis);
        boolean watched;
        boolean heard;
        boolean reachable;

        /** True if this node has sent a ping of its own accord since the peer's last one. */
        boolean pinged;

        OptionalLong start = OptionalLong.empty();
        NodeLoad load = NodeLoad.NONE;
        long brokeAt = Long.MIN_VALUE;
        long heardAt;
        long wantedUntil;
    }

    private final Map<PeerId, Link> links = new TreeMap<>();
    private final long timeoutMillis;
    private final Output output;
    private NodeLoad load = NodeLoad.NONE;
    private NodeLoad reported = NodeLoad.NONE;
    private long slowedAt;
    private long start;
    private long tickedAt;
    private long nextPingAt;

    /**
     * @param start a random number that differs from that of the node's earlier processes
     * @param timeoutMillis how long a peer may be silent while neither it nor this node is short of CPU
     */
    public PeerLiveness(long now, long start, long timeoutMillis, Output output) {
        this.start = start;
        this.timeoutMillis = timeoutMillis;
        this.output = output;
        this.tickedAt = now;
        this.nextPingAt = now;
    }

    /** Begins to ping a peer; may be repeated. A peer that watches this node is pinged in any case. */
    public void watch(PeerId peer) {
        Link link = links.computeIfAbsent(peer, id -> new Link());
        if (!link.watched) {
            link.watched = true;
            ping(peer, link);
        }
    }

    /** Stops pinging a peer that no group needs any more. */
    public void unwatch(PeerId peer) {
        Link link = links.get(peer);
        if (link != null) {
            link.watched = false;
        }
    }

    /** Returns the peers that are reachable now, which a group must be told when it opens. */
    public List<PeerId> reachable() {
        return links.keySet().stream().filter(peer -> links.get(peer).reachable).toList();
    }

    /**
     * Sets this node's load, which the next pings report. A slowdown is kept for some time, because the work comes in bursts. The node
     * says that it is starved only while it is, because that costs it its leaderships.
     */
    public void setLoad(NodeLoad own) {
        boolean fell = !own.slowdown().max(load.slowdown()).equals(own.slowdown());
        boolean keeps = fell && tickedAt - slowedAt < SLOWDOWN_TIMEOUTS * timeoutMillis;
        slowedAt = keeps ? slowedAt : tickedAt;
        load = keeps ? new NodeLoad(own.queueMillis(), load.slowdown()) : own;
        reported = own.slowdown().isStarved()
                ? load
                : new NodeLoad(own.queueMillis(), load.slowdown().belowStarved());
    }

    /** Returns the loads of this node and of its reachable peers, for {@link PaxosReplica#setLoads}. */
    public Loads loads() {
        Map<PeerId, NodeLoad> peers = new TreeMap<>();
        links.forEach((peer, link) -> {
            if (link.reachable && !link.load.equals(NodeLoad.NONE)) {
                peers.put(peer, link.load);
            }
        });
        return new Loads(load, peers);
    }

    /** Takes a ping that was addressed to this node's incarnation. */
    public void receive(long now, PeerId from, Ping ping) {
        Link link = links.computeIfAbsent(from, id -> new Link());
        boolean restarted = link.start.isPresent() && link.start.getAsLong() != ping.start();
        boolean news = !link.heard || restarted;
        link.start = OptionalLong.of(ping.start());
        link.heard = true;
        link.heardAt = now;
        link.load = ping.load();
        if (ping.watching()) {
            link.wantedUntil = now + 2 * timeoutMillis;
        }
        if (restarted) {
            output.changed(from, PeerEvent.RESTARTED);
        }
        setReachable(from, link, ping.hearsYou());
        if (news && (link.watched || ping.watching())) {
            ping(from, link);
        } else if (ping.watching() && !link.pinged) {
            // The peer pings more often, so its timeout is shorter. The answer asks for none in return.
            output.ping(from, new Ping(start, true, false, reported));
        }
        link.pinged &= news || !ping.watching();
    }

    /**
     * Reports that the stream to a peer broke. The peer is unreachable until its next ping. While either node is short of CPU, the
     * transport may have given up on a peer that is only slow. The break then counts only if the next attempt fails soon, as it does when
     * the peer's process has died.
     */
    public void streamBroke(PeerId peer) {
        Link link = links.get(peer);
        if (link == null) {
            return;
        }
        boolean repeats = link.brokeAt > tickedAt - timeoutMillis;
        link.brokeAt = tickedAt;
        if (link.reachable && !repeats && load.max(link.load).slowdown().isShort()) {
            ping(peer, link);
        } else {
            link.heard = false;
            setReachable(peer, link, false);
        }
    }

    /** Reports that this node has closed a group, so that idle followers check whether it still leads theirs. */
    public void groupClosed() {
        start++;
    }

    /** Call this at least ten times in a timeout. */
    public void tick(long now) {
        // While this node was paused, it could not hear its peers, so that time does not count as their silence.
        long pause = now - tickedAt > timeoutMillis / 2 ? now - tickedAt : 0;
        tickedAt = now;
        links.forEach((peer, link) -> {
            link.heardAt = Math.min(now, link.heardAt + pause);
            if (link.heard && now - link.heardAt >= load.allowedSilenceMillis(timeoutMillis, link.load)) {
                link.heard = false;
                setReachable(peer, link, false);
            }
            if (link.starvation.observe(
                    now, load.hasSpareCpu(), link.reachable ? link.load.slowdown() : Slowdown.NONE)) {
                output.changed(peer, PeerEvent.STARVED);
            }
        });
        links.values().removeIf(link -> !link.watched && !link.heard);
        if (now >= nextPingAt) {
            nextPingAt = now + Math.min(MAX_PING_MILLIS, timeoutMillis / PINGS_PER_TIMEOUT);
            links.forEach((peer, link) -> {
                if (link.watched || now < link.wantedUntil) {
                    ping(peer, link);
                }
            });
        }
    }

    private void ping(PeerId peer, Link link) {
        link.pinged = true;
        output.ping(peer, new Ping(start, link.heard, link.watched, reported));
    }

    private void setReachable(PeerId peer, Link link, boolean reachable) {
        if (link.reachable != reachable) {
            link.reachable = reachable;
            output.changed(peer, reachable ? PeerEvent.REACHABLE : PeerEvent.UNREACHABLE);
        }
    }
}
