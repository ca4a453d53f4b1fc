package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskGuardTest {
    private static final long HUGE = 1L << 58;

    @TempDir
    private Path directory;

    @Test
    void theSmallestShortfallOfTheRefusedCopiesIsReportedOnce() throws IOException {
        DiskGuard disk = new DiskGuard(directory, 0);
        disk.require(1);
        assertThat(disk.takeShortfallBytes()).isEmpty();

        assertThatThrownBy(() -> disk.require(HUGE)).hasMessageContaining("free some space");
        long freeBytes = disk.space().freeBytes();
        assertThatThrownBy(() -> disk.require(2 * HUGE)).hasMessageContaining("free some space");

        assertThat(disk.takeShortfallBytes()).hasValue(HUGE - freeBytes);
        assertThat(disk.takeShortfallBytes()).isEmpty();
    }

    @Test
    void roomIsShortBelowTwiceTheReserveAndAfterARefusedCopy() {
        DiskGuard reserved = new DiskGuard(directory, HUGE);
        reserved.look();
        assertThat(reserved.isShort()).isTrue();
        assertThat(reserved.pinnableBytes()).isEqualTo(HUGE / 4);

        DiskGuard disk = new DiskGuard(directory, 0);
        disk.look();
        assertThat(disk.isShort()).isFalse();
        assertThatThrownBy(() -> disk.require(HUGE)).isInstanceOf(IOException.class);
        assertThat(disk.isShort()).isTrue();
        assertThat(disk.pinnableBytes())
                .as("a refused copy ends no running transfer")
                .isEqualTo(Long.MAX_VALUE);
    }
}
