package io.quorate.statemachine.raft.replication;

import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Limits what is sent to a voter that is being removed from an even number of voters. If the leader fails, the next one may need its vote.
 * Ratis does not let it campaign once it has the joint configuration, so from then on its log must not be the longest.
 *
 * <p>It therefore gets that entry only after a majority of the remaining voters, and no later one until the change is complete. It also
 * waits for a delay, in which the others normally commit the change alone. Written by one sender's thread.
 */
final class RemovalDelay {
    private record Joint(long index, List<RaftPeerProto> remaining, long dueNanos) {}

    private final RaftServer.Division leader;
    private final RaftPeerId follower;
    private final Senders senders;
    private final long delayNanos;
    private volatile Optional<Joint> pending = Optional.empty();

    RemovalDelay(RaftServer.Division leader, RaftPeerId follower, Senders senders, Duration delay) {
        this.delayNanos = delay.toNanos();
        this.leader = leader;
        this.follower = follower;
        this.senders = senders;
    }

    /** Returns the request without the entries that must not be sent yet. */
    AppendEntriesRequestProto trim(AppendEntriesRequestProto request) {
        if (pending.isPresent() && isComplete(pending.get().index())) {
            pending = Optional.empty(); // The follower has stayed as an observer.
        }
        for (int i = 0; i < request.getEntriesCount(); i++) {
            LogEntryProto entry = request.getEntries(i);
            if (entry.hasConfigurationEntry() && pending.isEmpty()) {
                note(entry.getIndex(), entry.getConfigurationEntry());
            }
            if (withholds(entry.getIndex())) {
                return request.toBuilder()
                        .clearEntries()
                        .addAllEntries(request.getEntriesList().subList(0, i))
                        .build();
            }
        }
        return request;
    }

    boolean withholds(long index) {
        Joint joint = pending.orElse(null);
        if (joint == null || index < joint.index()) {
            return false;
        }
        return index > joint.index() || System.nanoTime() - joint.dueNanos() < 0 || !isOnRemainingMajority(joint);
    }

    private void note(long index, RaftConfigurationProto configuration) {
        if (removesFollower(configuration) && !isComplete(index)) {

            pending = Optional.of(new Joint(index, configuration.getPeersList(), System.nanoTime() + delayNanos));
        }
    }

    /** A later change can begin only after this one, and may need the follower again. */
    private boolean isComplete(long jointIndex) {
        RaftConfiguration latest = leader.getRaftConf();
        return latest.getLogEntryIndex() > jointIndex
                && (latest.getLogEntryIndex() <= leader.getRaftLog().getLastCommittedIndex()
                        || latest.getPeer(follower) != null);
    }

    private boolean isOnRemainingMajority(Joint joint) {
        long holders = joint.remaining().stream()
                .filter(voter -> durableIndexOf(voter) >= joint.index())
                .count();
        return holders > joint.remaining().size() / 2;
    }

    private long durableIndexOf(RaftPeerProto voter) {
        return voter.getId().equals(leader.getId().toByteString())
                ? leader.getRaftLog().getFlushIndex()
                : senders.matchIndex(PeerId.parse(voter.getId().toStringUtf8()));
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
