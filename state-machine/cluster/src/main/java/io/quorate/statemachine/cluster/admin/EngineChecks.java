package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks nodes whether they have a shard's consensus engine and application, before anything is created on them. Every node has Raft, so
 * no node is asked about a Raft shard with a built-in application. Blocking.
 */
public final class EngineChecks {
    private static final Duration APPLICATION_TIMEOUT = Duration.ofSeconds(3);

    private final ClusterCalls calls;

    public EngineChecks(ClusterCalls calls) {
        this.calls = calls;
    }

    /**
     * Asks every member of a shard that is about to be created.
     *
     * @throws AdminException {@code REFUSED} if a member lacks the engine, or the engine refuses the members or options; the error of
     *     the call if a member does not answer by the deadline
     */
    public void checkMembers(ShardDescriptor shard, long deadline) {
        shard.peers().forEach(member -> ask(member, shard, deadline));
    }

    /** As {@link #checkMembers}, but asks only a peer that joins these members or takes another role among them. */
    public void checkJoining(ShardDescriptor shard, List<Peer> members, Peer peer, long deadline) {
        List<Peer> after = new ArrayList<>(members);
        after.removeIf(member -> member.id().node().equals(peer.id().node()));
        after.add(peer);
        if (isRaft(shard)) {
            askForApplication(peer, shard);
        } else {
            ask(peer, DescriptorJson.parse(() -> shard.withPeers(after)), deadline);
        }
    }

    private void ask(Peer member, ShardDescriptor shard, long deadline) {
        if (isRaft(shard)) {
            askForApplication(member, shard);
            return;
        }
        String node = "node " + member.id().node();
        try {
            calls.eventually(deadline, node, () -> calls.call(member, ShardOps.CHECK_ENGINE, shard));
        } catch (AdminException e) {
            String verb = e.kind() == AdminError.REFUSED ? " cannot run" : " does not answer whether it can run";
            throw new AdminException(e.error(), node + verb + describe(shard) + ": " + e.getMessage(), e);
        }
    }

    /** A Raft shard may be created while a member is down, so only a refusal counts. */
    private void askForApplication(Peer member, ShardDescriptor shard) {
        if (isBuiltIn(shard.application())) {
            return;
        }
        try {
            calls.call(member, ShardOps.CHECK_ENGINE, shard, APPLICATION_TIMEOUT);
        } catch (AdminException e) {
            if (e.kind() == AdminError.REFUSED) {
                throw new AdminException(
                        e.error(),
                        "node " + member.id().node() + " cannot run shard " + shard.shard() + ": " + e.getMessage(),
                        e);
            }
        }
    }

    static boolean isBuiltIn(String application) {
        return ApplicationCatalog.builtIn().names().contains(application);
    }

    private static String describe(ShardDescriptor shard) {
        return " shard " + shard.shard() + " with consensus engine '"
                + shard.consensus().engine() + "'";
    }

    private static boolean isRaft(ShardDescriptor shard) {
        return shard.consensus().equals(Consensus.RAFT);
    }
}
