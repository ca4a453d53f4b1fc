package io.quorate.paxos.engine;

import io.quorate.paxos.core.View;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ConsensusGroup.Status;
import io.quorate.wal.engine.GroupListener;

/**
 * Tells the node whether its replica leads. The core is ready to lead before the application has caught up, so the node learns of that
 * through the apply queue. It learns of a loss at once. The event loop owns this object, except where a method says otherwise.
 */
final class Leadership {
    private static final long NONE = -1;

    private final PeerId self;
    private final GroupListener listener;
    private volatile View.Status elected = View.Status.FOLLOWER;
    /** The epoch in which the core takes proposals. */
    private volatile long ledEpoch = NONE;
    /** The last epoch before which the application has applied everything. */
    private volatile long readyEpoch = NONE;

    private PeerId lastLeader;
    private boolean hasLed;
    private long pausedFor = NONE;

    Leadership(PeerId self, GroupListener listener) {
        this.self = self;
        this.listener = listener;
    }

    /** Any thread may call this. */
    Status status() {
        if (elected == View.Status.FOLLOWER) {
            return Status.FOLLOWER;
        }
        return proposingEpoch() == NONE ? Status.ELECTED : Status.LEADER;
    }

    /** Returns the epoch in which the node may propose, or a negative number. Any thread may call this. */
    long proposingEpoch() {
        long epoch = ledEpoch;
        return epoch == readyEpoch ? epoch : NONE;
    }

    /** Returns true if the replica has led since it was opened. Idle followers may not have heard that it stepped down. */
    boolean hasLed() {
        return hasLed;
    }

    void changed(View view) {
        boolean lost = elected != View.Status.FOLLOWER && view.status() == View.Status.FOLLOWER;
        PeerId leader = view.leader().orElse(null);
        boolean another = leader != null && !leader.equals(self) && !leader.equals(lastLeader);
        elected = view.status();
        hasLed |= elected != View.Status.FOLLOWER;
        lastLeader = leader;
        if (lost || another) {
            listener.leaderLost();
        }
    }

    void ready(long epoch, ApplyQueue queue) {
        ledEpoch = epoch;
        queue.call(() -> {
            if (ledEpoch == epoch) {
                readyEpoch = epoch;
                listener.leaderReady();
                if (elected == View.Status.FOLLOWER) {
                    listener.leaderLost(); // The loop may have reported the loss just before the call above.
                }
            }
            return null;
        });
    }

    /** A change of members ends the epoch but keeps the leader, so the node's queued appends are not rejected here. */
    void deposed() {
        ledEpoch = NONE;
    }

    void pause(long id, Runnable drained) {
        pausedFor = id;
        listener.pauseProposals().thenRun(drained);
    }

    void finished(long id) {
        if (pausedFor == id) {
            pausedFor = NONE;
            listener.resumeProposals();
        }
    }

    /** The replica has closed or failed. */
    void stop() {
        boolean led = elected != View.Status.FOLLOWER;
        ledEpoch = NONE;
        elected = View.Status.FOLLOWER;
        if (led) {
            listener.leaderLost();
        }
        if (pausedFor != NONE) {
            finished(pausedFor);
        }
    }
}
