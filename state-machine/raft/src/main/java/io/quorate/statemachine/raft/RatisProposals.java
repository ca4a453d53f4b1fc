package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;

/** Submits the proposals of one group to Ratis, and reports those that fail. Thread-safe. */
final class RatisProposals {
    private final RaftGroupId id;
    private final RatisNode node;
    private final RaftView view;
    private final RatisMembership membership;

    RatisProposals(RaftContext shard, RatisMembership membership) {
        this.id = shard.group();
        this.node = shard.node();
        this.view = shard.view();
        this.membership = membership;
    }

    void propose(Proposal proposal) {
        RatisProposal message = new RatisProposal(proposal);
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(node.calls().clientId())
                .setServerId(node.server().get().getId())
                .setGroupId(id)
                .setCallId(node.calls().nextCallId())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        CompletableFuture<RaftClientReply> reply;
        try {
            // The server's method would hand the request to another thread and wait for that one.
            reply = ((RaftClientAsynchronousProtocol) view.division()).submitClientRequestAsync(request);
        } catch (IOException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        message.reportPlacement();
        reply.whenComplete((answer, thrown) -> answered(proposal, answer, thrown));
    }

    /** Ratis also answers a proposal that was applied, for which this has no effect. */
    private void answered(Proposal proposal, RaftClientReply answer, Throwable thrown) {
        if (thrown != null) {
            proposal.failed(RejectReason.UNAVAILABLE, "submission failed: " + thrown);
            return;
        }
        Throwable failure = answer.getException();
        if (failure instanceof LeaderSteppingDownException) {
            membership.refusedAsSteppingDown(); // first: a transfer that waits for this proposal begins when it ends
        }
        proposal.failed(
                failure instanceof ResourceUnavailableException ? RejectReason.QUEUE_FULL : RejectReason.NOT_LEADER,
                failure == null ? "not applied here" : failure.getMessage());
    }
}
