package io.quorate.statemachine.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.subscribe.MirrorPosition.Mark;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Pins the stored text of a mirror's position. */
class MirrorPositionTest {
    private static final String GROUP = "00000000-0000-0001-0000-000000000002";
    private static final MirrorPosition PLAIN = new MirrorPosition(new Lsn(17), Optional.empty(), new UUID(1, 2));

    private static Optional<MirrorPosition> decode(String text) {
        return MirrorPosition.decode(Bytes.utf8(text));
    }

    @Test
    void theMarkStandsBetweenTheTwoWordsThatEarlierReleasesRead() {
        MirrorPosition marked =
                new MirrorPosition(PLAIN.lsn(), Optional.of(new Mark(new Lsn(16), 3, 900)), PLAIN.source());

        assertThat(marked.encode().utf8()).isEqualTo("17 1:16:3:900 " + GROUP);
        assertThat(decode("17 1:16:3:900 " + GROUP)).contains(marked);
    }

    @Test
    void thePositionsOfEarlierAndLaterReleasesAreReadWithoutAMark() {
        assertThat(decode("17 " + GROUP)).contains(PLAIN);
        assertThat(decode("17 2:anything " + GROUP)).contains(PLAIN);
    }

    @Test
    void otherValuesAreNoPosition() {
        assertThat(decode("")).isEmpty();
        assertThat(decode("seventeen " + GROUP)).isEmpty();
        assertThat(decode("17 1:16 " + GROUP)).isEmpty();
    }
}
