package io.quorate.paxos.engine;

import io.quorate.paxos.core.Message;
import io.quorate.paxos.wire.PacketCodec;
import io.quorate.wal.engine.CopyRoom;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a member that catches up from filling its disk with another member's log. If the rest of that log does not fit, the member first
 * tries a checkpoint, which may be much smaller. Failing that, it takes pages while its own checkpoints leave room for them. Thread-safe.
 */
final class CatchUpRoom {
    /** An entry is written to the log, and again to the state. */
    private static final int COPIES = 2;

    private record Stop(long slot, String why) {}

    private final CopyRoom room;
    private volatile boolean triedCheckpoint;
    private volatile Optional<Stop> stop = Optional.empty();

    CatchUpRoom(CopyRoom room) {
        this.room = room;
    }

    /** Returns the page, or the answer of a sender that has only a checkpoint, upon which the core fetches that. */
    Message.Fetched screen(Message.Fetched page) {
        if (page.votes().isEmpty()) {
            return page;
        }
        long first = page.votes().get(0).slot();
        long pageBytes = (long) COPIES * PacketCodec.weight(page);
        boolean restFits = fits(pageBytes / page.votes().size() * (page.committed() - first + 1));
        Optional<String> objection = restFits ? Optional.empty() : room.objectionToLog(pageBytes);
        stop = objection.map(why -> new Stop(first, why));
        boolean takesPage = restFits || triedCheckpoint && objection.isEmpty();
        triedCheckpoint = !restFits;
        return takesPage ? page : new Message.Fetched(page.committed(), page.committed(), List.of());
    }

    private boolean fits(long bytes) {
        try {
            room.require(bytes);
            return true;
        } catch (IOException tooLarge) {
            return false;
        }
    }

    /** Returns why the member has stopped, until it has got the entries in one way or another. */
    Optional<String> problem(long committed) {
        return stop.filter(last -> committed < last.slot())
                .map(last -> "it cannot catch up, because " + last.why() + "; free some space, and it continues");
    }
}
