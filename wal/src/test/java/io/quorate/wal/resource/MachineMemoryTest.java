package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineMemoryTest {
    @Test
    void theFigureIsTheJvmsOwnAndNotThatOfTheHost() {
        String vmInfo = """
                /proc/meminfo:
                MemTotal:       24680144 kB

                Memory: 4k page, physical 2097152k(1993004k free), swap 0k(0k free)
                """;

        assertThat(MachineMemory.parse(vmInfo)).hasValue(2L << 30);
        assertThat(MachineMemory.parse("another JVM's text")).isEmpty();
    }

    /** It fails if a release of Java changes the text, after which a parent's limit would be missed. */
    @Test
    void thisJvmTellsItsFigure() {
        assertThat(MachineMemory.ofJvm()).hasValue(MachineMemory.bytes());
        assertThat(MachineMemory.bytes()).isGreaterThan(64 << 20);
    }
}
