package io.quorate.statemachine.raft.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Heartbeat;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.topology.ClusterId;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.Slowdown;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class HeartbeatMessageTest {
    private static final Heartbeat HEARTBEAT = new Heartbeat(
            new ClusterId(new UUID(1, 2)),
            List.of(new Led(new UUID(3, 4), 5), new Led(new UUID(-6, -7), Long.MAX_VALUE)));

    @Test
    void isReadAsItWasWritten() {
        assertThat(HeartbeatMessage.decode(HeartbeatMessage.encode(HEARTBEAT))).isEqualTo(HEARTBEAT);
        BitSet taken = BitSet.valueOf(new long[] {0b1010, 1});
        assertThat(HeartbeatMessage.decodeAnswer(HeartbeatMessage.encodeAnswer(taken)))
                .isEqualTo(taken);
        assertThat(HeartbeatMessage.decodeAnswer(HeartbeatMessage.encodeAnswer(new BitSet())))
                .as("nobody took it")
                .isEqualTo(new BitSet());
    }

    @Test
    void whatIsCutOffOrOfAnotherVersionIsRefused() {
        byte[] whole = HeartbeatMessage.encode(HEARTBEAT);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            if (length != 1 + 16 && length != 1 + 16 + 24) {
                assertThatThrownBy(() -> HeartbeatMessage.decode(cut))
                        .as("%d bytes", length)
                        .isInstanceOf(CorruptFormatException.class);
            }
        }
        whole[0]++;
        assertThatThrownBy(() -> HeartbeatMessage.decode(whole)).hasMessageContaining("version 2");
        assertThatThrownBy(() -> HeartbeatMessage.decodeAnswer(new byte[0])).hasMessageContaining("it has 0");
    }

    @Property
    void anyBytesAreReadOrRefused(@ForAll byte[] bytes, @ForAll boolean ofThisVersion) {
        if (ofThisVersion && bytes.length > 0) {
            bytes[0] = 1;
        }
        try {
            assertThat(HeartbeatMessage.encode(HeartbeatMessage.decode(bytes))).isEqualTo(bytes);
        } catch (CorruptFormatException refused) {
            assertThat(refused).hasMessageContaining("heartbeat");
        }
    }

    @Property
    void anyAnswerIsReadOrRefused(@ForAll byte[] bytes, @ForAll boolean ofThisVersion) {
        if (ofThisVersion && bytes.length > 0) {
            bytes[0] = 1;
        }
        try {
            assertThat(bytes).startsWith(HeartbeatMessage.encodeAnswer(HeartbeatMessage.decodeAnswer(bytes)));
        } catch (CorruptFormatException refused) {
            assertThat(refused).hasMessageContaining("heartbeat");
        }
    }

    @Test
    void aSlowdownTravelsBothWaysWithoutMovingWhatEarlierReleasesRead() {
        assertThat(HEARTBEAT.slowedBy(Slowdown.of(1))).isEqualTo(HEARTBEAT);
        assertThat(HEARTBEAT.slowdown()).isEqualTo(Slowdown.NONE);
        Heartbeat slow = HeartbeatMessage.decode(HeartbeatMessage.encode(HEARTBEAT.slowedBy(Slowdown.of(7))));
        assertThat(slow.slowdown()).isEqualTo(Slowdown.of(7));
        assertThat(slow.groups()).startsWith(HEARTBEAT.groups().toArray(Led[]::new));

        BitSet earlier = BitSet.valueOf(new long[] {0b1001});
        assertThat(slow.isPatient(earlier)).isTrue();
        assertThat(slow.slowdownIn(earlier)).isEqualTo(Slowdown.NONE);

        BitSet answer = BitSet.valueOf(new long[] {0b1});
        slow.completeAnswer(answer, true, Slowdown.MAX);
        assertThat(answer.get(0, 4)).isEqualTo(earlier);
        assertThat(slow.slowdownIn(answer)).isEqualTo(Slowdown.MAX);
    }
}
