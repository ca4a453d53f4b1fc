package io.quorate.statemachine.raft;

import io.quorate.wal.engine.Proposal;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** A proposal as the message of a Ratis request. It never leaves this process, so a request from the network cannot be taken for one. */
final class RatisProposal implements Message {
    private final Proposal proposal;
    private final ByteString content;
    private volatile TransactionContext handedOver;

    RatisProposal(Proposal proposal) {
        this.proposal = proposal;
        this.content = UnsafeByteOperations.unsafeWrap(proposal.payload().buffer());
    }

    Proposal proposal() {
        return proposal;
    }

    @Override
    public ByteString getContent() {
        return content;
    }

    /** Called under Ratis' log lock just before the entry takes its place. Returns false if it must not enter the log. */
    boolean handOver(TransactionContext transaction) {
        boolean taken = proposal.tryHandOver();
        if (taken) {
            handedOver = transaction;
        }
        return taken;
    }

    /** Tells the proposal its position, if the submission has put it into the log. */
    void reportPlacement() {
        LogEntryProto entry = handedOver == null ? null : handedOver.getLogEntry();
        if (entry != null) {
            proposal.placed(entry.getTerm(), entry.getIndex());
        }
    }
}
