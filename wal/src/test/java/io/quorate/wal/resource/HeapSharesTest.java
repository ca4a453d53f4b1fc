package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.wal.resource.HeapShares.Share;
import org.junit.jupiter.api.Test;

class HeapSharesTest {
    @Test
    void theSharesFollowTheTotalThatAUserSets() {
        assertThat(HeapShares.atMost(64 << 20).bytesOf(Share.RAFT_LOGS)).isEqualTo(16 << 20);
    }

    @Test
    void noMoreThanTheHeapOfTheJvmIsSharedOut() {
        assertThat(HeapShares.atMost(1L << 50).totalBytes()).isLessThan(1L << 40);
    }

    @Test
    void aTotalBelowTheMinimumIsRefused() {
        assertThat(HeapShares.atMost(HeapShares.MIN_BYTES).totalBytes()).isEqualTo(32 << 20);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HeapShares.atMost(HeapShares.MIN_BYTES - 1))
                .withMessageContaining("below 32 MiB");
    }
}
