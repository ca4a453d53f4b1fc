package io.quorate.paxos.engine;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.AcceptorLog;
import io.quorate.paxos.storage.AcceptorLogException;
import io.quorate.paxos.storage.GroupRecords;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.recovery.LogSalvage;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The votes of a closed group in the shared log. Its copy is one file of votes, each after its length in four bytes. */
record ClosedVotes(AcceptorLog log, UUID group) implements ClosedGroup.Ordered, GroupRecords.Listener {
    private static final int PAGE_BYTES = 1 << 20;

    private interface Visitor {
        void visit(Vote vote) throws IOException;
    }

    @Override
    public void copyTo(Path target) throws IOException {
        try (GroupRecords disk = log.open(group, AcceptorState.join(), this);
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            visit(disk, disk.recover(-1).state().base(), vote -> {
                Encoder encoder = new Encoder();
                ValueCodec.writeVote(encoder, vote);
                byte[] bytes = encoder.toBytes().toArray();
                out.writeInt(bytes.length);
                out.write(bytes);
            });
        }
    }

    @Override
    public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
        try (GroupRecords disk = log.open(group, AcceptorState.join(), this)) {
            VoteDelivery delivery = new VoteDelivery(disk.recover(-1).state(), afterIndex, into);
            visit(disk, delivery.begin() - 1, delivery::take);
        }
    }

    private static void visit(GroupRecords disk, long afterSlot, Visitor visitor) throws IOException {
        long next = afterSlot + 1;
        List<Vote> page;
        do {
            page = disk.read(next, Long.MAX_VALUE, PAGE_BYTES);
            for (Vote vote : page) {
                visitor.visit(vote);
            }
            next += page.size();
        } while (!page.isEmpty());
    }

    @Override
    public void durable(long sequence) {
        // Nothing is appended.
    }

    @Override
    public void failed(AcceptorLogException cause) {
        // A failed write of another group does not affect reads.
    }
}
