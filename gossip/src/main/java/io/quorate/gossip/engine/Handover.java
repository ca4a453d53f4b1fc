package io.quorate.gossip.engine;

import io.quorate.gossip.replication.GossipReplica;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.time.Duration;

/** Keeps a replica that is to be removed from taking writes, and tells when another replica has its writes. The event loop owns it. */
final class Handover {
    /** How long a replica refuses writes after a handover, if its removal does not follow. */
    private static final Duration REMOVAL = Duration.ofMinutes(1);

    private final Origin self;
    private final GossipReplica core;
    private long untilNanos = System.nanoTime();

    Handover(Origin self, GossipReplica core) {
        this.self = self;
        this.core = core;
    }

    void begin(Duration timeout) {
        untilNanos = System.nanoTime() + timeout.plus(REMOVAL).toNanos();
    }

    void giveUp() {
        untilNanos = System.nanoTime();
    }

    boolean refusesWrites() {
        return untilNanos - System.nanoTime() > 0;
    }

    boolean isComplete() {
        VersionVector durable = core.durable();
        return durable.get(self) == core.lastProposed()
                && core.peers().stream()
                        .anyMatch(peer -> peer.joined() && peer.durable().covers(durable));
    }
}
