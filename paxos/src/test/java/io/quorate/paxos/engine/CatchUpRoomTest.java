package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Vote;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatchUpRoomTest implements CopyRoom {
    private static final Message.Fetched ONLY_CHECKPOINT = new Message.Fetched(109, 109, List.of());
    /** The first of a hundred entries of a kilobyte. */
    private static final Message.Fetched PAGE = new Message.Fetched(
            -1, 109, List.of(new Vote(10, Ballot.ZERO, new Entry.Payload(Ballot.ZERO, Bytes.wrap(new byte[1000])))));

    private final CatchUpRoom room = new CatchUpRoom(this);
    private long freeBytes;

    @Override
    public void require(long bytes) throws IOException {
        if (bytes > freeBytes) {
            throw new IOException("too large");
        }
    }

    @Override
    public Optional<String> objectionToLog(long bytes) {
        return Optional.of("the disk is small").filter(why -> bytes > freeBytes);
    }

    @Test
    void aLogThatFitsTogetherWithItsStateIsTaken() {
        freeBytes = 300_000;
        assertThat(room.screen(PAGE)).isSameAs(PAGE);
    }

    @Test
    void aLongerLogIsTakenOnlyAfterACheckpointWasTried() {
        freeBytes = 150_000;
        assertThat(room.screen(PAGE)).isEqualTo(ONLY_CHECKPOINT);
        assertThat(room.screen(PAGE)).isSameAs(PAGE);
        assertThat(room.problem(9)).isEmpty();
    }

    @Test
    void aMemberWithoutRoomForAPageStopsAndSaysSoUntilItHasRoomOrTheEntries() {
        freeBytes = 1000;
        assertThat(List.of(room.screen(PAGE), room.screen(PAGE))).containsOnly(ONLY_CHECKPOINT);
        assertThat(room.problem(9).orElseThrow()).contains("the disk is small", "free some space");
        assertThat(room.problem(10)).isEmpty();

        freeBytes = 150_000;
        assertThat(room.screen(PAGE)).isSameAs(PAGE);
        assertThat(room.problem(9)).isEmpty();
    }
}
