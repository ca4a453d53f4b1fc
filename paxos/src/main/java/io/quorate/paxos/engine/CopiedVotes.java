package io.quorate.paxos.engine;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.wire.ValueCodec;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogSalvage;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file that {@link ClosedVotes#copyTo} has made. It has no state, so its epochs are right only if it begins with the first slot. */
record CopiedVotes(Path file) implements ClosedGroup.Ordered {

    @Override
    public void copyTo(Path target) throws IOException {
        LinkedTrees.link(file, target);
    }

    @Override
    public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
        VoteDelivery delivery = new VoteDelivery(AcceptorState.join(), afterIndex, into);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            while (in.available() > 0) {
                Bytes vote = Bytes.wrap(in.readNBytes(Math.max(0, in.readInt())));
                delivery.take(Decoder.decode("a vote in " + file, vote, ValueCodec::readVote));
            }
        }
    }
}
