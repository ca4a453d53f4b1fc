package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ForkSearch.Bounds;
import io.quorate.wal.ship.ForkSearch.Match;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The search for a fork, and the messages that carry it. */
class ForkSearchTest {
    private static final int END = 20;

    private static Bounds search(long fork, long firstKept) {
        return ForkSearch.search(new Lsn(END), lsn -> {
            int theirs = lsn.value() <= fork ? 1 : 2;
            return Match.of(lsn.value() < firstKept ? 0 : 1, theirs);
        });
    }

    @Test
    void theForkIsFoundExactlyIfBothLogsHaveItAndIsNeverOverestimated() {
        for (long fork = 0; fork <= END; fork++) {
            for (long firstKept = 1; firstKept <= END + 1; firstKept++) {
                Bounds expected = firstKept <= fork
                        ? new Bounds(new Lsn(fork), new Lsn(fork))
                        : new Bounds(Lsn.ZERO, new Lsn(firstKept - 1));
                assertThat(search(fork, firstKept))
                        .as("fork %d, first entry kept %d", fork, firstKept)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void onlyTheAnswerToAChecksumQueryHasTheNewVersion() {
        LogHistory history = LogHistory.of(new UUID(1, 2));
        ShippedEntries query = ShippedEntries.decode(
                ShippedEntries.checksumQuery(history, new Lsn(7)).encode(Compression.NONE));
        ShipAnswer plain = new ShipAnswer(Optional.empty(), "text", "host:1", new Lsn(9), 3, false, history);

        assertThat(query.queried()).contains(new Lsn(7));
        assertThat(plain.encode().at(0)).isEqualTo((byte) 1);
        assertThat(ShipAnswer.decode(plain.encode()).checksum()).isEmpty();
        assertThat(ShipAnswer.decode(plain.withChecksum(-5).encode())).isEqualTo(plain.withChecksum(-5));
    }
}
