package io.quorate.wal.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionVectorTest {
    private static final List<Origin> ORIGINS = List.of(
            new Origin(PeerId.parse("b.0000000000000001"), 0),
            new Origin(PeerId.parse("a.0000000000000002"), 0),
            new Origin(PeerId.parse("a.0000000000000001"), 3),
            new Origin(PeerId.parse("a.0000000000000001"), 0));

    /** Each digit of the code, to base 3, is the sequence number of one origin. */
    private static VersionVector vector(int code) {
        VersionVector vector = VersionVector.EMPTY;
        int rest = code;
        for (Origin origin : ORIGINS) {
            vector = rest % 3 == 0 ? vector : vector.with(new Dot(origin, rest % 3));
            rest /= 3;
        }
        return vector;
    }

    @Test
    void joinMeetAndCoversWorkOnEachOrigin() {
        for (int pair = 0; pair < 81 * 81; pair++) {
            VersionVector left = vector(pair / 81);
            VersionVector right = vector(pair % 81);
            for (Origin origin : ORIGINS) {
                assertThat(left.join(right).get(origin)).isEqualTo(Math.max(left.get(origin), right.get(origin)));
                assertThat(left.meet(right).get(origin)).isEqualTo(Math.min(left.get(origin), right.get(origin)));
            }
            assertThat(left.covers(right))
                    .isEqualTo(ORIGINS.stream().allMatch(origin -> left.get(origin) >= right.get(origin)));
            assertThat(left.join(right)).isEqualTo(right.join(left));
        }
    }

    @Test
    void anOriginThatIsEncodedTwiceIsRefused() {
        Dot dot = new Dot(ORIGINS.get(0), 1);
        Bytes twice = new Encoder()
                .list(List.of(dot, dot), (out, each) -> each.writeTo(out))
                .toBytes();
        assertThatThrownBy(() -> Decoder.decode("a vector", twice, VersionVector::readFrom))
                .hasMessageContaining("not in order");
    }
}
