package io.quorate.statemachine.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writer sessions store these errors as results, so replicas of all releases must produce the same text. */
class KvRefusalsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "02 | key-value command of unknown version 2; this build knows 1",
                "0109 | key-value command of unknown kind 9 at byte 1",
                "010100 | key-value command ends within 1 bytes from byte 3: it has 3",
                "0101000561 | key-value command ends within 5 bytes from byte 4: it has 5",
                "01030000000101000161ffffffff | key-value command ends within -1 bytes from byte 14: it has 14",
                "0103ffff0000 | key-value command ends within 1 bytes from byte 6: it has 6",
                "01030000000000 | key-value command: 1 bytes after its end"
            })
    void aMalformedCommandKeepsItsReleasedError(String hex, String error) {
        assertThatThrownBy(() -> decode(hex)).hasMessage(error);
    }

    @Test
    void anInvalidValueKeepsItsReleasedPrefix() {
        assertThatThrownBy(() -> decode("0102")).hasMessageStartingWith("key-value command before byte 2: ");
    }

    private static void decode(String hex) {
        KvCommand.decode(Bytes.wrap(HexFormat.of().parseHex(hex)));
    }
}
