package io.quorate.statemachine.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The text form of tokens, and their union. */
class SessionTokenTest {
    private static SessionToken token(String node, long sequence) {
        Origin origin = new Origin(new PeerId(new NodeId(node), new Incarnation(7)), 0);
        return new SessionToken(VersionVector.of(new Dot(origin, sequence)));
    }

    @Test
    void aTokenIsReadBackFromItsText() {
        SessionToken both = token("n1", 5).and(token("n2", 900)).and(token("n1", 3));
        assertThat(SessionToken.parse(both.toString()))
                .isEqualTo(token("n2", 900).and(token("n1", 5)));
        assertThat(SessionToken.parse(SessionToken.NONE.toString())).isEqualTo(SessionToken.NONE);
    }

    @Test
    void aTruncatedOrMistypedTokenIsRefused() {
        String text = token("n1", 5).toString();
        for (int i = 0; i < text.length() - 1; i++) {
            String cut = text.substring(0, i);
            String mistyped = cut + (text.charAt(i) == 'x' ? 'y' : 'x') + text.substring(i + 1);
            for (String bad : List.of(cut, mistyped)) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> SessionToken.parse(bad))
                        .withMessageContaining("not a session token");
            }
        }
    }
}
