package io.quorate.paxos.engine;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.core.VoteReplay;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.util.Optional;

/** Passes the votes of a closed group on as entries and gaps. It leaves out those up to an index. */
final class VoteDelivery {

    private final VoteReplay replay;
    private final long afterIndex;
    private final LogSalvage.Entries into;

    VoteDelivery(AcceptorState state, long afterIndex, LogSalvage.Entries into) {
        this.replay = new VoteReplay(state, afterIndex);
        this.afterIndex = afterIndex;
        this.into = into;
    }

    /** Returns the slot with which the caller must begin, and reports the entries before it that a checkpoint has replaced. */
    long begin() throws IOException {
        if (replay.slot() > afterIndex) {
            skipped(LogGap.missing(afterIndex + 1, replay.slot(), "a checkpoint has replaced them"));
        }
        return replay.slot() + 1;
    }

    void take(Vote vote) throws IOException {
        if (vote.isDamaged()) {
            skipped(new LogGap(LogGap.Kind.DAMAGED, vote.slot(), vote.slot(), "in the Paxos log", Bytes.EMPTY));
            return;
        }
        Optional<Bytes> payload = replay.next(vote);
        if (vote.slot() > afterIndex && payload.isPresent()) {
            into.accept(replay.epoch(), vote.slot(), payload.get());
        } else if (vote.slot() > afterIndex) {
            into.share(replay.epoch(), vote.slot());
        }
    }

    void skipped(LogGap gap) throws IOException {
        if (gap.last() > afterIndex) {
            into.skipped(gap);
        }
    }
}
