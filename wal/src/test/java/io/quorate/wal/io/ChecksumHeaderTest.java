package io.quorate.wal.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChecksumHeaderTest {
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-TEST 1");
    /** The checksum is the check value that defines CRC32C. */
    private static final String STORED = "QUORATE-TEST 1 e3069283\n123456789";

    @Test
    void theStoredFormIsPinned() {
        assertThat(HEADER.wrap("123456789").utf8()).isEqualTo(STORED);
        assertThat(HEADER.wrap("").utf8()).isEqualTo("QUORATE-TEST 1 00000000\n");
        assertThat(HEADER.unwrap(STORED)).hasValue("123456789");
    }

    @Test
    void anyChangedCharacterAndAnyCutIsNoticed() {
        for (int at = 0; at < STORED.length(); at++) {
            assertThat(HEADER.unwrap(STORED.substring(0, at))).isEmpty();
            assertThat(HEADER.unwrap(STORED.substring(0, at) + "x" + STORED.substring(at + 1)))
                    .isEmpty();
        }
    }

    @Test
    void damageIsToldFromAnotherVersion() {
        assertThat(HEADER.begins(STORED + "x")).isTrue();
        assertThat(HEADER.begins(STORED.replace("TEST 1", "TEST 12"))).isFalse();
    }
}
