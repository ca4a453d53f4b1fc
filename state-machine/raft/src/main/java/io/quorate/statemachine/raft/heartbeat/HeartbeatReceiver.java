package io.quorate.statemachine.raft.heartbeat;

import io.quorate.statemachine.raft.compat.ElectionTimeout;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Heartbeat;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.topology.ClusterId;
import io.quorate.wal.resource.Slowdown;
import java.io.IOException;
import java.util.BitSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/** The followers' side of {@link SharedHeartbeats}: whoever follows the leader of that very term starts its election timeout anew. */
public final class HeartbeatReceiver {
    private final ClusterId cluster;
    private final Supplier<RaftServer> server;
    private final Predicate<UUID> started;
    private final BiConsumer<RaftGroupId, Slowdown> heard;
    private final boolean patient;

    /**
     * @param started whether a group has been opened; Ratis blocks a caller that asks for a group while it creates it
     * @param heard is told each group that takes a heartbeat, and the slowdown of its leader's node
     * @param patient whether this node's timeouts allow the longer period of {@link SharedHeartbeats}
     */
    public HeartbeatReceiver(
            ClusterId cluster,
            Supplier<RaftServer> server,
            Predicate<UUID> started,
            BiConsumer<RaftGroupId, Slowdown> heard,
            boolean patient) {
        this.started = started;
        this.patient = patient;
        this.heard = heard;
        this.cluster = cluster;
        this.server = server;
    }

    /**
     * Takes a message and returns the answer. Takes no group's lock: whoever hangs in there keeps no other from hearing of its leader.
     *
     * @param slowdown of this node
     * @throws io.quorate.wal.log.CorruptFormatException if it is no heartbeat
     */
    public byte[] take(byte[] message, Slowdown slowdown) {
        Heartbeat heartbeat = HeartbeatMessage.decode(message);
        BitSet taken = new BitSet();
        if (heartbeat.cluster().equals(cluster)) {
            for (int i = 0; i < heartbeat.groups().size(); i++) {
                Led led = heartbeat.groups().get(i);
                if (started.test(led.group()) && take(led)) {
                    taken.set(i);
                    heard.accept(RaftGroupId.valueOf(led.group()), heartbeat.slowdown());
                }
            }
        }
        heartbeat.completeAnswer(taken, patient, slowdown);
        return HeartbeatMessage.encodeAnswer(taken);
    }

    /** A term has one leader at most: who follows one in it follows the sender. */
    private boolean take(Led led) {
        try {
            RaftServer.Division division = server.get().getDivision(RaftGroupId.valueOf(led.group()));
            DivisionInfo info = division.getInfo();
            return info.getCurrentTerm() == led.term()
                    && info.getLeaderId() != null
                    && (info.isFollower() || info.isListener())
                    && ElectionTimeout.restart(division);
        } catch (IOException | IllegalStateException notServed) {
            return false;
        }
    }
}
