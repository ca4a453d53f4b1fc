package io.quorate.failover.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.detector.PollResult;
import io.quorate.failover.detector.ReplicaVitals;
import io.quorate.failover.detector.Vitals;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollCodecTest {
    private static final PeerId N1 = PeerId.parse("n1.0000000000000001");

    private static PollResult.Answered answer(int shards) {
        List<Peer> members = List.of(new Peer(N1, "a:1", Role.WITNESS));
        List<ReplicaVitals> replicas = IntStream.range(0, shards)
                .mapToObj(shard -> new ReplicaVitals(
                        new ShardId("s" + shard), new Generation(2), 3, Optional.of(N1), members, 64, false, true, "p"))
                .toList();
        return new PollResult.Answered(
                N1, new Vitals(new Vitals.Disk(5, 6, "e", true), false, Set.of(N1)), 7, Optional.of(replicas));
    }

    @Test
    void anAnswerCarriesItsReplicasOnlyToACallerThatLacksThem() {
        PollResult.Answered answer = answer(1000);
        assertThat(PollCodec.decodeAnswer(PollCodec.encode(answer, 0))).isEqualTo(answer);

        Bytes unchanged = PollCodec.encode(answer, answer.version());
        assertThat(unchanged.length()).isLessThan(64);
        assertThat(PollCodec.decodeAnswer(unchanged).replicas()).isEmpty();
    }

    @Test
    void theFormatIsPinned() {
        String n1 = "046e310000000000000001";
        assertThat(PollCodec.decodeRequest(hex("01" + n1 + "0000000000000007")))
                .isEqualTo(new PollCodec.Request(N1, 7));
        String head = "01" + n1 + "0a0c0265010002" + n1 + "000000000000000701";
        String members = "0202" + n1 + "06613a310e5749544e455353";
        String replicas = "0204733004000000000000000301" + n1 + "00800100010270";
        assertThat(PollCodec.decodeAnswer(hex(head + members + replicas))).isEqualTo(answer(1));
    }

    @Test
    void anUnknownFormatAndATruncatedAnswerAreRefused() {
        assertThatThrownBy(() -> PollCodec.decodeRequest(hex("02"))).hasMessageContaining("its format is 2");
        Bytes whole = PollCodec.encode(answer(1), 0);
        for (int length = 0; length < whole.length(); length++) {
            Bytes part = whole.slice(0, length);
            assertThatThrownBy(() -> PollCodec.decodeAnswer(part)).isInstanceOf(CorruptFormatException.class);
        }
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }
}
