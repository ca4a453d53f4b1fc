package io.quorate.statemachine.raft.replication;

import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Delays the joint configuration on its way to the voter that it removes. Ratis closes such a voter at its next election timeout, but if the
 * leader fails then, an even number of voters may need its vote. The others normally commit the change without it; if they cannot, it gets
 * the entry after the delay. Written by one sender's thread.
 */
final class RemovalDelay {
    private final RaftPeerId follower;
    private final long delayNanos;
    private boolean begun;
    private volatile long untilNanos = System.nanoTime();

    RemovalDelay(RaftPeerId follower, Duration delay) {
        this.follower = follower;
        this.delayNanos = delay.toNanos();
    }

    /** Returns the request without the entries that must not be sent yet. */
    AppendEntriesRequestProto trim(AppendEntriesRequestProto request, long committedIndex) {
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntryProto entry = request.getEntries(i);
            if (entry.hasConfigurationEntry()
                    && entry.getIndex() > committedIndex
                    && removesFollower(entry.getConfigurationEntry())) {
                if (!begun) {
                    begun = true;
                    untilNanos = System.nanoTime() + delayNanos;
                }
                return isRunning()
                        ? request.toBuilder()
                                .clearEntries()
                                .addAllEntries(request.getEntriesList().subList(0, i))
                                .build()
                        : request;
            }
        }
        return request;
    }

    boolean isRunning() {
        return System.nanoTime() - untilNanos < 0;
    }

    private boolean removesFollower(RaftConfigurationProto joint) {
        int voters = joint.getOldPeersCount();
        return voters > 2
                && voters % 2 == 0
                && hasFollower(joint.getOldPeersList())
                && !hasFollower(joint.getPeersList());
    }

    private boolean hasFollower(List<RaftPeerProto> peers) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(follower.toByteString()));
    }
}
