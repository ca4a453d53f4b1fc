package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class AwaitedFileTest {
    private static final VersionVector DEADLINES =
            VersionVector.of(new Dot(new Origin(PeerId.parse("c.0000000000000003"), 0), 1_700_000_000_000L));
    private static final String VERSION_1 = "0102026300000000000000030080a0abfef96200000000d222aa90";

    @Test
    void theFormatIsStable() {
        assertThat(HexFormat.of().formatHex(AwaitedFile.encode(DEADLINES).toArray()))
                .isEqualTo(VERSION_1);
        assertThat(AwaitedFile.decode(Bytes.wrap(HexFormat.of().parseHex(VERSION_1))))
                .isEqualTo(DEADLINES);
    }

    @Test
    void everyChangedByteIsNoticed() {
        for (int i = 0; i < VERSION_1.length() / 2; i++) {
            byte[] bytes = HexFormat.of().parseHex(VERSION_1);
            bytes[i] ^= 4;
            assertThatThrownBy(() -> AwaitedFile.decode(Bytes.wrap(bytes))).isInstanceOf(CorruptFormatException.class);
        }
    }
}
